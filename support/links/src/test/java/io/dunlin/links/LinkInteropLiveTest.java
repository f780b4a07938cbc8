package io.dunlin.links;

import static io.dunlin.links.LinkedMember.LIMITS;
import static io.dunlin.links.LinkedMember.await;
import static io.dunlin.links.LinkedMember.failureOf;
import static io.dunlin.links.LinkedMember.key;
import static io.dunlin.links.LinkedMember.next;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the proxy client against Tinyproxy, and the TLS port against OpenSSL. */
class LinkInteropLiveTest {
    private static final HostPort PROXY = new HostPort("127.0.43.1", 18_843);
    private static final String PROXY_SOURCE = "127.0.43.2";

    @RegisterExtension
    final Resources resources = new Resources();

    private Process start(String debianPackage, String... command) throws IOException {
        assumeThat(Files.isExecutable(Path.of(command[0])))
                .as("the package %s is installed", debianPackage)
                .isTrue();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        resources.add(() -> process.destroyForcibly().waitFor());
        return process;
    }

    private static String readUntil(InputStream in, String end) throws IOException {
        var text = new StringBuilder();
        while (!text.toString().endsWith(end)) {
            int next = in.read();
            assertThat(next).as("waiting for \"%s\" after %s", end, text).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }

    /** Returns a port that leads to {@code target}, but only for connections that come from the proxy. */
    private HostPort behindFirewall(HostPort target) throws IOException {
        return resources.server(client -> {
            try (client) {
                if (client.getInetAddress().getHostAddress().equals(PROXY_SOURCE)) {
                    Socket server = resources.connect(target);
                    Resources.inBackground(() -> client.getInputStream().transferTo(server.getOutputStream()));
                    server.getInputStream().transferTo(client.getOutputStream());
                }
            }
        });
    }

    private LinkedMember client(String credentials) throws IOException {
        HttpProxy proxy = HttpProxy.parse("http://" + credentials + PROXY, "");
        return resources.add(new LinkedMember(new Links.Identity("a", "", KeyRing.of(key(1))), proxy, LIMITS));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "runs Debian's Tinyproxy")
    void linksPassThroughTinyproxy(@TempDir Path directory) throws Exception {
        LinkedMember b = resources.add(new LinkedMember("b"));
        HostPort plain = behindFirewall(b.plainPort);
        HostPort tls = behindFirewall(b.tlsPort);
        Path config = Files.writeString(directory.resolve("tinyproxy.conf"), """
                Listen %s
                Port %d
                Bind %s
                BasicAuth user secret
                ConnectPort %d
                ConnectPort %d
                """.formatted(
                        PROXY.host(), PROXY.port(), PROXY_SOURCE, plain.port(), tls.port()));
        Process proxy = start("tinyproxy-bin", "/usr/bin/tinyproxy", "-d", "-c", config.toString());
        readUntil(proxy.getInputStream(), "Accepting connections");

        LinkedMember a = client("user:secret@");
        for (HostPort target : List.of(plain, tls)) {
            Link link = a.dial(target).get();
            assertThat(List.of(link.kind(), next(b.opened).kind())).containsOnly(Link.Kind.PROXY);
            link.send(new byte[200_000]);
            assertThat(next(b.messages)).hasSize(200_000);
        }
        assertThat(failureOf(a.dial(resources.closedPort()))).hasMessageContaining("status 403: it may allow only");
        assertThat(failureOf(client("").dial(plain))).hasMessageContaining("status 407: add credentials");
        assertThat(failureOf(client("user:wrong@").dial(plain))).hasMessageContaining("check the user name");
    }

    @ParameterizedTest
    @CsvSource({"-tls1_3, TLSv1.3, K, KEYUPDATE", "-tls1_2, TLSv1.2, R, RENEGOTIATING"})
    void openSslReachesAManagerThroughTheTlsPort(String option, String protocol, String command, String echo)
            throws Exception {
        LinkedMember b = resources.add(new LinkedMember("b"));
        HostPort manager =
                resources.server(connection -> connection.getInputStream().transferTo(connection.getOutputStream()));
        b.links.server().serveManagers(() -> List.of(manager.address()));
        Process openssl =
                start("openssl", "/usr/bin/openssl", "s_client", "-brief", option, "-connect", b.tlsPort.toString());
        InputStream output = openssl.getInputStream();

        assertThat(readUntil(output, "Temp Key")).contains(protocol, "dunlin", "self-signed certificate");
        type(openssl, "\u00d1LNK\1\2");
        readUntil(output, "\u00d1ACK\0");
        type(openssl, "first\n");
        readUntil(output, "first\n");
        type(openssl, command + "\n");
        readUntil(output, echo);
        if (protocol.equals("TLSv1.3")) {
            type(openssl, "with new keys\n");
            readUntil(output, "with new keys\n");
        } else {
            await(() -> !openssl.isAlive()); // Renegotiation would run public-key operations on the event loop.
        }
    }

    private static void type(Process process, String text) throws IOException {
        process.getOutputStream().write(text.getBytes(ISO_8859_1));
        process.getOutputStream().flush();
    }
}
