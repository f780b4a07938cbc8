package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code whois} against a node with three networks, two of which have the same subnet. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class WhoisCommandTest {
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws IOException {
        OverlayNode node = OverlayNode.start(NodeConfig.named("host1")
                .dataPath("127.0.203.11")
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        OPEN.push(node);
        var loop = new ReconcileLoop(Supervisor.standalone());
        OPEN.push(loop);
        OPEN.push(StandaloneControl.serve(node, loop, false, socket()));
        OverlayNetwork backend = node.network(
                NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00:a::/64"));
        backend.service(ServiceSpec.named("api").vip("10.0.0.80"));
        backend.attach(
                EndpointSpec.named("api.1")
                        .address("10.0.0.7")
                        .address("fd00:a::7")
                        .service("api")
                        .inMemory(),
                EndpointOptions.DEFAULT.label("tier", "web").label("team", "ops"));
        node.network(NetworkSpec.named("red").vni(4097).subnet("10.0.1.0/24"));
        node.network(NetworkSpec.named("blue").vni(4098).subnet("10.0.1.0/24"))
                .remote(RemoteSpec.named("printer").address("10.0.1.9").vtep("127.0.203.19"));
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    private static Path socket() {
        return directory.resolve("control").resolve("host1.sock");
    }

    private static MemoryCommands.Result whois(String line) {
        var out = new StringWriter();
        var err = new StringWriter();
        String[] arguments = ("whois " + line + " --control " + socket()).split(" ", -1);
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
        return new MemoryCommands.Result(code, out.toString(), err.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"10.0.0.7", "10.0.0.7:49152", "fd00:a::7", "[fd00:a:0::7]", "[fd00:a::7]:1", "::ffff:10.0.0.7"})
    void anEndpointIsFoundByAnyOfItsAddresses(String address) {
        assertThat(whois(address)).isEqualTo(new MemoryCommands.Result(0, """
                Endpoint:   api.1
                Node:       host1
                Network:    backend (not encrypted)
                Addresses:  10.0.0.7, fd00:a::7
                Services:   api
                Labels:     team=ops, tier=web
                Verified:   no
                """, ""));
    }

    @Test
    void theJsonHasEitherACallerOrAReason() throws IOException {
        var json = new JsonMapper();
        assertThat(json.readTree(whois("--json --network blue 10.0.1.9:80").out()))
                .isEqualTo(json.readTree("""
                {"address": "10.0.1.9", "caller": {"endpoint": "printer", "node": "", "network": "blue", "services": [],
                 "labels": {}, "addresses": ["10.0.1.9"], "encrypted": false, "verified": false}}"""));

        MemoryCommands.Result unknown = whois("--json --network red 10.0.1.9");
        assertThat(unknown.code()).isEqualTo(1);
        assertThat(json.readTree(unknown.out())).isEqualTo(json.readTree("""
                {"address": "10.0.1.9", "reason": "no endpoint of network red has the address 10.0.1.9"}"""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1                 | 1 | is the gateway address of network backend
            10.0.0.80                | 1 | belongs to api.backend, which is a virtual IP
            192.0.2.7                | 1 | is outside the networks of node host1
            --network red 10.0.0.7   | 1 | is outside network red
            10.0.1.9                 | 2 | several networks (red, blue): select one with --network
            --network green 10.0.0.7 | 2 | not attached to network "green" (attached: backend, red, blue)
            api                      | 2 | invalid address "api"
            10.0.0.7:                | 2 | invalid address
            [10.0.0.7                | 2 | invalid address
            """)
    void anyOtherAddressIsExplained(String line, int code, String message) {
        MemoryCommands.Result result = whois(line);

        assertThat(result.code()).isEqualTo(code);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains(message);
    }
}
