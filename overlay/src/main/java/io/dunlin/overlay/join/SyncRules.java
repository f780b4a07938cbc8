package io.dunlin.overlay.join;

import java.time.Duration;
import java.util.Set;

/** Decides when the waits of {@link PeerSync} end. It has no state, threads or clock. */
final class SyncRules {
    /** The time to wait for what a known peer owes, in which gossip declares a killed peer dead. */
    private static final Duration SLOW_PEER_TIMEOUT = Duration.ofSeconds(15);

    /** The time after which a guest, whose start has no time limit, continues without what it is waiting for. */
    static final Duration GUEST_TIMEOUT = Duration.ofSeconds(20);

    private SyncRules() {}

    enum Verdict {
        WAIT,
        DONE,
        /** Continue the start. What is missing arrives in the background. */
        CONTINUE_WITHOUT
    }

    /**
     * What a node has learned of a cluster in which a seed has responded.
     *
     * @param isConfirmed whether a peer has confirmed that both have the same state
     * @param isSeed whether the node could have founded the cluster
     */
    record State(boolean isConfirmed, boolean hasPeers, boolean hasNetworks, boolean isSeed, boolean isGuest) {
        Verdict after(Duration waited) {
            // The state of a busy cluster may never be equal on two nodes at the same moment. But a node that continues
            // without the networks may define a conflicting one.
            if (isConfirmed || (hasPeers && hasNetworks && waited.compareTo(PeerConfirmation.PEER_TIMEOUT) >= 0)) {
                return Verdict.DONE;
            }
            boolean isOver = ((hasPeers || isSeed) && waited.compareTo(SLOW_PEER_TIMEOUT) >= 0)
                    || (isGuest && waited.compareTo(GUEST_TIMEOUT) >= 0);
            return isOver ? Verdict.CONTINUE_WITHOUT : Verdict.WAIT;
        }
    }

    /**
     * How far key agreement has come. Missing keys never fail a start: nothing is sent to such a peer, and a connection
     * repeats its SYN until they are there.
     *
     * @param confirmed the peers that have confirmed the node's state. The others are not waited for a second time
     * @param deferred the peers that are not waited for, once any peer has shown that key agreement works
     */
    record Keys(boolean hasEpoch, Set<String> alive, Set<String> agreed, Set<String> confirmed, Set<String> deferred) {
        Verdict after(Duration waited, boolean isStartOverdue) {
            boolean isEarly = waited.compareTo(PeerConfirmation.STRAGGLER_TIMEOUT) < 0;
            boolean hasAll = alive.stream()
                    .filter(peer ->
                            agreed.isEmpty() || ((isEarly || confirmed.contains(peer)) && !deferred.contains(peer)))
                    .allMatch(agreed::contains);
            if (hasEpoch && hasAll) {
                return Verdict.DONE;
            }
            Duration patience = isStartOverdue ? PeerConfirmation.PEER_TIMEOUT : SLOW_PEER_TIMEOUT;
            return waited.compareTo(patience) >= 0 ? Verdict.CONTINUE_WITHOUT : Verdict.WAIT;
        }
    }
}
