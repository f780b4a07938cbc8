package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NodeRequests.GetMetrics;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RelayOptions;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@code ping}, {@code netcheck} and {@code status} against three nodes on the loopback interface. The node host3
 * advertises an address on which nothing listens, so it is outbound-only.
 */
@Timeout(120)
@Tag("slow")
class PathCommandsTest {
    private static final String PREFIX = "127.0.143.";
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    @TempDir
    static Path directory;

    @BeforeAll
    static void start() throws IOException {
        OverlayNetwork first = start(1, NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.tlsListen(PREFIX + "1:8443")));
        start(
                2,
                NodeOptions.DEFAULT
                        .relay(RelayOptions.OFF)
                        .links(LinkOptions.DEFAULT.proxy("http://me:hunter2@" + PREFIX + "2:3128")));
        start(3, NodeOptions.DEFAULT);
        first.service(ServiceSpec.named("web").vip("10.0.0.80"));
        first.service(ServiceSpec.named("idle").vip("10.0.0.81"));
        first.remote(RemoteSpec.named("far").address("10.0.0.99").vtep(PREFIX + "99"));
        await(
                () -> run(1, "status").out() + run(3, "status").out(),
                () -> first.services().status("web").orElseThrow().backends().size() == 3
                        && run(3, "status").out().matches("(?s).*home nodes: host., host..*")
                        && run(1, "ping web -c 1").code() == 0);
    }

    private static OverlayNetwork start(int host, NodeOptions options) throws IOException {
        GossipConfig gossip = GossipConfig.named("host" + host)
                .listen(PREFIX + host)
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        gossip = host == 1 ? gossip : gossip.join(PREFIX + 1);
        OverlayNode node = OverlayNode.start(
                NodeConfig.named("host" + host)
                        .dataPath(PREFIX + host)
                        .underlayMtu(1500)
                        .socket(NodeConfig.SocketKind.PORTABLE)
                        .gossip(host == 3 ? gossip.advertise(PREFIX + 33) : gossip),
                options);
        OPEN.push(node);
        var loop = new ReconcileLoop(Supervisor.standalone());
        OPEN.push(loop);
        OPEN.push(StandaloneControl.serve(node, loop, false, socket(host)));
        OverlayNetwork network = node.network(
                NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").plaintext());
        network.attach(EndpointSpec.named("web." + host)
                .address("10.0.0.1" + host)
                .service("web")
                .inMemory());
        return network;
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    private static Path socket(int host) {
        return directory.resolve("control").resolve(host + ".sock");
    }

    private static MemoryCommands.Result run(int host, String line) {
        var out = new StringWriter();
        var err = new StringWriter();
        String[] arguments = (line + " --control " + socket(host)).split(" ", -1);
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
        return new MemoryCommands.Result(code, out.toString(), err.toString());
    }

    private static String ok(int host, String line) {
        MemoryCommands.Result result = run(host, line);
        assertThat(result.code()).as("%s", result).isZero();
        assertThat(result.out()).as("stand-in addresses and passwords").doesNotContain("100::", "100:0:", "hunter2");
        return result.out();
    }

    private static JsonNode json(String text) {
        try {
            return new JsonMapper().readTree(text);
        } catch (IOException e) {
            throw new AssertionError(text, e);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HOST2, host2",
        "127.0.143.2, host2",
        "host1, host1",
        "web.3, host3",
        "web.2.backend, host2",
        "10.0.0.13, host3",
        "web, host1 host2 host3",
        "10.0.0.80, host1 host2 host3"
    })
    void aNameOrAddressResolvesToItsNodes(String target, String nodes) {
        assertThat(ok(1, "ping --json -c 1 --timeout 30s " + target).lines().map(PathCommandsTest::json))
                .allMatch(probe -> probe.path("answered").asBoolean())
                .extracting(probe -> probe.path("node").asText())
                .containsExactly(nodes.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ping wep                 | did you mean "web"?
            ping 10.0.0.200          | is not a known node
            ping idle                | service idle.backend has no backends
            ping far                 | static remote far.backend is not on a node
            ping host2 -c -1         | invalid --count -1
            ping host2 --interval 0s | invalid --interval 0s
            ping host2 --timeout 2m  | invalid timeout 2m
            netcheck --timeout soon  | is not a duration
            """)
    void invalidInputExitsWithTwo(String line, String message) {
        MemoryCommands.Result result = run(1, line);
        assertThat(result.err()).contains(message);
        assertThat(result.code()).isEqualTo(2);
    }

    @Test
    void pingShowsEachRoundTripAndTheTotals() {
        assertThat(ok(1, "ping host2 -c 2 --interval 10ms --timeout 30s")).matches("""
                (reply from host2 in [\\d.]+ms: direct \\(127.0.143.2:4789\\)
                ){2}host2: 2 of 2 answered, min .*
                """);
        assertThat(ok(1, "ping host2 --until-direct --timeout 30s")).contains("1 of 1 answered");
    }

    @Test
    void statusShowsPathsAndHomeNodes() {
        await(
                () -> ok(1, "status"),
                () -> ok(1, "status").matches("(?s).*\nhost2 +alive +127.0.143.2 [^\n]*ms [^\n]* direct\n.*"));
        assertThat(ok(1, "status")).containsPattern("host3 +alive +outbound-only .* (link|punched|relayed by host.)\n");
        assertThat(ok(3, "status")).contains("reachability: outbound-only, seen as 127.");
        assertThat(json(ok(1, "status --json")).at("/peers/1/path/kind").asText())
                .isIn("link", "punched", "relayed");
        assertThat(json(ok(3, "status --json")).at("/reachability/homes")).hasSize(2);
    }

    @Test
    void netcheckTellsAReachableNodeFromAnOutboundOnlyOne() {
        assertThat(ok(2, "netcheck --timeout 1m"))
                .startsWith("node host2 is reachable")
                .containsPattern("data path 4789/udp: +can be dialed")
                .containsPattern("proxy: +127.0.143.2:3128\n")
                .containsPattern("relaying: +off")
                .doesNotContain("cannot be dialed", "home nodes");
        assertThat(ok(3, "netcheck --timeout 1m"))
                .startsWith("node host3 is outbound-only")
                .containsPattern("gossip 7946/tcp: +cannot be dialed")
                .containsPattern("link: +host1, ")
                .containsPattern("relaying: +on, for up to 1024 pairs and 10 Gbit/s");
        assertThat(json(ok(1, "netcheck --json --timeout 1m")).path("tlsListen").asText())
                .isEqualTo(PREFIX + "1:8443");
    }

    private static String metrics(int host) throws IOException {
        try (var client = ControlClient.connect(socket(host))) {
            return client.send(new GetMetrics(null)).text();
        }
    }

    @Test
    void metricsCountPathsAndLinks() throws IOException {
        assertThat(metrics(3))
                .contains("dunlin_reachability{state=\"outbound-only\"} 1\n", "dunlin_home_nodes 2\n")
                .contains("dunlin_paths{kind=\"direct\"} 0\n", "dunlin_links{transport=\"proxy\"} 0\n")
                .containsPattern("dunlin_links\\{transport=\"(tcp|tls)\"} [12]\n");
        assertThat(metrics(2)).contains("dunlin_paths{kind=\"direct\"} 1\n", "dunlin_relay_max_pairs 0\n");
    }
}
