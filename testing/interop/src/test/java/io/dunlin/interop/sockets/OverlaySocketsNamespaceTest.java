package io.dunlin.interop.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs {@link OverlayScenarios} against {@link OverlayServer}. The client's host also has the server's overlay address,
 * so traffic that fell back to the host or took the JVM's proxy would reach the {@link Decoy}.
 */
@Tag("slow")
class OverlaySocketsNamespaceTest {
    private static final String PASSWORD = "changeit";
    private static final String INTERRUPTED = "SocketException: Closed by interrupt, interrupted true";

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void overlayTrafficStaysOnTheOverlayAndTheRestOnTheHost() {
        Host first = lab.namespaceHost("first");
        Host second = lab.namespaceHost("second");
        Path keys = keyStore();
        Child server = first.java(OverlayServer.class)
                .agent("name=server,network=backend,listen=overlay," + first.keyOption())
                .options("-Djavax.net.ssl.keyStore=" + keys, "-Djavax.net.ssl.keyStorePassword=" + PASSWORD)
                .start();
        Child decoy = second.java(Decoy.class).start();
        String serverAddress = server.awaitValue("serving at ");
        decoy.awaitLine("ready");
        Child client = second.java(OverlayScenarios.class)
                .agent("name=client,network=backend,private=false,join=" + first.address() + "," + second.keyOption())
                .options("-Djavax.net.ssl.trustStore=" + keys, "-Djavax.net.ssl.trustStorePassword=" + PASSWORD)
                .options("--add-opens=java.base/java.net=ALL-UNNAMED")
                .options("-DsocksProxyHost=127.0.0.1", "-DsocksProxyPort=" + Decoy.PROXY)
                .options("-Dhttp.proxyHost=127.0.0.1", "-Dhttp.proxyPort=" + Decoy.PROXY)
                .start();
        String clientAddress = client.awaitValue("started at ");
        lab.namespaces().ip("second", "address", "add", serverAddress + "/32", "dev", "lo");
        client.send("");
        client.awaitLine("waiting for the server's end");

        assertThat(lab.startIn("first", "ss", List.of("ss", "-Hltun")).awaitSuccess())
                .as("the host's listeners with listen=overlay")
                .contains(":7946 ")
                .doesNotContain(":" + OverlayServer.ECHO + " ", ":" + OverlayServer.TLS + " ");
        server.kill();
        client.send("");

        assertThat(Steps.in(server.output()))
                .containsExactlyElementsOf("""
                own listener: overlay sees 127.0.0.1
                own listener at another loopback address: overlay sees 127.0.0.1
                own listener from a channel: overlay sees 127.0.0.1
                own channel: overlay sees 127.0.0.1
                """.lines().toList());
        assertThat(Steps.in(client.awaitSuccess()))
                .containsExactlyElementsOf(EXPECTED.replace("SERVER", serverAddress)
                        .replace("CLIENT", clientAddress)
                        .replace("INTERRUPTED", INTERRUPTED)
                        .lines()
                        .toList());
        decoy.closeInput();
        assertThat(Steps.in(decoy.awaitSuccess()))
                .as("only what was addressed to loopback")
                .containsOnly("TCP 7000: 127.0.0.1", "UDP 7000: 127.0.0.1");
    }

    private Path keyStore() {
        Path file = lab.directory().resolve("keys.p12");
        Program.run(
                        Child.TIMEOUT,
                        List.of(
                                Jdk.BUILD.tool("keytool"),
                                "-J-XX:TieredStopAtLevel=1",
                                "-genkeypair",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=server",
                                "-storepass",
                                PASSWORD,
                                "-keystore",
                                file.toString()))
                .orFail();
        return lab.readableCopy(file);
    }

    private static final String EXPECTED = """
            by name: overlay sees CLIENT
            closed port: ConnectException: Connection refused
            TLS: overlay sees CLIENT
            RMI: [itself]
            options move to the overlay: [true, 11, true, server, SocketTimeoutException: Read timed out, HTTP/1.0 200 OK]
            http.proxyHost by name: GET / HTTP/1.1
            http.proxyHost by address: GET / HTTP/1.1
            selector for other names: HTTP
            name left to the proxy: overlay sees CLIENT
            overlay address under a name of the host: overlay sees CLIENT
            explicit proxy on the overlay: SOCKS to SERVER:7001
            the program sees its selector: true
            HttpURLConnection with that selector: GET / HTTP/1.1
            HttpClient with that selector: GET / HTTP/1.1
            0.0.0.0 to SERVER: overlay sees CLIENT, same port true
            0.0.0.0 to 127.0.0.1: host, same port true
            CLIENT to SERVER: overlay sees CLIENT, same port true
            CLIENT to 127.0.0.1: host, same port true
            127.0.0.1 to SERVER: BindException: Cannot connect to the overlay address server/SERVER:7000 from the host \
            address 127.0.0.1: bind to the wildcard address or the overlay address, or not at all
            127.0.0.1 to 127.0.0.1: host, same port true
            wildcard destination: host
            listener on 0.0.0.0 from the overlay: CLIENT
            listener on 0.0.0.0 from the host: 127.0.0.1
            listener on CLIENT from the overlay: CLIENT
            listener on CLIENT from the host: ConnectException: Connection refused
            listener on 127.0.0.1 from the overlay: ConnectException: Connection refused
            listener on 127.0.0.1 from the host: 127.0.0.1
            port taken on the host: BindException: Address already in use (port 7000 on the host; to listen on the \
            overlay network only, use listen=overlay or bind the overlay address)
            the failed bind has left nothing: ConnectException: Connection refused, true
            a dropped socket is closed: yes
            several threads accept from both sides: 100
            close frees the overlay's port: true
            port 0 avoids the overlay's ports: true
            accept timeout: SocketTimeoutException: Accept timed out
            interrupted virtual accept: INTERRUPTED
            datagram to the overlay: overlay from SERVER
            datagram to the host: host from 127.0.0.1
            datagram of a MulticastSocket: overlay from SERVER
            datagram to a closed port: PortUnreachableException
            dead server: fails
            closed node, socket: fails
            closed node, channel: fails
            closed node, asynchronous channel: fails
            closed node, datagram: fails
            closed node, host destination: host
            closed node, wildcard listener from the host: served
            """;
}
