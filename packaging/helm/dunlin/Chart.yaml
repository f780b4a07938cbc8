apiVersion: v2
name: dunlin
description: Encrypts the connections between the JVMs of pods that have the label dunlin/encryption
type: application
version: 0.9.0-SNAPSHOT
appVersion: 0.9.0-SNAPSHOT
