package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChannelsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final TestCluster cluster = new TestCluster();
    private final TestAuthority authority = new TestAuthority();
    private final List<TestCluster.Message> sent = new ArrayList<>();

    @AfterEach
    void close() {
        List.copyOf(cluster.nodes.keySet()).forEach(cluster::stop);
    }

    private void start() {
        cluster.tap = sent::add;
        cluster.start("a");
        cluster.start("b");
        cluster.advance(MINUTE);
    }

    private void startSwarm() {
        List.of("a", "b").forEach(name -> authority.admit(name));
        cluster.authenticators = authority::of;
        start();
    }

    private void rotate() {
        long epoch = cluster.node("a").epoch();
        cluster.node("b").rotation.rotate();
        for (int second = 0; second < 40; second++) {
            cluster.advance(Duration.ofSeconds(1));
            assertThat(cluster.packet("a", "b")).isPresent();
            assertThat(cluster.packet("b", "a")).isPresent();
        }
        assertThat(cluster.nodes.values()).allMatch(node -> node.epoch() == epoch + 1);
    }

    @Test
    void aRotationSignsNoStatus() {
        startSwarm();
        sent.clear();

        rotate();

        assertThat(sent).isNotEmpty().allMatch(message -> message.bytes()[0] == 3 && message.bytes()[1] == 2);
    }

    @Test
    void aTagDoesNotReplaceTheSignatureOfAnExchange() {
        startSwarm();
        long epoch = cluster.node("a").epoch();

        authority.spoilsProofs = true;
        cluster.node("a").rotation.rotate();
        cluster.advance(Duration.ofSeconds(2));

        assertThat(cluster.node("b").rotation.unauthenticated()).containsExactly("a");
        assertThat(cluster.node("b").epoch()).isEqualTo(epoch);
    }

    @Test
    void noTruncatedMessageIsAnswered() {
        startSwarm();
        List<TestCluster.Message> genuine = List.copyOf(sent);
        sent.clear();

        for (TestCluster.Message message : genuine) {
            for (int length = 0; length < message.bytes().length; length++) {
                cluster.inject(message.from(), message.to(), Arrays.copyOf(message.bytes(), length));
            }
        }
        cluster.deliver();

        assertThat(sent).isEmpty();
        rotate();
    }

    @Test
    void aNodeRestoredFromBeforeItsPeerRestartedGetsTheNewMessageKey() {
        startSwarm();
        int moment = cluster.node("a").moment();
        cluster.restart("b");
        cluster.advance(MINUTE);

        Rotation restored = cluster.restoreSnapshot("a", moment).rotation;
        for (int second = 0; second < 60; second++) {
            cluster.advance(Duration.ofSeconds(1));
            if (restored.isSetBack()) {
                restored.restart(new BootId(1, second), cluster.nowNanos());
            }
        }

        rotate();
    }
}
