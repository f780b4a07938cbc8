package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Simulates a host whose firewall admits gossip over TCP but blocks UDP. */
class BlockedUdpSimulationTest {
    private static final class Talking extends NoLayer {
        final List<String> heard = new ArrayList<>();
        private @Nullable Membership membership;

        @Override
        public void start(Membership membership) {
            this.membership = membership;
        }

        @Override
        public void message(byte[] data) {
            heard.add(new String(data, StandardCharsets.UTF_8));
        }

        Membership membership() {
            return Objects.requireNonNull(membership);
        }

        void say(int number, String text) {
            Member to = Objects.requireNonNull(membership().member(SimulatedCluster.name(number)));
            membership().send(to, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void messagesFallBackToTcpAndTheMemberStaysAlive() {
        var cluster = new SimulatedCluster(
                1, SimulatedCluster.Options.of(Profile.lan()).withLayer(_ -> new Talking()));
        cluster.startFormed(3);
        SimulatedHost walled = cluster.node(2).host;
        cluster.network().setPacketLoss((from, to) -> from == walled || to == walled ? 1 : 0);
        cluster.pass(Duration.ofSeconds(30));

        var other = (Talking) cluster.node(0).layer;
        var inside = (Talking) cluster.node(2).layer;
        other.say(2, "in");
        inside.say(0, "out");
        cluster.pass(Duration.ofSeconds(1));

        assertThat(inside.heard).containsExactly("in");
        assertThat(other.heard).containsExactly("out");
        assertThat(other.membership().members()).hasSize(3);
    }
}
