package io.dunlin.interop.programs;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.interop.lab.UnderlayCapture;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the HTTP servers of {@code programs/web} in one JVM, and their clients in another. */
@Tag("slow")
class WebNamespaceTest {
    private static final Set<Integer> PORTS = Set.of(8001, 8002, 8003, 8004, 8005, 8006, 8007, 8008);
    private static final String PASSWORD = "only-for-a-test";

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void httpServersAndClientsMeetByNameOnAnEncryptedNetwork() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, first, PORTS);
        Path keyStore = certificateFor("web");

        Child servers = servers(first, "jdk spring jetty reactor vertx jmx")
                .options("-Djavax.net.ssl.keyStore=" + keyStore, "-Djavax.net.ssl.keyStorePassword=" + PASSWORD)
                .agent(network.options("web", first))
                .start();
        servers.awaitLine("listening");
        for (Jdk jdk : new LinkedHashSet<>(List.of(Jdk.BUILD, Jdk.TESTED))) {
            Child clients = clients(
                            second,
                            "web",
                            "jdk url-connection tomcat tomcat-nio2 jetty-server jetty-client reactor vertx jmx")
                    .options("-Djavax.net.ssl.trustStore=" + keyStore, "-Djavax.net.ssl.trustStorePassword=" + PASSWORD)
                    .on(jdk)
                    .agent(network.options("client" + jdk.feature(), second, first))
                    .start();

            String address = clients.awaitValue("local address ");
            assertThat(clients.awaitSuccess().lines())
                    .contains(
                            "jdk: echoed to " + address + " over HTTP_1_1",
                            "url-connection: echoed to " + address,
                            "tomcat: echoed to " + address + " over HTTP_1_1",
                            "tomcat-nio2: echoed to " + address + " over HTTP_1_1",
                            "jetty-server: echoed to " + address + " over HTTP_2",
                            "jetty-client: echoed to " + address + " over HTTP_2",
                            "reactor: echoed to " + address,
                            "vertx: echoed to " + address,
                            "jmx: process " + servers.pid());
            assertThat(address).startsWith("10.");
        }
        // Twelve requests and their responses have more than a megabyte each.
        capture.assertOnlyEncrypted(24_000_000);
    }

    /** Shows that the other tests of this package can fail. */
    @Test
    void theCaptureRevealsTrafficThatBypassesTheOverlay() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        var capture = UnderlayCapture.betweenHosts(lab, first, PORTS);

        servers(first, "jdk").start().awaitLine("listening");
        assertThat(clients(second, first.address(), "url-connection").run()).contains("echoed");

        assertThat(capture.stop()).containsExactly("plaintext", "port 8001");
    }

    /** Shows that the other tests of this package can fail. */
    @Test
    void theCaptureRevealsANetworkWithoutEncryption() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        var capture = UnderlayCapture.betweenHosts(lab, first, PORTS);

        servers(first, "jdk")
                .agent("name=web,network=backend,plaintext")
                .start()
                .awaitLine("listening");
        String output = clients(second, "web", "url-connection")
                .agent("name=client,network=backend,plaintext,wait=90s,join=" + first.address())
                .run();

        assertThat(output).contains("echoed");
        assertThat(capture.stop())
                .containsExactly("overlay address inside VXLAN", "plaintext", "port 8001 inside VXLAN");
    }

    private static Jvm servers(Host host, String names) {
        return host.java(MavenProject.classPath("programs/web"), "com.example.web.Servers", names.split(" ", -1));
    }

    private static Jvm clients(Host host, String server, String exchanges) {
        String[] arguments = (server + " " + MARKER + " " + exchanges).split(" ", -1);
        return host.java(MavenProject.classPath("programs/web"), "com.example.web.Clients", arguments);
    }

    /** Returns a key store with a self-signed certificate that is valid only for the name. */
    private Path certificateFor(String name) {
        Path file = lab.directory().resolve(name + ".p12");
        Program.run(
                        Child.TIMEOUT,
                        List.of(
                                Jdk.BUILD.tool("keytool"),
                                "-J-XX:TieredStopAtLevel=1",
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=" + name,
                                "-ext",
                                "san=dns:" + name,
                                "-storepass",
                                PASSWORD,
                                "-keystore",
                                file.toString()))
                .orFail();
        return lab.readableCopy(file);
    }
}
