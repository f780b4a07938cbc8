package io.dunlin.overlay.join;

import io.dunlin.node.NodePeers;
import io.dunlin.node.OverlayNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Waits until the peers of a node that has just joined confirm that both sides know the same endpoints and services. A
 * program that connects at once needs this, because a node learns of its peers before it learns their names.
 *
 * @param nanoClock a monotonic clock in nanoseconds
 */
public record PeerConfirmation(Round round, LongSupplier nanoClock, Sleeper sleeper) {
    /** The time that the dial-back check and the join may take. They take longest behind a firewall. */
    public static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    /** The time to wait for the last peer. Gossip suspects a peer that was killed within about this time. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    /** One comparison with the peers, as {@link NodePeers#synchronize} makes it. */
    public interface Round {
        Map<String, Boolean> run() throws InterruptedException;
    }

    /** Sleeps for a given time. Tests replace it with virtual time. */
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    public static PeerConfirmation of(OverlayNode node) {
        return new PeerConfirmation(node.peers()::synchronize, System::nanoTime, Thread::sleep);
    }

    /**
     * Returns whether all live peers have confirmed in time. One unresponsive peer delays the result by a few seconds.
     *
     * @param firstPeerTimeout how long to wait while the node has no peer; zero if it may be the only node
     */
    public boolean await(Duration firstPeerTimeout) throws InterruptedException {
        var confirmed = new HashSet<String>();
        long begin = nanoClock.getAsLong();
        long lastAlone = begin;
        while (true) {
            Map<String, Boolean> answers = round.run();
            answers.forEach((peer, agrees) -> {
                if (agrees) {
                    confirmed.add(peer);
                }
            });
            long now = nanoClock.getAsLong();
            if (answers.isEmpty() && now - begin < firstPeerTimeout.toNanos()) {
                lastAlone = now;
            } else if (confirmed.containsAll(answers.keySet())) {
                return true;
            } else if (now - lastAlone >= PEER_TIMEOUT.toNanos()) {
                return false;
            }
            sleeper.sleep(POLL_INTERVAL);
        }
    }
}
