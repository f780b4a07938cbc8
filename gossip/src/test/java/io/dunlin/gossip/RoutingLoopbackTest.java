package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.routing.Reachability;
import io.dunlin.gossip.routing.Routing;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests routing with real sockets and links. */
@Timeout(120)
class RoutingLoopbackTest {
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    private static GossipConfig shared(GossipConfig config) {
        return config.profile(Profile.lan()).label("blue").encrypted(KeyRing.of(new byte[16]));
    }

    private JavaMember routed(String name, UnaryOperator<GossipConfig> change) throws IOException {
        var member = JavaMember.startRouted(name, config -> change.apply(shared(config)));
        started.push(member);
        return member;
    }

    private static Routing routing(JavaMember member) {
        return member.gossip().routing().orElseThrow();
    }

    @Test
    void aMemberThatAdvertisesTheWrongPortWorksThroughItsHomeNodes() throws Exception {
        var wrongPort = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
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
        assertThat(routing(hidden).recheck().get().gossipUdp()).isEqualTo(Reachability.Port.BLOCKED);
        assertThat(routing(hidden).homesOf("hidden")).containsExactly("seed", "other");
    }

    @Test
    void aSeedWithoutRoutingIsJoinedAndNamed() throws Exception {
        JavaMember seed = JavaMember.start("seed", RoutingLoopbackTest::shared);
        started.push(seed);

        JavaMember member = routed("member", config -> config.join(seed.address()));

        member.await("joined seed");
        seed.await("joined member");
        assertThat(routing(member).recheck().get().membersWithoutSupport()).isEqualTo(List.of("seed"));
    }
}
