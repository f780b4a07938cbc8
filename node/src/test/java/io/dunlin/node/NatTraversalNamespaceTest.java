package io.dunlin.node;

import static io.dunlin.node.NatLab.ENCRYPTED;
import static io.dunlin.node.NatLab.OPTIONS;
import static io.dunlin.node.NatLab.PLAIN;
import static io.dunlin.node.NatLab.SEED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.NatLab.Connection;
import io.dunlin.node.NatLab.Router;
import io.dunlin.node.PathStatus.Kind;
import io.dunlin.node.packet.routes.RelayLimits;
import io.dunlin.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that cannot be dialed, behind real routers. {@link NatLab} describes the addresses. */
@Timeout(240)
@Tag("slow")
class NatTraversalNamespaceTest {
    private static final String MARKER = "dunlin-in-the-clear ";

    /** Many full-sized segments, so that a wrong MTU stalls the connection, and few enough to fit the socket buffers. */
    private static final byte[] MESSAGE = MARKER.repeat(1500).getBytes(ISO_8859_1);

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private NatLab lab;

    @BeforeEach
    void createTheSeedHost() {
        Hosts.assumePossible("nft", "tcpdump");
        lab = new NatLab();
        lab.publicHost("a", SEED + "/24", "fd39::1/64");
    }

    @AfterEach
    void tearDown() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void everyPairPassesTrafficOnTheBestPathThatItsRoutersAllow(@TempDir Path directory) throws Exception {
        lab.router(1, Router.KEEPS_PORTS);
        lab.router(2, Router.KEEPS_PORTS);
        lab.router(3, Router.SYMMETRIC);
        lab.router(4, Router.TCP_ONLY);
        lab.router(5, Router.HTTPS_ONLY);
        // Like "docker run -p", this router publishes the ports of one host under other numbers.
        lab.nft("r2", """
                add rule ip router arriving iifname u0 udp dport 14789 dnat to 172.16.2.3:4789
                add rule ip router arriving iifname u0 meta l4proto { tcp, udp } th dport 17946 dnat to 172.16.2.3:7946
                """);
        lab.start("a", SEED, SEED, OPTIONS.links(OPTIONS.links().tlsListen(SEED)));
        lab.start("cone", lab.behind("cone", 1, 2));
        lab.start("neighbor", lab.behind("neighbor", 1, 3));
        lab.start("far", lab.behind("far", 2, 2));
        lab.start("mapped", lab.behind("mapped", 2, 3));
        lab.start("symmetric", lab.behind("symmetric", 3, 2));
        lab.start("tcp", lab.behind("tcp", 4, 2));
        lab.start("https", lab.behind("https", 5, 2), SEED + ":443", OPTIONS);
        lab.awaitCluster();
        Path file = directory.resolve("relay.pcap");
        Process tcpdump = lab.hosts().capture("a", file);

        List<String> names = List.of("a", "cone", "neighbor", "far", "mapped", "symmetric", "tcp", "https");
        for (int i = 0; i < names.size(); i++) {
            for (String other : names.subList(i + 1, names.size())) {
                exchange(lab.connect(names.get(i), other, PLAIN));
                exchange(lab.connect(other, names.get(i), ENCRYPTED));
            }
        }
        awaitPath("cone", "far", Kind.PUNCHED, "192.168.39.102");
        awaitPath("cone", "neighbor", Kind.PUNCHED, "172.16.1.3");
        awaitPath("a", "mapped", Kind.PUNCHED, "192.168.39.102");
        awaitPath("symmetric", "a", Kind.PUNCHED, SEED);
        awaitPath("symmetric", "cone", Kind.RELAYED, SEED);
        awaitPath("tcp", "a", Kind.LINK, SEED);
        awaitPath("tcp", "https", Kind.RELAYED, SEED);
        assertThat(lab.path("symmetric", "cone").relay()).isEqualTo("a");
        assertThat(lab.node("a").paths().relayedPairs()).isPositive();
        assertThat(lab.node("tcp").paths().ping("symmetric", PATIENCE))
                .hasValueSatisfying(path -> assertThat(path.roundTrip()).isPositive());

        tcpdump.destroy();
        tcpdump.waitFor();
        String captured = Files.readString(file, ISO_8859_1);
        assertThat(captured.length()).isGreaterThan(10 * MESSAGE.length);
        assertThat(captured.contains(MARKER)).as("plaintext at the relay").isFalse();

        Reachability cone = lab.node("cone").paths().check(PATIENCE).orElseThrow();
        assertThat(cone.state()).isEqualTo(Reachability.State.OUTBOUND_ONLY);
        assertThat(cone.homes()).containsExactly("a");
        assertThat(cone.ports()).hasSize(3).noneMatch(Reachability.Port::isOpen);
        assertThat(host(cone.observedAddress())).isEqualTo("192.168.39.101");
        assertThat(lab.node("https").paths().reachability().links())
                .extracting(Reachability.Link::transport)
                .containsOnly("tls");
        assertThat(lab.node("a").peers().isOutboundOnly("cone")).isTrue();
        assertThat(lab.node("cone").peers().isOutboundOnly("a")).isFalse();
        Await.await(
                lab::describe,
                () -> names.stream()
                        .allMatch(name -> lab.node(name).health().problems().isEmpty()));
    }

