<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dunlin</groupId>
    <artifactId>dunlin</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>agent</artifactId>
  <name>Dunlin: Java agent</name>
  <description>A self-contained Java agent that puts an unchanged JVM program on the overlay</description>
  <!-- The jar contains its dependencies. They are optional, so that a project that depends on it gets none of them. -->
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>daemon</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>nio</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>kubernetes</artifactId>
      <version>${project.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.dunlin</groupId>
      <artifactId>testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/..</directory>
        <includes>
          <include>LICENSE</include>
          <include>NOTICE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <excludes>
                <exclude>io/dunlin/agent/Exec.java</exclude>
                <exclude>io/dunlin/agent/Premain.java</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <!-- The entry point is compiled for Java 8, so that an old JVM can print which version is required. -->
            <id>premain</id>
            <phase>process-classes</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <release>8</release>
              <proc>none</proc>
              <useIncrementalCompilation>false</useIncrementalCompilation>
              <includes>
                <include>io/dunlin/agent/Exec.java</include>
                <include>io/dunlin/agent/Premain.java</include>
              </includes>
              <compilerArgs combine.self="override">
                <arg>-Xlint:none</arg>
                <arg>-Xlint:-options</arg>
                <arg>-implicit:none</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override" />
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The last step replaces this jar, so an existing one is never a valid input. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <!-- Collects the classes of the agent and its libraries in one jar. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/contents.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>org.jspecify:*</exclude>
                  <exclude>com.google.errorprone:*</exclude>
                  <exclude>io.microraft:*</exclude> <!-- The jar of cluster has its own copy. -->
                  <!-- The agent serves neither Docker nor its Engine API, and runs no tasks. -->
                  <exclude>io.dunlin:docker</exclude>
                  <exclude>io.dunlin:runners</exclude>
                  <exclude>io.dunlin:engine-api</exclude>
                  <exclude>io.netty:*</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>java.util.logging.Logger</pattern>
                  <shadedPattern>io.dunlin.agent.log.LibraryLogger</shadedPattern>
                </relocation>
              </relocations>
              <!-- Only Bouncy Castle is minimized, because the other libraries load classes by name. -->
              <minimizeJar>true</minimizeJar>
              <filters>
                <filter>
                  <artifact>io.*:*</artifact>
                  <includes>
                    <include>**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.*:*</artifact>
                  <includes>
                    <include>**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.slf4j:*</artifact>
                  <includes>
                    <include>**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>org.yaml:*</artifact>
                  <includes>
                    <include>**</include>
                  </includes>
                </filter>
                <filter>
                  <!-- Their copy of the Apache License is the same as ours. -->
                  <artifact>com.*:*</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Caffeine has a class for each combination of features. The DNS cache has no weak or soft references. -->
                  <artifact>com.github.ben-manes.caffeine:caffeine</artifact>
                  <excludes>
                    <exclude>**/cache/FD*.class</exclude>
                    <exclude>**/cache/FS*.class</exclude>
                    <exclude>**/cache/FW*.class</exclude>
                    <exclude>**/cache/PD*.class</exclude>
                    <exclude>**/cache/PW*.class</exclude>
                    <exclude>**/cache/SI*.class</exclude>
                    <exclude>**/cache/WI*.class</exclude>
                    <exclude>**/cache/WS*.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- This module has the same two files. -->
                  <artifact>io.dunlin:cluster</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                    <exclude>META-INF/NOTICE</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- The license of bcprov covers these two as well. -->
                  <artifact>org.bouncycastle:bcpkix*</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE.md</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.bouncycastle:bcutil*</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE.md</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/*/**/*</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Renames the files to the layout that AgentClassLoader reads, which hides them from the application,
             compiles the lambdas of the start to classes, and limits inlining. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <dependencies>
          <dependency>
            <groupId>io.dunlin</groupId>
            <artifactId>dunlin-class-files</artifactId>
            <version>${project.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>hide-contents</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="contents" location="${project.build.directory}/contents" />
                <property name="agent" location="${project.build.directory}/${project.build.finalName}.jar" />
                <delete dir="${contents}" quiet="true" />
                <delete file="${agent}" quiet="true" />
                <unzip src="${project.build.directory}/contents.jar" dest="${contents}">
                  <patternset includes="**/*.* META-INF/*" excludes="META-INF/MANIFEST.MF **/package-info.class **/CertPathReviewer*" />
                  <firstmatchmapper>
                    <regexpmapper from="^io/dunlin/agent/[^/]+\.class$" to="\0" handledirsep="true" />
                    <globmapper from="META-INF/*" to="META-INF/dunlin-agent/licenses/*" handledirsep="true" />
                    <globmapper from="*" to="META-INF/dunlin-agent/*.data" />
                  </firstmatchmapper>
                </unzip>
                <taskdef name="desugar" classname="io.dunlin.classfiles.DesugarTask" />
                <desugar directory="${contents}" list="${project.basedir}/src/main/resources/start-classes.txt" />
                <taskdef name="dontinline" classname="io.dunlin.classfiles.DontInlineTask" />
                <dontinline directory="${contents}" options="${project.basedir}/../cli/jvm.options" />
                <pathconvert property="packages" pathsep=" " dirsep=".">
                  <sort>
                    <dirset dir="${contents}/META-INF/dunlin-agent" includes="com/** io/** org/**" />
                  </sort>
                  <map from="${contents}${file.separator}META-INF${file.separator}dunlin-agent${file.separator}" to="" />
                </pathconvert>
                <echo file="${contents}/META-INF/dunlin-agent/packages" message="${packages}" />
                <copy todir="${contents}/META-INF">
                  <fileset dir="${contents}/META-INF/dunlin-agent/licenses" includes="LICENSE NOTICE" />
                </copy>
                <!-- A zip file stores local times. Ant reads this format as one, so the time zone has no effect. -->
                <loadresource property="stamp">
                  <string value="${project.build.outputTimestamp}" />
                  <filterchain>
                    <replaceregex pattern="(\d+)-(\d+)-(\d+)T.*" replace="\2/\3/\1 12:00 PM" />
                  </filterchain>
                </loadresource>
                <jar destfile="${agent}" filesonly="true" level="9" modificationtime="${stamp}">
                  <manifest>
                    <attribute name="Created-By" value="Dunlin" />
                    <attribute name="Implementation-Title" value="Dunlin agent" />
                    <attribute name="Implementation-Version" value="${project.version}" />
                    <attribute name="Main-Class" value="io.dunlin.agent.Premain" />
                    <attribute name="Premain-Class" value="io.dunlin.agent.Premain" />
                    <attribute name="Can-Retransform-Classes" value="true" />
                  </manifest>
                  <sort>
                    <fileset dir="${contents}" />
                  </sort>
                </jar>
                <delete dir="${contents}" />
                <!-- A running JVM may have the previous jar open, so it is replaced rather than overwritten. -->
                <delete file="${project.basedir}/target/dunlin-agent.jar" quiet="true" />
                <copy file="${agent}" tofile="${project.basedir}/target/dunlin-agent.jar" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>prebuilt</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <forceCreation>false</forceCreation>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
