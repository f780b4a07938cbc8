package io.dunlin.overlay.join;

import io.dunlin.node.NodePeers;
import io.dunlin.node.OverlayNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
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

    /** The time that the remaining peers get after the latest confirmation. An unresponsive peer costs a start this much. */
    static final Duration STRAGGLER_TIMEOUT = Duration.ofSeconds(1);

    /** The time to wait for the first confirmation. Gossip suspects a peer that was killed within about this time. */
    static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    /** One comparison with the peers, as {@link NodePeers#synchronize} makes it. */
    public interface Round {
        Map<String, Boolean> run() throws InterruptedException;
    }

    /** One comparison with some of the peers that have not confirmed. The result is empty if none is left. */
    interface PartialRound {
        Map<String, Boolean> run(Set<String> confirmed) throws InterruptedException;
    }

    /** Sleeps for a given time. Tests replace it with virtual time. */
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    /** The peers that have confirmed, and whether those are all that were asked. */
    public record Result(Set<String> confirmed, boolean isComplete) {}

    public static PeerConfirmation of(OverlayNode node) {
        return new PeerConfirmation(node.peers()::synchronize, System::nanoTime, Thread::sleep);
    }

    /**
     * Waits until all live peers have confirmed, or the confirmations have stopped coming.
     *
     * @param firstPeerTimeout how long to wait while the node has no peer; zero if it may be the only node
     */
    public Result await(Duration firstPeerTimeout) throws InterruptedException {
        var confirmed = new HashSet<String>();
        long begin = nanoClock.getAsLong();
        long lastProgress = begin;
        while (true) {
            Map<String, Boolean> answers = round.run();
            boolean hasNew = add(answers, confirmed);
            long now = nanoClock.getAsLong();
            Duration patience = confirmed.isEmpty() ? PEER_TIMEOUT : STRAGGLER_TIMEOUT;
            boolean awaitsFirstPeer = answers.isEmpty() && now - begin < firstPeerTimeout.toNanos();
            boolean isComplete = !awaitsFirstPeer && confirmed.containsAll(answers.keySet());
            if (awaitsFirstPeer || hasNew) {
                lastProgress = now;
            }
            if (isComplete || now - lastProgress >= patience.toNanos()) {
                return new Result(Set.copyOf(confirmed), isComplete);
            }
            sleeper.sleep(POLL_INTERVAL);
        }
    }

    /** Asks the peers that {@link #await} has left out, until all have confirmed or the deadline has passed. */
    void awaitRest(PartialRound rest, Set<String> alreadyConfirmed, long deadlineNanos) throws InterruptedException {
        var confirmed = new HashSet<>(alreadyConfirmed);
        while (nanoClock.getAsLong() - deadlineNanos < 0) {
            Map<String, Boolean> answers = rest.run(confirmed);
            if (answers.isEmpty()) {
                return;
            }
            if (!add(answers, confirmed)) {
                sleeper.sleep(POLL_INTERVAL);
            }
        }
    }

    /** Adds the peers that agree, and returns whether any of them is new. */
    private static boolean add(Map<String, Boolean> answers, Set<String> confirmed) {
        return confirmed.addAll(answers.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList());
    }
}