    @Test
    void aConnectionSurvivesADeadRelayAChangedMappingAndANewAddress() throws IOException {
        lab.publicHost("b", "192.168.39.2/24");
        lab.router(1, Router.KEEPS_PORTS);
        lab.router(2, Router.SYMMETRIC);
        lab.start("a", SEED);
        lab.start("b", "192.168.39.2");
        lab.start("laptop", lab.behind("laptop", 1, 2));
        lab.start("runner", lab.behind("runner", 2, 2));
        lab.awaitCluster();
        Await.await(
                lab::describe,
                () -> homes("laptop").size() == 2 && homes("runner").size() == 2);
        Connection relayed = lab.connect("laptop", "runner", PLAIN);
        awaitPath(relayed, "laptop", "runner", path -> path.kind() == Kind.RELAYED && path.roundTrip() != null);

        String dead = Objects.requireNonNull(lab.path("laptop", "runner").relay());
        String survivor = dead.equals("a") ? "b" : "a";
        lab.lab().ip(dead, "link", "set", "u0", "down");
        exchange(relayed);
        assertThat(lab.path("laptop", "runner").relay()).isEqualTo(survivor);

        Connection punched = lab.connect(survivor, "laptop", ENCRYPTED);
        awaitPath(punched, survivor, "laptop", path -> isPunched(path, "192.168.39.101"));
        // The kernel forgets the masqueraded connections of an address that is removed.
        lab.lab().ip("r1", "address", "del", "192.168.39.101/24", "dev", "u0");
        lab.lab().ip("r1", "address", "add", "192.168.39.111/24", "dev", "u0");
        exchange(relayed);
        awaitPath(punched, survivor, "laptop", path -> isPunched(path, "192.168.39.111"));

        lab.lab()
                .ip(
                        "r1",
                        "link",
                        "set",
                        "to-laptop",
                        "netns",
                        lab.lab().path("r2").toString());
        lab.lab().ip("r2", "link", "set", "to-laptop", "master", "lan", "up");
        lab.setAddress("laptop", 2, 9);
        exchange(relayed);
        awaitPath(punched, survivor, "laptop", path -> isPunched(path, "192.168.39.102"));
        awaitPath(relayed, "runner", "laptop", path -> isPunched(path, "172.16.2.9"));
        assertThat(lab.node("laptop").paths().localAddress()).hasToString("172.16.2.9");
    }

    @Test
    void aPeerOnAPunchedPathFailsOnlyOnceThatPathDoes() throws IOException {
        lab.router(1, Router.KEEPS_PORTS);
        lab.router(2, Router.KEEPS_PORTS);
        lab.router(3, Router.SYMMETRIC);
        lab.start("a", SEED);
        lab.start("laptop", lab.behind("laptop", 1, 2));
        lab.start("far", lab.behind("far", 2, 2));
        lab.start("relayed", lab.behind("relayed", 3, 2));
        lab.awaitCluster();
        awaitPath("laptop", "far", Kind.PUNCHED, "192.168.39.102");

        lab.lab().ip("a", "link", "set", "u0", "down");
        Await.await(
                lab::describe,
                () -> state("a") == PeerStatus.State.FAILED
                        && state("relayed") == PeerStatus.State.FAILED
                        && state("far") != PeerStatus.State.ALIVE);
        assertThat(state("far")).isEqualTo(PeerStatus.State.SUSPECT);
        exchange(lab.connect("laptop", "far", ENCRYPTED));

        lab.lab().ip("r2", "link", "set", "u0", "down");
        Await.await(lab::describe, () -> state("far") == PeerStatus.State.FAILED);
    }

