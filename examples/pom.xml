<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dunlin</groupId>
    <artifactId>dunlin</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>
  <artifactId>examples</artifactId>
  <name>Dunlin: examples</name>
  <description>Small programs that embed the library</description>
  <properties>
    <java.minimum>25</java.minimum>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>gossip</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>swarm</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>runners</artifactId>
    </dependency>
    <dependency>
      <!-- not needed by the examples: overlay-node.xml puts them into its jar -->
      <groupId>io.dunlin</groupId>
      <artifactId>cli</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>jar-with-examples</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant dir="${project.basedir}/.." antfile="examples/overlay-node.xml" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
