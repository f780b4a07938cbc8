<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dunlin</groupId>
    <artifactId>dunlin</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lb</artifactId>
  <name>Dunlin: lb</name>
  <description>Load balancing and DNS: virtual IPs, round robin and the flow table</description>
  <properties>
    <pit.skip>false</pit.skip>
    <pit.classes>
      BackendChoice | BackendHistory | BackendSelector | Balancer | Candidates | PortTurns | Readiness | Redispatcher |
      SteadyFlows
    </pit.classes>
    <pit.tests>
      Backend.* | Balancer | FlowSweep | Fragments | Handshake | Misuse | QuotedPackets | Readiness | Redispatcher |
      ServiceTable | SteadyFlows | Strategy | TcpFlow | UdpFlow
    </pit.tests>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>vxlan-core</artifactId>
    </dependency>
    <dependency>
      <!-- Persistent maps, which share their unchanged parts between snapshots. -->
      <groupId>org.pcollections</groupId>
      <artifactId>pcollections</artifactId>
    </dependency>
    <dependency>
      <!-- The DNS cache, with a TTL per entry. -->
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- An independent DNS codec to test against. -->
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

</project>
