<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dunlin</groupId>
    <artifactId>dunlin</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>ipsec-gcm</artifactId>
  <name>Dunlin: ipsec-gcm</name>
  <description>ESP with AES-GCM in UDP: security associations, replay window, engines</description>
  <properties>
    <pit.skip>false</pit.skip>
    <pit.classes>
      Associations | CallGuard | ControlCipher | EndpointProtocol | EspOpen | EspSeal | ExtendedSequence | GcmNonce |
      InboundSa | KeyDerivation | KeyRing | OutboundSa | PacketCiphers | Peer | ReplayWindow | RingKey | Rotation |
      RotationSchedule | SaKey | SecretBytes | SequenceNumbers | UnusedNumbers
    </pit.classes>
    <pit.tests>
      Associations | EndpointProtocol | Esp.* | ExtendedSequence | KeyDerivation | KeyLifecycle | PacketCiphers |
      PairKeyLifecycle | Peer | ReplayWindow | RingKeys | RotationMisuse | RotationSchedule | SecretBytes |
      SteadyRotation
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
      <!-- A pure Java AES-GCM engine, and the reference that the other engines are tested against. -->
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>shortages</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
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
  </dependencies>
</project>
