<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.dunlin</groupId>
  <artifactId>dunlin</artifactId>
  <version>0.9.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Dunlin</name>
  <description>An overlay network in user space that embeds in a JVM</description>
  <!-- packaging/central-bundle adds the URL, the developers and the repository when it builds a release. -->
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>packaging/bom</module>
    <module>tools/class-files</module>
    <module>testing/shortages</module>
    <module>common</module>
    <module>vxlan-core</module>
    <module>gossip</module>
    <module>support/links</module>
    <module>ipsec-gcm</module>
    <module>ipam</module>
    <module>orchestration/cluster</module>
    <module>support/tcp</module>
    <module>lb</module>
    <module>testing/testkit</module>
    <module>node</module>
    <module>adapters/metrics</module>
    <module>adapters/netty</module>
    <module>adapters/nio</module>
    <module>orchestration/swarm</module>
    <module>overlay</module>
    <module>grpc</module>
    <module>orchestration/docker</module>
    <module>orchestration/runners</module>
    <module>orchestration/engine-api</module>
    <module>adapters/kubernetes</module>
    <module>daemon</module>
    <module>agent</module>
    <module>cli</module>
    <module>examples</module>
    <module>examples/sharded-store</module>
    <module>benchmarks</module>
    <module>testing/architecture</module>
    <module>testing/compatibility</module>
    <module>testing/interop</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <java.release>25</java.release>
    <!-- A module that is not published sets this, and then gets no Javadoc jar either. -->
    <maven.deploy.skip>false</maven.deploy.skip>
    <format>check</format>
    <format.skip>true</format.skip>
    <!-- The duration of these tests depends on the speed of the emulator, so only the profile "emulated" runs them. -->
    <tests.emulated>**/LinuxXfrmLiveTest.java</tests.emulated>
    <tests.limit>10 m</tests.limit>
    <!-- The seconds after which a module's JVM is killed. The interrupt of a test's timeout cannot end a deadlock. -->
    <surefire.timeout>1200</surefire.timeout>
    <!-- Surefire's tag filter. The profile "slow" runs the tests that are excluded here. -->
    <excludedGroups>slow</excludedGroups>
    <!-- The default tests are short, and take less CPU time without the optimizing compiler and the concurrent
         collector. The profiles "slow", "long" and "fuzz" use the JVM's defaults. -->
    <tests.jvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</tests.jvm>

    <archunit.version>1.5.1</archunit.version>
    <asm.version>9.11.1</asm.version>
    <assertj.version>3.27.7</assertj.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <caffeine.version>3.3.1</caffeine.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <docker-java.version>3.7.1</docker-java.version>
    <errorprone.version>2.54.0</errorprone.version>
    <grpc.version>1.86.0</grpc.version>
    <jackson.version>2.23.1</jackson.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jmh.version>1.37</jmh.version>
    <jqwik.version>1.9.3</jqwik.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <micrometer.version>1.18.1</micrometer.version>
    <microraft.version>0.9</microraft.version>
    <netty.version>4.2.22.Final</netty.version>
    <nullaway.version>0.14.4</nullaway.version>
    <okhttp.version>5.5.1</okhttp.version>
    <pcollections.version>6.0.0</pcollections.version>
    <picocli.version>4.7.7</picocli.version>
    <pitest.version>1.30.2</pitest.version>
    <pitest.junit5.version>1.2.3</pitest.junit5.version>
    <pit.skip>true</pit.skip>
    <postgresql.version>42.7.15</postgresql.version>
    <slf4j.version>2.0.20</slf4j.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.dunlin</groupId>
        <artifactId>bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-jdk14</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.pcollections</groupId>
        <artifactId>pcollections</artifactId>
        <version>${pcollections.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.microraft</groupId>
        <artifactId>microraft</artifactId>
        <version>${microraft.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>dnsjava</groupId>
        <artifactId>dnsjava</artifactId>
        <version>${dnsjava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.squareup.okhttp3</groupId>
        <artifactId>mockwebserver3</artifactId>
        <version>${okhttp.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.docker-java</groupId>
        <artifactId>docker-java-bom</artifactId>
        <version>${docker-java.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <release>${java.release}</release>
            <parameters>true</parameters>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <!-- Tests are compiled on the class path, as they are run, so they can use what is not exported. -->
                <useModulePath>false</useModulePath>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- Tests run on the class path, as most embedding programs and overlay-node do. -->
            <useModulePath>false</useModulePath>
            <argLine>--enable-native-access=ALL-UNNAMED -Xmx512m ${tests.jvm}</argLine>
            <systemPropertyVariables>
              <!-- Fuzz tests replay their saved inputs without Jazzer's own detectors (SQL injection and the like),
                   which cost six seconds per JVM. The profile fuzz enables them. -->
              <jazzer.hooks>false</jazzer.hooks>
              <!-- Neither subnets nor health may depend on the addresses of the machine that runs the tests. -->
              <dunlin.ignoreHostRanges>true</dunlin.ignoreHostRanges>
              <!-- The timeout of tests that declare none, so that a build always ends. -->
              <junit.jupiter.execution.timeout.default>${tests.limit}</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
            </systemPropertyVariables>
            <!-- Nodes open links through the proxy that these variables name. Tests must dial only what they set up. -->
            <excludedEnvironmentVariables>HTTPS_PROXY,https_proxy,NO_PROXY,no_proxy</excludedEnvironmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <excludes>
              <!-- Nested classes are excluded, as in Surefire's default. -->
              <exclude>**/*$*</exclude>
              <exclude>${tests.emulated}</exclude>
            </excludes>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[${java.release},)</version>
                  <message>The build needs JDK ${java.release} or newer: set JAVA_HOME, or run ./mvnw, which finds or downloads one</message>
                </requireJavaVersion>
                <dependencyConvergence />
                <banDuplicatePomDependencyVersions />
                <bannedDependencies>
                  <excludes>
                    <exclude>log4j:*</exclude>
                    <exclude>org.apache.logging.log4j:*</exclude>
                    <exclude>ch.qos.logback:*</exclude>
                    <exclude>commons-logging:*</exclude>
                  </excludes>
                  <message>The library logs only through slf4j-api; the application chooses the implementation</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- One run checks the files of all modules, and the programs that are in none. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <inherited>false</inherited>
        <configuration>
          <skip>${format.skip}</skip>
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
        <executions>
          <execution>
            <id>format</id>
            <phase>validate</phase>
            <goals>
              <goal>${format}</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.5.0</version>
        <executions>
          <execution>
            <id>sources</id>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Only "install" and "deploy" build the Javadoc jars, because that takes minutes. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <skip>${maven.deploy.skip}</skip>
          <!-- Self-explanatory members and parameters need no comment. -->
          <doclint>all,-missing</doclint>
          <failOnWarnings>true</failOnWarnings>
          <notimestamp>true</notimestamp>
          <quiet>true</quiet>
          <additionalJOptions>
            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
            <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
          </additionalJOptions>
        </configuration>
        <executions>
          <execution>
            <id>javadoc</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The default execution would run first in its phase, before the Javadoc jar exists. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>install-with-javadoc</id>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Static analysis and the format check. Error Prone makes a compilation four times as slow, so they run only if
           the environment variable CI is set. `.ci/run analysis` runs them without the tests. Error Prone uses javac's
           internal classes, which .mvn/jvm.config opens. -->
      <id>analysis</id>
      <activation>
        <property>
          <name>env.CI</name>
        </property>
      </activation>
      <properties>
        <format.skip>false</format.skip>
        <analysis.skip>false</analysis.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <compilerArgs combine.children="append">
                  <arg>-Xlint:all</arg>
                  <arg>-Werror</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:OperatorPrecedence:OFF -Xep:InlineMeSuggester:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:CustomInitializerAnnotations=org.openjdk.jmh.annotations.Setup,org.junit.jupiter.params.BeforeParameterizedClassInvocation -XepOpt:NullAway:ExcludedFieldAnnotations=org.openjdk.jmh.annotations.Param</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <!-- The compiler plugin would consider the classes of a build without analysis up to date. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>analyze-every-file</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes>
                        <include>classes/**</include>
                        <include>test-classes/**</include>
                        <include>generated-sources/**</include>
                        <include>maven-status/**</include>
                      </includes>
                    </fileset>
                  </filesets>
                  <skip>${analysis.skip}</skip>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Builds only the artifacts, for ./overlay-node and `mvn install -DskipTests`. It overrides the profile above,
           because users of the library run these commands in their own CI. -->
      <id>program</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <format.skip>true</format.skip>
        <analysis.skip>true</analysis.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>false</showWarnings>
                <compilerArgs combine.self="override" />
                <annotationProcessorPaths combine.self="override" />
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Reformats the files that the format check would reject:
               mvn validate -Dformat=apply -->
      <id>format</id>
      <activation>
        <property>
          <name>format</name>
        </property>
      </activation>
      <properties>
        <format.skip>false</format.skip>
      </properties>
    </profile>
    <profile>
      <!-- Runs tests against the classes and jars of an earlier build, without checking that they are up to date.
           .ci/run uses it to build only once. -->
      <id>prebuilt</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <maven.resources.skip>true</maven.resources.skip>
        <maven.main.skip>true</maven.main.skip>
        <maven.antrun.skip>true</maven.antrun.skip>
        <maven.source.skip>true</maven.source.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-shade-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Runs only the tests tagged "slow": those that take more than a few seconds.
               mvn -Pslow verify -->
      <id>slow</id>
      <properties>
        <groups>slow</groups>
        <surefire.timeout>3600</surefire.timeout>
        <excludedGroups />
        <tests.jvm />
      </properties>
    </profile>
    <profile>
      <!-- A test that is named with -Dtest runs whether or not it is slow. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups />
        <tests.jvm />
      </properties>
    </profile>
    <profile>
      <!-- Runs all tests, including the slow ones, in their long form: more rounds, more nodes, gigabytes over a
           lossy network.
               mvn -Plong verify
               mvn -Plong -pl node -am verify -Dtest='*NamespaceTest' -Dsurefire.failIfNoSpecifiedTests=false -->
      <id>long</id>
      <properties>
        <tests.limit>2 h</tests.limit>
        <surefire.timeout>0</surefire.timeout>
        <excludedGroups />
        <tests.jvm />
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <dunlin.long>true</dunlin.long>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs only the tests against a Linux kernel in QEMU:
               mvn -Pemulated -pl node -am verify -->
      <id>emulated</id>
      <properties>
        <surefire.timeout>3600</surefire.timeout>
        <excludedGroups />
        <tests.jvm />
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>${tests.emulated}</include>
              </includes>
              <excludes combine.self="override">
                <exclude>**/*$*</exclude>
              </excludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Fuzzes each target (a class named XxxFuzzTest with one @FuzzTest method) for a bounded time. Each target
           gets its own JVM, because Jazzer fuzzes one method per JVM. Without this profile the targets replay their
           saved inputs.
               mvn -Pfuzz test                                                    # every target for 60 s
               mvn -Pfuzz test -Dfuzz.seconds=600 -Dfuzz.target=Ipv4FuzzTest -pl vxlan-core -am
           A finding fails the build, and its input is saved in src/test/resources/…/XxxFuzzTestInputs as a
           regression test. The generated corpus is kept in .cifuzz-corpus for the next run. -->
      <id>fuzz</id>
      <properties>
        <fuzz.seconds>60</fuzz.seconds>
        <fuzz.target>*FuzzTest</fuzz.target>
        <tests.limit>1 d</tests.limit>
        <surefire.timeout>0</surefire.timeout>
        <tests.jvm />
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>**/${fuzz.target}.java</include>
              </includes>
              <reuseForks>false</reuseForks>
              <environmentVariables>
                <JAZZER_FUZZ>1</JAZZER_FUZZ>
              </environmentVariables>
              <systemPropertyVariables>
                <jazzer.max_duration>${fuzz.seconds}s</jazzer.max_duration>
                <jazzer.hooks>true</jazzer.hooks>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Builds the Debian package, archive and image of overlay-node, with a Java runtime, in packaging/target:
               mvn -Ppackages,program -pl packaging -am package -->
      <id>packages</id>
      <modules>
        <module>packaging</module>
      </modules>
    </profile>
    <profile>
      <!-- Mutation testing of the modules that set pit.classes and pit.tests, which are regular expressions for simple
           names without the suffix Test. -->
      <id>pit</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skipTests>true</skipTests>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <configuration>
              <skip>${pit.skip}</skip>
              <targetClasses>~(?x)io\.dunlin\..*\.(${pit.classes})([$].*)?</targetClasses>
              <targetTests>~(?x)io\.dunlin\..*\.(${pit.tests})Test([$].*)?</targetTests>
              <excludedTestClasses>*FuzzTest,*LiveTest,*NamespaceTest,*ScaleTest,*MemoryTest,*CostTest</excludedTestClasses>
              <excludedGroups>slow</excludedGroups>
              <parseSurefireConfig>false</parseSurefireConfig>
              <jvmArgs>
                <jvmArg>--enable-native-access=ALL-UNNAMED</jvmArg>
                <jvmArg>-ea</jvmArg>
                <jvmArg>-Xmx512m</jvmArg>
                <jvmArg>-XX:TieredStopAtLevel=1</jvmArg>
                <jvmArg>-XX:+UseSerialGC</jvmArg>
                <jvmArg>-Djqwik.tries.default=15</jvmArg>
                <jvmArg>-Djqwik.database=</jvmArg>
                <jvmArg>-Djqwik.shrinking.default=OFF</jvmArg>
              </jvmArgs>
              <threads>2</threads>
              <mutationThreshold>92</mutationThreshold>
              <outputFormats>XML,HTML</outputFormats>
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
