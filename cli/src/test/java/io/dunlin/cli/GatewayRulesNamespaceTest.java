package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests what the gateway's rules do to open flows and to a workload's counters.
 * <pre>
 *   workload ── node on h1 ── switch ── out: echo servers at two addresses
 * </pre>
 */
@Timeout(120)
@Tag("slow")
class GatewayRulesNamespaceTest {
    private static final String HOST = Machine.address(1);
    private static final String FIRST = Machine.address(8);
    private static final String SECOND = Machine.address(9);

    /** Echoes on port 7 of an address. A UDP reply names its client's port, which shows whether the flow is still the same. */
    private static final String SERVER = """
            import socket, sys, threading
            def echo(peer):
                while data := peer.recv(100): peer.send(data)
            def accept():
                while True: threading.Thread(target=echo, args=[tcp.accept()[0]]).start()
            tcp, udp = socket.create_server((sys.argv[1], 7)), socket.socket(type=socket.SOCK_DGRAM)
            udp.bind((sys.argv[1], 7))
            threading.Thread(target=accept).start()
            print("ready", flush=True)
            while True:
                client = udp.recvfrom(2000)[1]
                udp.sendto(b"%d" % client[1], client)
            """;

    /** Keeps a connection and a flow to each address, and for each line of input names the addresses whose two still work. */
    private static final String CLIENT = """
            import socket, sys
            def call(peer):
                try:
                    peer.send(b"x")
                    return peer.recv(100)
                except OSError:
                    return None
            peers = []
            for address in sys.argv[1:]:
                for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
                    peer = socket.socket(type=kind)
                    peer.settimeout(10)
                    peer.connect((address, 7))
                    peers.append((address, peer, call(peer)))
            for _ in sys.stdin:
                print(*[address for address, peer, first in peers if first and call(peer) == first], flush=True)
            """;

    /** Whose rules change. */
    enum Scope {
        NETWORK,
        ENDPOINT
    }

    @TempDir
    private Path directory;

    private NamespaceLab lab;
    private Machine host;

    @BeforeEach
    void start() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("python3");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500).host("out", FIRST + "/24", SECOND + "/24");
        host = new Machine(lab, directory, 1);
        for (String address : List.of(FIRST, SECOND, HOST)) {
            Process server = lab.start(address.equals(HOST) ? host.name() : "out", "python3", "-c", SERVER, address);
            assertThat(server.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");
        }
        host.start("--config", configure(Scope.NETWORK, "").toString());
        await(host::logTail, () -> host.logText().contains("is ready"));
    }

    @AfterEach
    void tearDown() {
        if (host != null) {
            host.kill();
        }
        if (lab != null) {
            lab.close();
        }
    }

    private Path configure(Scope scope, String egress) throws IOException {
        String rules = egress.isEmpty() ? "" : "egress: {" + egress + "},";
        return Files.writeString(directory.resolve("node.yaml"), """
                node: h1
                dataPath: {address: %s}
                gateway: {hostPorts: [7]}
                networks: [{name: back, gateway: true, %s endpoints: [{name: app, %s namespace: %s}]}]
                """.formatted(
                        HOST,
                        scope == Scope.NETWORK ? rules : "",
                        scope == Scope.ENDPOINT ? rules : "",
                        lab.path(host.workload())));
    }

    @ParameterizedTest
    @EnumSource
    void aReloadEndsOnlyTheFlowsThatTheNewRulesDeny(Scope scope) throws IOException {
        record Step(String rules, List<String> surviving) {}
        Process client = lab.start(host.workload(), "python3", "-c", CLIENT, FIRST, SECOND, HOST);
        assertThat(working(client)).isEqualTo(twice(List.of(FIRST, SECOND, HOST)));

        for (Step step : List.of(
                new Step("deny: [192.0.2.0/24], hostPorts: [7]", List.of(FIRST, SECOND, HOST)),
                new Step("deny: [" + FIRST + "/32], hostPorts: [7]", List.of(SECOND, HOST)),
                new Step("deny: [" + FIRST + "/32]", List.of(SECOND)),
                new Step("", List.of(SECOND)))) {
            configure(scope, step.rules());
            assertThat(host.command("reload"))
                    .isEqualTo(scope == Scope.NETWORK ? "changed: network back\n" : "changed: endpoint back/app\n");
            assertThat(working(client)).as(step.rules()).isEqualTo(twice(step.surviving()));
        }
    }

    private static List<String> twice(List<String> addresses) {
        var all = new ArrayList<String>();
        addresses.forEach(address -> all.addAll(List.of(address, address)));
        return all;
    }

    private static List<String> working(Process client) throws IOException {
        Writer input = client.outputWriter(StandardCharsets.UTF_8);
        input.write("\n");
        input.flush();
        BufferedReader output = client.inputReader(StandardCharsets.UTF_8);
        return List.of(output.readLine().split(" "));
    }

    @Test
    void onlyPacketsThatLeaveCountAsSent() {
        lab.namespace("job");
        String namespace = lab.path("job").toString();
        host.command("endpoint", "attach", "--name", "job", "--netns", namespace, "--gateway");

        // A closed port of the host, in one packet, in fragments and with TCP, and then an outside server
        lab.run("job", "python3", "-c", """
                import socket
                port = socket.socket(type=socket.SOCK_DGRAM)
                for size in 1000, 4000: port.sendto(bytes(size), ("%s", 9))
                assert socket.socket().connect_ex(("%1$s", 9))
                port.sendto(bytes(500), ("%s", 7))
                port.recv(100)
                """.formatted(HOST, FIRST)).orFail();

        int headers = 28;
        assertThat(host.command("endpoint", "detach", "--json", "job"))
                .containsPattern(Pattern.compile("\"outsideSentBytes\" ?: ?" + (500 + headers) + "\\b"));
    }
}
