<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- without a parent: whoever imports it gets versions of our modules and nothing else -->
  <groupId>io.dunlin</groupId>
  <artifactId>bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Dunlin: versions of all modules</name>
  <description>Import it in dependencyManagement, and name the modules without versions</description>
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>vxlan-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>gossip</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>ipsec-gcm</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>ipam</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>lb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
