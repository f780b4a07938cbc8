package io.dunlin.node.state.addresses;

import io.dunlin.common.pacing.Backoff;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The parts that all state machines of one node share. They are confined to one thread, which may block on the disk. */
record Context(
        String self,
        AddressCluster cluster,
        AddressTimes times,
        RunningClock clock,
        RandomGenerator random,
        StoredState store,
        Roster roster,
        Messenger messenger,
        AtomicLong takeovers) {
    private static final long FIRST_BACKOFF = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long MAX_BACKOFF = TimeUnit.SECONDS.toNanos(1);

    /** Returns the running time, and brings the hosts' silences up to date. */
    long now() {
        return roster.update();
    }

    /** Returns the random delay before a proposal that has been defeated this often is tried again. */
    long backoff(int defeats) {
        return 1 + random.nextLong(Backoff.delay(FIRST_BACKOFF, MAX_BACKOFF, defeats));
    }

    /** Returns whether the node has just started, and is about to hear what has changed in its absence. */
    boolean expectsRows() {
        return now() < times.gossipDelay()
                && !cluster.hasRowsOfOthers()
                && (cluster.isJoining() || cluster.others() > 0);
    }

    /** Says which seeds keep this host from joining a cluster, if any are silent. Thread-safe. */
    Optional<String> describeSeeds() {
        List<String> seeds = cluster.silentSeeds();
        return seeds.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "node " + self
                                + " cannot allocate until it has joined its cluster, and these seeds do not answer: "
                                + String.join(", ", seeds)
                                + ". Check their addresses, and start them. Only the first host of a list may found a new cluster alone");
    }

    /** Says what a call that has timed out was waiting for. */
    String describeWait() {
        Optional<String> seeds =
                messenger.isHost() && messenger.bootstrapTime() == 0 ? describeSeeds() : Optional.empty();
        if (seeds.isPresent()) {
            return seeds.get();
        }
        String silent = roster.peers().stream()
                .filter(peer -> !roster.hasRetired(peer.name) && peer.silence() > 0)
                .sorted(Comparator.comparingLong(Roster.Peer::silence))
                .limit(5)
                .map(peer -> peer.name)
                .collect(Collectors.joining(", "));
        return silent.isEmpty()
                ? "the hosts have not agreed in time: try again"
                : "these hosts do not answer: " + silent
                        + ". Try again, or run \"overlay-node ipam reclaim NODE\" for one that is gone for good";
    }
}
