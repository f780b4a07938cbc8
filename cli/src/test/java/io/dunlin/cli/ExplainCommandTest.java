package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code explain} against one node, whose two networks both have an endpoint "web". */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ExplainCommandTest {
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws IOException {
        OverlayNode node = OverlayNode.start(NodeConfig.named("host1")
                .dataPath("127.0.195.1")
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE));
        OPEN.push(node);
        var loop = new ReconcileLoop(Supervisor.standalone());
        OPEN.push(loop);
        OPEN.push(StandaloneControl.serve(node, loop, false, socket()));
        OverlayNetwork red = node.network(NetworkSpec.named("red").vni(1).subnet("10.0.1.0/24"));
        OverlayNetwork blue = node.network(NetworkSpec.named("blue").vni(2).subnet("10.0.2.0/24"));
        for (OverlayNetwork network : List.of(red, blue)) {
            network.attach(EndpointSpec.named("web").sockets());
        }
        Endpoint db = blue.attach(EndpointSpec.named("db").sockets());
        OPEN.push(db.serverSocketFactory().createServerSocket(5432));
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

    static MemoryCommands.Result explain(Path socket, String line) {
        var out = new StringWriter();
        var err = new StringWriter();
        String[] arguments = ("explain " + line + " --control " + socket).split(" ", -1);
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
        return new MemoryCommands.Result(code, out.toString(), err.toString());
    }

    @Test
    void aWorkloadInSeveralNetworksConnectsFromTheTargetsNetwork() {
        MemoryCommands.Result result = explain(socket(), "--from web db:5432");

        assertThat(result.out()).isEqualTo("""
                name            ok         db resolves to 10.0.2.3
                network         ok         endpoint web (10.0.2.2) is in the same network, blue
                path            ok         db is on this node
                keys            ok         none are needed within a node
                rule            ok         no access rules apply at db
                listener        ok         db listens on port 5432/tcp
                connection      ok         10.0.2.3:5432 accepted a connection
                reachable
                """);
        assertThat(result.code()).isZero();
    }

    @Test
    void aFailureEndsWithTheCauseAndTheFix() throws IOException {
        MemoryCommands.Result result = explain(socket(), "--from web db:80");
        JsonNode json = new JsonMapper()
                .readTree(explain(socket(), "--json --from web db:80").out());

        assertThat(result.code()).isOne();
        assertThat(json.path("verdict").asText()).isEqualTo("unreachable");
        assertThat(json.path("cause").asText())
                .isEqualTo("nothing listens on port 80/tcp of db, which listens on 5432");
        assertThat(result.out())
                .endsWith("unreachable: " + json.path("cause").asText() + "\nfix: "
                        + json.path("remedy").asText() + "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --from web --network red db:5432 | 1 | db is in another network, blue
            nobody:80                        | 1 | knows no service, endpoint or node called nobody
            192.0.2.1:80                     | 1 | unknown: 192.0.2.1 is not part of the overlay
            db                               | 2 | expected NAME:PORT[/udp]
            web:80                           | 2 | web is in several networks (red, blue): select one with --network
            --from nobody db:80              | 2 | node host1 has no endpoint "nobody"
            """)
    void onlyAReachableTargetExitsWithZero(String line, int code, String message) {
        MemoryCommands.Result result = explain(socket(), line);

        assertThat(result.out() + result.err()).contains(message);
        assertThat(result.code()).isEqualTo(code);
    }

    @Test
    void anUnknownNetworkIsAnsweredWithTheKnownOnes(@TempDir Path other) throws IOException {
        try (var swarm = new MemoryCommands(other)) {
            swarm.ok("network create backend");

            assertThat(explain(swarm.socket(), "--network bakend web:80").err())
                    .containsPattern("bakend.*; this node knows the networks .*backend");
        }
    }
}
