<?xml version="1.0" encoding="UTF-8"?>
<!-- The formatting rules of this repository. The build in ../pom.xml runs them on JDK 25 (docs/adr/0002):
     `.ci/run analysis` checks them, and `mvn validate -Dformat=apply` reformats the files. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.dunlin</groupId>
  <artifactId>format</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <build>
    <directory>${project.basedir}/../target</directory>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <!-- Not normalized: Spotless skips unchanged files only if their paths start with this project's directory. -->
          <baseDir>${project.basedir}/..</baseDir>
          <java>
            <includes>
              <include>**/src/*/java/**/*.java</include>
            </includes>
            <excludes>
              <exclude>**/target/**</exclude>
            </excludes>
            <palantirJavaFormat>
              <version>2.103.0</version>
            </palantirJavaFormat>
            <removeUnusedImports />
            <trimTrailingWhitespace />
            <endWithNewline />
          </java>
          <formats>
            <format>
              <includes>
                <include>**/*.md</include>
                <include>**/*.yaml</include>
                <include>**/pom.xml</include>
                <include>tools/*</include>
                <include>overlay-node</include>
                <include>benchmarks/run</include>
                <include>benchmarks/ipam</include>
                <include>.ci/run</include>
              </includes>
              <excludes>
                <exclude>**/target/**</exclude>
              </excludes>
              <trimTrailingWhitespace />
              <endWithNewline />
            </format>
          </formats>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
