package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests demanding egress traffic in a {@link GatewayLab}: many connections, slow readers, crashing servers, and
 * fragmented datagrams.
 */
@Timeout(240)
@Tag("slow")
class GatewayTrafficNamespaceTest {
    private static final int CONNECTIONS = 2000;
    private static final int BYTES = 60_000_000;

    @TempDir
    private Path directory;

    private GatewayLab all;
    private NamespaceLab lab;

    @BeforeEach
    void start() {
        Hosts.assumePossible("curl", "dig", "dnsmasq", "nginx", "socat", "ss", "wrk");
        all = new GatewayLab(directory);
        lab = all.lab();
    }

    @AfterEach
    void tearDown() {
        if (all != null) {
            all.close();
        }
    }

    private static String url(String host, String path) {
        return "http://" + host + ":" + Nginx.HTTP + path;
    }

    /** Creates a file for the external nginx to serve. */
    private Path file() {
        Path file = directory.resolve("nginx-out").resolve("large");
        Program.run(Duration.ofMinutes(1), List.of("bash", "-c", "head -c " + BYTES + " /dev/urandom >" + file))
                .orFail();
        return file;
    }

    private static String hash(Path file) {
        return Program.run(Duration.ofMinutes(1), List.of("bash", "-c", "sha256sum <" + file))
                .orFail()
                .output();
    }

    /** Waits until a TCP connection of the host is blocked by a zero window. */
    private void awaitFullWindow(String host, int port) {
        Await.await(() -> lab.run(
                        host, "ss", "-Htno", "state", "established", "( sport = " + port + " or dport = " + port + " )")
                .output()
                .contains("timer:(persist"));
    }

    /**
     * The workload's device queue is enlarged to hold everything that wrk sends when it exits. The default of 1,000
     * packets drops some resets. TCP does not retransmit them, so the node would only notice the close through a
     * keepalive probe, after two hours.
     */
    @Test
    void thousandsOfConnectionsAtATimeLeaveNoSocketBehind() throws IOException {
        lab.ip("w1", "link", "set", "eth0", "txqueuelen", "20000");
        long before = all.node().sockets();
        Process wrk = lab.start(
                "w1",
                "wrk",
                "-t2",
                "-c" + CONNECTIONS,
                "-d" + LongTests.either(10, 60) + "s",
                "--timeout=60s",
                url(GatewayLab.OUTSIDE, "/"));
        Await.await(() -> "sockets: " + all.node().sockets(), () -> all.node().sockets() >= before + CONNECTIONS);
        String report = new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(report).contains("requests in").doesNotContain("Socket errors", "Non-2xx", " 0 requests in");
        Await.await(() -> "sockets: " + all.node().sockets(), () -> all.node().sockets() <= before);
    }

    @ParameterizedTest
    @ValueSource(strings = {GatewayLab.OUTSIDE, "[" + GatewayLab.OUTSIDE_IPV6 + "]"})
    void aStalledReaderBlocksOnlyItsOwnConnection(String host) throws IOException {
        Path file = file();
        Path gate = directory.resolve("gate");
        Program.run(NamespaceLab.SHORT, List.of("mkfifo", gate.toString())).orFail();
        Process waiting = lab.start(
                "w1",
                "bash",
                "-c",
                "curl -sS " + url(host, "/files/large") + " | { read -r <" + gate + "; sha256sum; }");
        awaitFullWindow("out", Nginx.HTTP);
        Path got = directory.resolve("got");
        all.curl("w1", "-o", got.toString(), url(host, "/files/large")).orFail();
        assertThat(Files.mismatch(file, got)).isEqualTo(-1);
        Files.writeString(gate, "go\n");
        assertThat(new String(waiting.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(hash(file));
    }

    @Test
    void aStalledServerAppliesBackpressureToItsClient() throws IOException {
        Path file = file();
        Path gate = directory.resolve("gate");
        Program.run(NamespaceLab.SHORT, List.of("mkfifo", gate.toString())).orFail();
        Process server =
                lab.start("out", "bash", "-c", "socat -u TCP4-LISTEN:9002 - | { read -r <" + gate + "; sha256sum; }");
        lab.start("w1", "socat", "-u", "OPEN:" + file, "TCP:" + GatewayLab.OUTSIDE + ":9002,retry=50,interval=0.1");
        awaitFullWindow("w1", 9002);
        Files.writeString(gate, "go\n");
        assertThat(new String(server.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(hash(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {GatewayLab.OUTSIDE, "[" + GatewayLab.OUTSIDE_IPV6 + "]"})
    void aServerCrashAbortsTheDownload(String host) throws IOException {
        file();
        Path got = directory.resolve("got");
        long before = all.node().sockets();
        Process curl =
                lab.start("w1", "curl", "-sS", "--limit-rate", "10M", "-o", got.toString(), url(host, "/files/large"));
        Await.await(() -> Files.exists(got) && got.toFile().length() > 0);
        all.nginx().destroyForcibly();
        assertThat(new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .containsAnyOf("transfer closed", "Connection reset");
        assertThat(all.curl("w1", url(host, "/")).output()).contains("Couldn't connect", "Failed to connect");
        Await.await(() -> all.node().sockets() <= before);
    }

    @Test
    void aResetIsPropagated() {
        lab.start("out", "socat", "TCP4-LISTEN:9003,reuseaddr,fork,linger=0", "SYSTEM:read -r");
        assertThat(lab.run(
                                "w1",
                                "bash",
                                "-c",
                                "(echo; exec cat /dev/zero) | socat -u - TCP:" + GatewayLab.OUTSIDE
                                        + ":9003,retry=50,interval=0.1")
                        .output())
                .containsAnyOf("Connection reset by peer", "Broken pipe");
    }

    @ParameterizedTest
    @ValueSource(strings = {GatewayLab.OUTSIDE, GatewayLab.OUTSIDE_IPV6})
    void aMultiPacketResponseArrivesOverUdpAndTcp(String server) {
        String[] question = {"@" + server, "+bufsize=4096", GatewayLab.LARGE_RECORD, "TXT"};
        assertThat(all.dig(question)).contains("a".repeat(200), "l".repeat(200), "(UDP)");
        question[1] = "+bufsize=1232";
        assertThat(all.dig(question)).contains("Truncated, retrying in TCP", "l".repeat(200), "(TCP)");
    }
}
