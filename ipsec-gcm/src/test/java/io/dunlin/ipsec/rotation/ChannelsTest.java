package io.dunlin.ipsec.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        List.of("a", "b").forEach(name -> authority.admit(name, true));
        cluster.versions = authority::of;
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

    /** The managers' news of an upgrade reaches one node long before the other. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void nodesWhoseRostersDisagreeKeepRotatingAndRestarting(String informed) {
        var stale = new TestAuthority();
        for (String name : List.of("a", "b")) {
            authority.admitReleased(name);
            stale.admitReleased(name);
        }
        cluster.versions = name -> (name.equals(informed) ? authority : stale).of(name);
        start();
        assertThat(sent).as("version 0.3.0 knows no other formats").allMatch(message -> message.bytes()[0] < 3);

        List.of("a", "b").forEach(name -> authority.admit(name, true));
        rotate();

        for (String name : List.of("a", "b")) {
            cluster.restart(name);
            cluster.advance(MINUTE);
            rotate();
        }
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
                restored.beginAnew(new BootId(1, second), cluster.nowNanos());
            }
        }

        rotate();
    }
}
