package io.dunlin.interop.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs {@link HostScenarios} with and without the agent, and compares all results, exceptions and messages. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scenarios rely on the backlog and the loopback addresses of Linux")
class HostSocketsTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void socketsOfTheHostBehaveAsWithoutTheAgent() throws IOException {
        Host host = lab.loopbackHost();
        // The JDK's assertions check the routed sockets too. That of DatagramSocket accepts only its own delegates.
        Jvm jvm = host.java(HostScenarios.class)
                .options("-esa", "-da:java.net.DatagramSocket", "-javaagent:" + earlierAgent());
        Child plain = jvm.start();
        Child routed = jvm.agent("name=app,network=backend,private=false").start();

        List<String> expected = Steps.in(plain.awaitSuccess());
        assertThat(expected)
                .as("the scenarios reach the interesting cases")
                .contains(
                        "listener of an earlier agent: early",
                        "backlog on 0.0.0.0: 3 Connect timed out, closed true",
                        "interrupted platform accept on 0.0.0.0: 0, interrupted true",
                        "a dropped listener is closed on 0.0.0.0: yes",
                        "socksProxyHost: SOCKS to service.invalid:80",
                        "http.proxyHost: GET http://service.invalid/ HTTP/1.1");
        assertThat(Steps.in(routed.awaitSuccess())).containsExactlyElementsOf(expected);
    }

    /** Returns a jar with only a manifest, which names a class on the class path. */
    private Path earlierAgent() throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", HostScenarios.class.getName());
        Path jar = lab.directory().resolve("earlier-agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }
}