    private PeerStatus.State state(String peer) {
        return lab.node("laptop").peers().all().stream()
                .filter(each -> each.name().equals(peer))
                .findFirst()
                .orElseThrow()
                .state();
    }

    @Test
    void ordinaryNodesThatCannotReachEachOtherUseAThirdUntilTheyCan() throws Exception {
        lab.publicHost("b", "192.168.39.2/24");
        lab.publicHost("c", "192.168.39.3/24");
        lab.lab().host("six", "fd39::6/64");
        lab.nft("b", "table ip wall { chain in { type filter hook input priority 0; ip saddr 192.168.39.3 drop; }; }");
        RelayProcess.start(lab, "a");
        lab.start("b", "192.168.39.2");
        lab.start("c", "192.168.39.3");
        lab.start("six", "fd39::6", "[fd39::1]", OPTIONS);
        lab.awaitCluster();
        Connection walled = lab.connect("b", "c", PLAIN);
        awaitPath(walled, "b", "c", path -> path.kind() == Kind.RELAYED && "a".equals(path.relay()));
        exchange(lab.connect("c", "b", ENCRYPTED));
        assertThat(lab.path("b", "a").kind()).isEqualTo(Kind.DIRECT);
        assertThat(lab.node("b").paths().ping("a", PATIENCE)).isPresent();
        assertThat(lab.node("b").paths().reachability().state()).isEqualTo(Reachability.State.REACHABLE);

        awaitPath("six", "b", Kind.RELAYED, "fd39:0:0:0:0:0:0:1");
        exchange(lab.connect("c", "six", ENCRYPTED));
        assertThat(lab.path("b", "six").relay()).isEqualTo("a");

        Await.await(lab::describe, () -> problemsOf("b").contains("node c: the direct path"));
        assertThat(problemsOf("b")).doesNotContain("node six");

        lab.nft("b", "flush ruleset");
        awaitPath(walled, "b", "c", path -> path.kind() == Kind.DIRECT);
        awaitPath(walled, "c", "b", path -> path.kind() == Kind.DIRECT);
    }

    private String problemsOf(String node) {
        return lab.node(node).health().problems().stream()
                .map(problem -> problem.subject() + ": " + problem.detail())
                .toList()
                .toString();
    }

    @Test
    void withoutRelaysABlockedPairUsesALinkAndTwoOutboundOnlyNodesReportThatTheyHaveNoPath() throws IOException {
        NodeOptions options = OPTIONS.relay(RelayOptions.OFF);
        lab.publicHost("b", "192.168.39.2/24");
        lab.router(1, Router.TCP_ONLY);
        lab.router(2, Router.TCP_ONLY);
        lab.start("a", SEED, SEED, options);
        OverlayNode b = lab.start("b", "192.168.39.2", SEED, options);
        Await.await(lab::describe, () -> b.paths().reachability().state() == Reachability.State.REACHABLE);
        lab.nft("b", "table ip wall { chain in { type filter hook input priority 0; udp dport 4789 drop; }; }");
        OverlayNode one = lab.start("one", lab.behind("one", 1, 2), SEED, options);
        lab.start("two", lab.behind("two", 2, 2), SEED, options);
        lab.awaitCluster();

        awaitPath("one", "a", Kind.LINK, SEED);
        assertThat(lab.path("one", "two").kind()).isEqualTo(Kind.NONE);
        Await.await(
                lab::describe,
                () -> one.health().problems().stream()
                        .anyMatch(problem -> problem.subject().equals("node two")
                                && problem.detail().contains("NAT")));

        Await.await(lab::describe, () -> lab.path("a", "b").kind() == Kind.LINK);
        exchange(lab.connect("a", "b", PLAIN));
        Await.await(
                lab::describe, () -> problemsOf("a").contains("node b: the direct path to UDP port 4789 is blocked"));
        lab.nft("b", "flush ruleset");
        Await.await(lab::describe, () -> b.health().problems().isEmpty());
    }

