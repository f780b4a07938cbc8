package io.dunlin.gossip;

import static io.dunlin.gossip.transport.TestAddresses.literal;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.links.LinkSettings;
import io.dunlin.links.routing.Reachability;
import io.dunlin.links.routing.RoutedGossip;
import io.dunlin.links.routing.Routing;
import io.dunlin.links.routing.RoutingOptions;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests routing with real sockets and links. */
@Timeout(120)
class RoutingLoopbackTest {
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final Map<String, Routing> routings = new HashMap<>();

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    private static GossipConfig shared(GossipConfig config) {
        return config.profile(Profile.lan())
                .label("blue")
                .encrypted(KeyRing.of("k".repeat(16).getBytes(UTF_8)));
    }

    private JavaMember routed(String name, UnaryOperator<GossipConfig> change) throws IOException {
        var host = new Routing.Host() {
            @Override
            public void started(Routing routing) {
                routings.put(name, routing);
            }
        };
        var options = new RoutingOptions(
                host, LinkSettings.NONE, List::of, false, false, new ClusterScope("", ClusterScope.Trust.SOLE_SEED));
        var member = JavaMember.start(
                name,
                config -> change.apply(shared(config)),
                (config, listener) -> RoutedGossip.start(config, listener, options));
        started.push(member);
        return member;
    }

    private Routing routing(JavaMember member) {
        return Objects.requireNonNull(routings.get(member.name()));
    }

    @Tag("slow")
    @Test
    @SuppressWarnings("try") // Closing an agent waits for its process.
    void aMemberWithRoutingJoinsAGoSeedAndIsOneItself() throws Exception {
        String key = Base64.getEncoder().encodeToString("k".repeat(16).getBytes(UTF_8));
        try (var seed = GoMember.start("seed", "-keys", key)) {
            JavaMember ours = routed("ours", config -> config.label(""));
            assertThat(ours.gossip()
                            .join(List.of(HostPort.parse(seed.address(), 0)))
                            .get()
                            .errors())
                    .isEmpty();
            try (var joiner = GoMember.start("joiner", "-keys", key, "-join", ours.address())) {
                seed.awaitJoin("ours");
                joiner.awaitJoin("seed");
                ours.await("joined joiner");
                ours.gossip().send("joiner", Bytes.utf8("hello"));
                joiner.awaitMessage("hello");
                assertThat(routing(ours).supports("seed")).isFalse();
            }
        }
    }

    @Tag("slow")
    @Test
    void aMemberThatAdvertisesTheWrongPortWorksThroughItsHomeNodes() throws Exception {
        var wrongPort = new ServerSocket(0, 50, literal("127.0.0.1"));
        started.push(wrongPort);
        JavaMember seed = routed("seed", config -> config);
        JavaMember other = routed("other", config -> config.join(seed.address()));
        seed.await("joined other");

        JavaMember hidden = routed(
                "hidden",
                config -> config.advertise("127.0.0.1:" + wrongPort.getLocalPort())
                        .meta(Bytes.utf8("mine"))
                        .join(seed.address()));
        hidden.await("joined other");
        other.await("joined hidden");

        assertThat(routing(other).reachability().state()).isEqualTo(Reachability.State.REACHABLE);
        assertThat(routing(hidden).reachability().state()).isEqualTo(Reachability.State.OUTBOUND_ONLY);
        assertThat(other.gossip().member("hidden").orElseThrow().meta().text()).isEqualTo("mine");
        String large = "x".repeat(300_000);
        assertThat(other.gossip().sendReliably("hidden", Bytes.utf8(large)).get())
                .isEqualTo(Gossip.Delivery.DELIVERED);
        hidden.await("message " + large);
        hidden.gossip().send("other", Bytes.utf8("hello"));
        other.await("message hello");
        assertThat(routing(hidden).recheck().get().orElseThrow().gossipUdp()).isEqualTo(Reachability.Port.BLOCKED);
        assertThat(routing(hidden).homesOf("hidden")).containsExactly("seed", "other");
    }

    @Test
    void aMemberThatIsItsOwnSeedStaysOrdinaryAndCanBeJoined() throws Exception {
        JavaMember first = routed("first", config -> config);

        Gossip.Joined joined = first.gossip()
                .join(List.of(new HostPort(
                        "127.0.0.1", first.gossip().local().address().getPort())))
                .get();
        routed("second", config -> config.join(first.address())).await("joined first");
        first.await("joined second");

        assertThat(joined).isEqualTo(new Gossip.Joined(1, List.of()));
        assertThat(routing(first).recheck().get().orElseThrow().state()).isEqualTo(Reachability.State.REACHABLE);
    }

    @Test
    void closingDuringADialLeavesNoThreadOrSocket() throws Exception {
        InetAddress loopback = literal("127.0.0.1");
        var silentSeed = new ServerSocket(0, 50, loopback);
        started.push(silentSeed);
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        JavaMember member = routed("closing", config -> config.join("127.0.0.1:" + silentSeed.getLocalPort()));
        try (Socket dial = silentSeed.accept()) {
            List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            !before.contains(thread) && thread.getName().startsWith("dunlin-"))
                    .toList();
            assertThat(threads).extracting(Thread::getName).contains("dunlin-links-closing", "dunlin-link-dial");

            member.close();

            for (Thread thread : threads) {
                // The dial would end by itself after eight seconds.
                assertThat(thread.join(Duration.ofSeconds(5)))
                        .as(thread.getName())
                        .isTrue();
            }
            var _ = dial.getInputStream().readAllBytes();
        }
        assertThat(routing(member).recheck().get()).isEmpty();
    }

    @Test
    void aSeedThatIsDownIsReportedAsItIsWithoutRouting() throws Exception {
        JavaMember member = routed("member", config -> config);
        JavaMember standalone = JavaMember.start("standalone", RoutingLoopbackTest::shared);
        started.push(standalone);
        try (var notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(literal("127.0.0.1"), 0));
            List<HostPort> seeds = List.of(new HostPort("127.0.0.1", notListening.getLocalPort()));

            for (JavaMember each : List.of(member, standalone)) {
                // JDK 25.0.5 appends "(connect failed)" on some of its paths.
                assertThat(each.gossip().join(seeds).get().errors())
                        .singleElement()
                        .asString()
                        .startsWith(seeds.getFirst() + ": cannot connect: Connection refused");
            }
        }
    }

    @Test
    void aStartThatFailsLeavesNoThread() throws Exception {
        JavaMember holder = routed("holder", config -> config);

        assertThatThrownBy(() -> routed("latecomer", config -> config.listen(holder.address())))
                .isInstanceOf(BindException.class);

        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().endsWith("-latecomer"));
    }

    @Test
    void aSeedWithoutRoutingIsJoinedAndNamed() throws Exception {
        JavaMember seed = JavaMember.start("seed", RoutingLoopbackTest::shared);
        started.push(seed);

        JavaMember member = routed("member", config -> config.join(seed.address()));

        member.await("joined seed");
        seed.await("joined member");
        assertThat(routing(member).recheck().get()).isEmpty();
        assertThat(routing(member).reachability().membersWithoutSupport()).isEqualTo(List.of("seed"));
    }
}
