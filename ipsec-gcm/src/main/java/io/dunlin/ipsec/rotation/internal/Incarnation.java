package io.dunlin.ipsec.rotation.internal;

/** Identifies a running instance of a node by its name and boot ID. Every restart creates a new incarnation. */
record Incarnation(String name, BootId boot) {}
