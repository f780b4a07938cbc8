package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

class AgentJarTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void onlyTheEntryPointIsVisibleAndAnOldJvmCanLoadIt() throws IOException {
        try (var jar = new ZipFile(Jvm.AGENT_JAR.toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName).filter(name -> !name.startsWith("META-INF/dunlin-agent/")))
                    .allMatch(name ->
                            name.matches("META-INF/(MANIFEST.MF|LICENSE|NOTICE)|io/dunlin/agent/[\\w$]+\\.class"));
            assertThat(jar.stream().map(ZipEntry::getName).filter(name -> name.endsWith(".class")))
                    .hasSizeLessThan(6);
            assertThat(jar.stream().map(ZipEntry::getName))
                    .noneMatch(
                            name -> name.matches("META-INF/dunlin-agent/io/(netty|dunlin/(engine|docker|runners))/.*"));
            byte[] premain = jar.getInputStream(jar.getEntry("io/dunlin/agent/Premain.class"))
                    .readAllBytes();
            assertThat(premain[7]).as("the class file version of Java 8").isEqualTo((byte) 52);
        }
        assertThat(Files.size(Jvm.AGENT_JAR)).isLessThan(17_500_000);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void aStartPrintsOneLineAndGrantsTheApplicationNothing() {
        Host host = lab.loopbackHost();
        String output = host.java(Puppet.class, "isolation", "return")
                .agentVerbatim("name=web")
                .environment("DUNLIN_NAME", "ignored")
                .environment("DUNLIN_ADDRESS", host.address())
                .environment("DUNLIN_SUBNET", "10.231.7.0/24")
                .options("--limit-modules=java.instrument,java.logging")
                .run();

        assertThat(output.lines().filter(line -> !line.startsWith("dunlin: waiting up to")))
                .containsExactly(
                        "dunlin: web is 10.231.7.181 on network overlay, private; others can use join=" + host.address()
                                + ":7946",
                        "isolation -> logging=OwnLogManager native=false open=false slf4j=null threads=1");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
    void aWrongOptionIsOneLineAndStatusTwo() {
        Child jvm =
                lab.loopbackHost().java(Puppet.class).agent("netwrok=backend").start();

        assertThat(jvm.awaitExit()).isEqualTo(2);
        assertThat(jvm.output()).isEqualTo("dunlin: error: unknown option \"netwrok\": did you mean network?");
    }
}
