package io.dunlin.interop.programs;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.interop.lab.UnderlayCapture;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs Apache Ignite, which advertises the address of every interface, and so bypasses the overlay unless it is private. */
@Tag("slow")
class IgniteNamespaceTest {
    /** The packages of {@code java.base} that Ignite needs, with or without the agent. */
    private static final List<String> OPENED_PACKAGES = List.of(
            "java.io",
            "java.lang",
            "java.lang.invoke",
            "java.math",
            "java.net",
            "java.nio",
            "java.time",
            "java.util",
            "java.util.concurrent",
            "java.util.concurrent.atomic",
            "java.util.concurrent.locks",
            "jdk.internal.access",
            "jdk.internal.misc",
            "sun.nio.ch");

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void twoNodesReplicateACacheOnlyOverTheOverlay() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, first, Set.of(47100, 47500));

        Child one = member(first, "one").agent(network.options("one", first)).start();
        assertThat(one.awaitValue("member started at ")).doesNotContain(first.address());
        String output = member(second, "one", MARKER)
                .agent(network.options("two", second, first))
                .run();

        assertThat(output).contains("stored 200 on 2 nodes");
        capture.assertOnlyEncrypted(200 * 100L * MARKER.length());
    }

    private static Jvm member(Host host, String... arguments) {
        Jvm jvm = host.java(MavenProject.classPath("programs/ignite"), "com.example.ignite.Member", arguments)
                .options("-Xmx512m", "-DIGNITE_UPDATE_NOTIFIER=false");
        OPENED_PACKAGES.forEach(name -> jvm.options("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
        return jvm;
    }
}
