<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dunlin</groupId>
    <artifactId>dunlin</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>ipam</artifactId>
  <name>Dunlin: ipam</name>
  <description>Pools that allocate subnets, addresses, VNIs and ports</description>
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
    <profile>
      <!-- Mutation testing: each of about a thousand changes to the code must fail a test. docs/adr/0019 lists the
           survivors. Maven itself must run on JDK 25, because Pitest runs the tests in Maven's JDK. It takes 5 to
           10 minutes and writes target/pit-reports.
               JAVA_HOME=<JDK 25> mvn -Ppit -pl ipam -am verify
               JAVA_HOME=<JDK 25> mvn -Ppit -pl ipam -am verify -Dpit.classes='io.dunlin.ipam.Cell*' -->
      <id>pit</id>
      <properties>
        <pit.classes>io.dunlin.ipam.*</pit.classes>
        <!-- Pitest reads this filter too, and needs the slow property tests. -->
        <excludedGroups />
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <!-- Pitest runs the tests itself. -->
              <skipTests>true</skipTests>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <configuration>
              <targetClasses>
                <param>${pit.classes}</param>
              </targetClasses>
              <targetTests>
                <param>io.dunlin.ipam.*Test</param>
              </targetTests>
              <excludedTestClasses>
                <param>io.dunlin.ipam.*FuzzTest</param>
                <param>io.dunlin.ipam.*ScaleTest</param>
                <param>io.dunlin.ipam.*MemoryTest</param>
              </excludedTestClasses>
              <jvmArgs>
                <jvmArg>-Djqwik.tries.default=15</jvmArg>
              </jvmArgs>
              <threads>2</threads>
              <!-- A run that finds no tests, as happens on an older JDK, must fail. -->
              <coverageThreshold>90</coverageThreshold>
              <mutationThreshold>95</mutationThreshold>
              <timestampedReports>false</timestampedReports>
              <outputFormats>
                <param>XML</param>
                <param>HTML</param>
              </outputFormats>
            </configuration>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>${pitest.junit5.version}</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
