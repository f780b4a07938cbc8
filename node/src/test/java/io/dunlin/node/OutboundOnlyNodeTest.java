package io.dunlin.node;

import static io.dunlin.node.LoopbackNodes.carries;
import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.node.PathStatus.Kind;
import io.dunlin.node.Reachability.State;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests an outbound-only node without privileges, on loopback and with portable sockets. The node fails the dial-back
 * check because it advertises an address at which a socket discards everything.
 */
@Timeout(180)
@Tag("slow")
class OutboundOnlyNodeTest {
    private static final String BLACK_HOLE = "127.0.46.9";
    private static final NodeOptions REACHABLE = NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy());
    private static final NodeOptions UNREACHABLE = REACHABLE.advertise(BLACK_HOLE);
    private static final RotationConfig QUICK =
            RotationConfig.DEFAULT.waiting(Duration.ofSeconds(2), Duration.ofMillis(300), Duration.ofSeconds(1));

    private final LoopbackNodes loopback = new LoopbackNodes();
    private final List<OverlayNode> nodes = new ArrayList<>();
    private DatagramChannel blackHole;

    @BeforeEach
    void openTheBlackHole() throws IOException {
        blackHole = DatagramChannel.open().bind(new InetSocketAddress(BLACK_HOLE, loopback.port()));
    }

    @AfterEach
    void closeEverything() throws IOException {
        try (var _ = blackHole) {
            for (OverlayNode node : nodes.reversed()) {
                node.close();
            }
        }
    }

    @Test
    void allocatesAddressesRotatesKeysAndRestartsAsEitherKind() throws Exception {
        OverlayNode a = start("a", "127.0.46.1", REACHABLE);
        Endpoint onA = attach(a);
        OverlayNode b = start("b", "127.0.46.2", UNREACHABLE);
        Endpoint onB = attach(b);
        awaitPair(a, b, State.OUTBOUND_ONLY);
        exchange(onA, onB);
        await(this::describe, () -> isPinged(a, "b", Kind.PUNCHED) && isPinged(b, "a", Kind.PUNCHED));
        await(this::describe, () -> a.peers().find("b").orElseThrow().path().lastContact() != null);
        assertThat(a.peers().find("b").orElseThrow().path().lastContact())
                .isCloseTo(Instant.now(), within(1, ChronoUnit.MINUTES));

        long epoch = b.keys().orElseThrow().epoch();
        a.rotateKeys();
        await(
                this::describe,
                () -> nodes.stream()
                        .map(node -> node.keys().orElseThrow())
                        .allMatch(keys ->
                                keys.epoch() > epoch && keys.waitingFor().isEmpty()));
        exchange(onA, onB);

        b.networks()
                .getFirst()
                .remote(RemoteSpec.named("static").address("10.46.0.200").vtep(BLACK_HOLE));
        assertThat(b.health().problems()).anySatisfy(problem -> {
            assertThat(problem.subject()).isEqualTo("VTEP " + BLACK_HOLE);
            assertThat(problem.detail()).contains("NAT", "static remotes");
        });

        for (State state : List.of(State.OUTBOUND_ONLY, State.REACHABLE, State.OUTBOUND_ONLY)) {
            OverlayNode restarted = restart(nodes.getLast(), state == State.REACHABLE ? REACHABLE : UNREACHABLE);
            Endpoint endpoint = attach(restarted);
            awaitPair(a, restarted, state);
            exchange(onA, endpoint);
            assertThat(a.paths().find("b").orElseThrow().kind() == Kind.DIRECT).isEqualTo(state == State.REACHABLE);
        }
        await(this::describe, () -> a.health().problems().isEmpty());

        OverlayNode outboundOnly = nodes.getLast();
        a.close();
        await(
                () -> outboundOnly.health().problems().toString(),
                () -> outboundOnly.health().problems().stream()
                        .anyMatch(problem -> problem.detail().contains("has no link to any member")));
        assertThat(outboundOnly.explain("web:80").toString()).contains("could relay for it", "advertise");
    }

    @Test
    void aNodeThatItsSeedRejectsHasAProblemUntilItJoins() throws Exception {
        var otherKey = new byte[32];
        otherKey[0] = 1;
        OverlayNode seed = loopback.start(
                loopback.config("a", "127.0.46.1").gossip(loopback.gossip("a").encrypted(KeyRing.of(otherKey))),
                REACHABLE);
        nodes.add(seed);
        OverlayNode b = start("b", "127.0.46.2", REACHABLE);
        await(this::describe, () -> b.health().problems().toString().contains("has joined none of its seeds"));
        assertThat(seed.health().problems()).isEmpty();

        nodes.remove(seed);
        var port = seed.gossipAddress().orElseThrow().toString();
        seed.close();
        nodes.add(OverlayNode.start(
                loopback.config("a", "127.0.46.1")
                        .gossip(GossipConfig.named("a")
                                .listen(port)
                                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)))),
                REACHABLE));
        await(
                this::describe,
                () -> b.peers().find("a").isPresent() && b.health().problems().isEmpty());
    }

    private OverlayNode start(String name, String address, NodeOptions options) throws IOException {
        NodeConfig config = loopback.config(name, address)
                .keys(new KeysConfig(QUICK, null))
                .gossip(loopback.gossip(name)
                        .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8))));
        OverlayNode node = loopback.start(config, options);
        nodes.add(node);
        return node;
    }

    /** Crashes a node, so that its peer still has the old record when the new one arrives. */
    private OverlayNode restart(OverlayNode node, NodeOptions options) throws IOException {
        node.parts().membership.member().orElseThrow().simulateCrash();
        node.close();
        nodes.remove(node);
        OverlayNode restarted = start(node.name(), "127.0.46.2", options);
        await(this::describe, () -> restarted.peers().find("a").isPresent());
        return restarted;
    }

    /** Attaches an endpoint whose address its node allocates. */
    private static Endpoint attach(OverlayNode node) throws IOException {
        return node.network(NetworkSpec.named("plain")
                        .vni(46)
                        .subnet("10.46.0.0/24")
                        .plaintext())
                .attach(EndpointSpec.named(node.name()).inMemory());
    }

    private void awaitPair(OverlayNode a, OverlayNode b, State state) {
        await(
                this::describe,
                () -> b.paths().reachability().state() == state
                        && a.peers().isOutboundOnly("b") == (state == State.OUTBOUND_ONLY)
                        && isReady(a, "b")
                        && isReady(b, "a"));
    }

    private static boolean isReady(OverlayNode node, String peer) {
        return node.peers().find(peer).filter(found -> found.endpoints() == 1).isPresent()
                && node.keys().orElseThrow().peers() == 1
                && node.waitsFor().isEmpty()
                && isPinged(node, peer, Kind.values());
    }

    private static boolean isPinged(OverlayNode node, String peer, Kind... kinds) {
        try {
            return node.paths()
                    .ping(peer, Duration.ofSeconds(1))
                    .filter(path -> List.of(kinds).contains(path.kind()))
                    .isPresent();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void exchange(Endpoint one, Endpoint other) throws InterruptedException {
        carries(one, other, 1);
        carries(other, one, 2);
    }

    private String describe() {
        return nodes.stream()
                .map(node -> "\n" + node.name() + ": "
                        + node.paths().reachability().state() + node.paths().all() + node.keys()
                        + node.health().problems() + node.stats().drops())
                .collect(Collectors.joining());
    }
}
