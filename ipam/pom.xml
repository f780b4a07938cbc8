<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dunlin</groupId>
    <artifactId>dunlin</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>ipam</artifactId>
  <name>Dunlin: ipam</name>
  <description>Pools that allocate subnets, addresses, VNIs and ports</description>
  <properties>
    <pit.skip>false</pit.skip>
    <pit.classes>
      Ipam | IpamState | NumberPool | Quarantine | SubnetAddresses | SubnetPools | UsageWarning
    </pit.classes>
    <pit.tests>
      AddedPool | CursorSkip | Ipam.* | ListedAllocations | NumberPool.* | StateFormat | Subnet.* | UsageWarning
    </pit.tests>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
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
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- This collector does not round large arrays up to a megabyte; IpamScaleTest measures their size. -->
          <argLine>--enable-native-access=ALL-UNNAMED -XX:+UseSerialGC -Xmx512m ${tests.jvm}</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Extends the parent's profile with twenty times as many random histories: ten million requests to one
           pool, and two million for subnets.
               mvn -Plong -pl ipam -am verify    # five minutes -->
      <id>long</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <jqwik.tries.default>4000</jqwik.tries.default>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
