package io.dunlin.links.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.links.protocol.Keepalive.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeepaliveTest {
    private static final long START = Long.MAX_VALUE - 1000; // The clock overflows during each test.

    private final Keepalive keepalive = new Keepalive(START);
    private long now = START;

    /** Ticks for some seconds, or until the link is dead, and returns each action with its time in milliseconds. */
    private List<String> run(int seconds, int bytesPerTick, boolean hasPackets) {
        var actions = new ArrayList<String>();
        Action action = Action.NONE;
        for (int i = 0; i < 4 * seconds && action != Action.CLOSE; i++) {
            now += Keepalive.TICK_NANOS;
            action = keepalive.tick(now, bytesPerTick, hasPackets);
            if (action != Action.NONE) {
                actions.add(action + " " + TimeUnit.NANOSECONDS.toMillis(now - START));
            }
        }
        return actions;
    }

    @Test
    void aSilentLinkIsDeadAfterThreeSecondsWithPackets() {
        assertThat(run(60, 0, true)).containsExactly("PING 500", "CLOSE 3000");
    }

    @Test
    void aSilentLinkIsDeadAfterFifteenSecondsWithoutPackets() {
        assertThat(run(60, 0, false)).containsExactly("PING 10000", "CLOSE 15000");
    }

    @Test
    void anyAnswerKeepsTheLinkAndKeepalivesAloneProvokeNothing() {
        assertThat(run(11, 0, false)).containsExactly("PING 10000");
        assertThat(run(1, 20, false)).isEmpty();
        assertThat(run(11, 0, false)).containsExactly("PING 22000");
    }

    @Test
    void aReceiverAnswersWithoutBeingAsked() {
        assertThat(run(2, 1400, true)).containsExactly("PONG 1000", "PONG 2000");
    }

    @Test
    void aPauseOfTheLocalProcessDoesNotCountAgainstThePeer() {
        now += TimeUnit.MINUTES.toNanos(1);
        assertThat(run(1, 0, true)).containsExactly("PING 60250");
    }
}