    @Test
    void joiningWithoutUdpIsAProblemOnlyForANodeThatIsNotBehindNat() throws IOException {
        lab.router(1, Router.TCP_ONLY);
        lab.publicHost("b", "192.168.39.2/24");
        lab.nft("b", "table ip wall { chain in { type filter hook input priority 0; udp dport 4789 drop; }; }");
        lab.start("a", SEED);
        OverlayNode laptop = lab.start("laptop", lab.behind("laptop", 1, 2));
        Await.await(lab::describe, () -> laptop.paths().reachability().nat() == Reachability.Nat.NO_UDP);
        lab.start("b", "192.168.39.2");

        String problem = ": it is not behind NAT, but UDP port 4789 is blocked";
        Await.await(lab::describe, () -> problemsOf("a").contains("node b" + problem));
        assertThat(problemsOf("b")).contains("this node" + problem);
        assertThat(problemsOf("a")).doesNotContain("node laptop");

        lab.nft("b", "flush ruleset");
        Await.await(lab::describe, () -> lab.node("a").health().problems().isEmpty());
    }

    @Test
    void aRelayedPathThatCarriesNothingIsReported() throws IOException {
        lab.router(1, Router.SYMMETRIC);
        lab.router(2, Router.SYMMETRIC);
        OverlayNode relay = lab.start("a", SEED);
        OverlayNode one = lab.start("one", lab.behind("one", 1, 2));
        lab.start("two", lab.behind("two", 2, 2));
        lab.awaitCluster();
        Connection connection = lab.connect("one", "two", PLAIN);
        exchange(connection);

        // The relay drops everything, but still announces that it relays.
        relay.parts().dataPaths.paths().setRelayLimits(RelayLimits.OFF);
        connection.client().getOutputStream().write(1);
        Await.await(
                lab::describe,
                () -> one.health().problems().stream()
                        .anyMatch(problem -> problem.subject().equals("node two")));
        assertThat(lab.path("one", "two").kind()).isEqualTo(Kind.RELAYED);
    }

    @Test
    void aNodeWithoutAGossipKeyReportsThatItIsBehindNat() throws IOException {
        lab.router(1, Router.KEEPS_PORTS);
        String address = lab.behind("b", 1, 2);
        lab.hosts().start("a", NodeConfig.named("a").dataPath(SEED).gossip(GossipConfig.named("a")), OPTIONS);
        OverlayNode b = lab.hosts()
                .start(
                        "b",
                        NodeConfig.named("b")
                                .dataPath(address)
                                .gossip(GossipConfig.named("b").join(SEED)),
                        OPTIONS);
        Await.await(
                () -> b.paths().reachability().toString(),
                () -> b.paths().reachability().state() == Reachability.State.UNREACHABLE);
        assertThat(b.health().problems())
                .anySatisfy(problem -> assertThat(problem.detail()).contains("NAT", "192.168.39.101", "key"));
    }

    private List<String> homes(String node) {
        return lab.node(node).paths().reachability().homes();
    }

    private static String host(@Nullable InetSocketAddress address) {
        return address == null ? "" : address.getAddress().getHostAddress();
    }

    private static boolean isPunched(PathStatus path, String host) {
        return path.kind() == Kind.PUNCHED && host(path.address()).equals(host);
    }

    private void awaitPath(String from, String to, Kind kind, String firstHop) throws IOException {
        awaitPath(
                lab.connect(from, to, PLAIN),
                from,
                to,
                path -> path.kind() == kind && host(path.address()).equals(firstHop));
    }

    /** Keeps the connection busy until the path is the expected one, and then checks that it works there. */
    private void awaitPath(Connection connection, String from, String to, Predicate<PathStatus> isExpected) {
        Await.await(() -> from + " to " + to + ": " + lab.path(from, to) + lab.describe(), () -> {
            exchange(connection);
            return isExpected.test(lab.path(from, to));
        });
        exchange(connection);
    }

    private void exchange(Connection connection) {
        try {
            transfer(connection.client(), connection.server());
            transfer(connection.server(), connection.client());
        } catch (IOException e) {
            throw new UncheckedIOException(connection + lab.describe(), e);
        }
    }

    private static void transfer(Socket from, Socket to) throws IOException {
        from.getOutputStream().write(MESSAGE);
        assertThat(Arrays.equals(to.getInputStream().readNBytes(MESSAGE.length), MESSAGE))
                .isTrue();
    }
}
