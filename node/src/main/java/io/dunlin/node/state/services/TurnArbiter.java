package io.dunlin.node.state.services;

import io.dunlin.node.state.records.PolicyRecord.Revision;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets one node at a time change a service's policy, and only once it knows the previous change (docs/adr/0136). A null
 * revision means that a node knows none. Guarded by the node's lock.
 */
public final class TurnArbiter {
    /** How long a turn lasts if its holder does not end it, and how long its result may take to spread. */
    public static final Duration LEASE = Duration.ofSeconds(5);

    static final int MAX_TURNS = 4096;

    /**
     * The latest turn for a service.
     *
     * @param holder the node that has the turn, or null if it has ended
     * @param revision the latest revision that the holder has reported
     */
    private record Turn(
            @Nullable String holder, long id, @Nullable Revision revision, long sinceNanos) {}

    private final Map<String, Turn> turns = new HashMap<>();

    /**
     * Gives a node the turn, unless another has it or the node is behind. A node that has the turn gets it again, because
     * it orders its own commands.
     *
     * @param base the revision that the node knows
     * @param local the revision that this node knows
     */
    public boolean begin(
            String service, String node, long id, @Nullable Revision base, @Nullable Revision local, long nowNanos) {
        turns.values().removeIf(turn -> nowNanos - turn.sinceNanos() >= LEASE.toNanos());
        Turn last = turns.get(service);
        boolean isFree = last == null
                ? turns.size() < MAX_TURNS
                : (last.holder() == null || last.holder().equals(node)) && !isBehind(base, last.revision());
        if (!isFree || isBehind(base, local)) {
            return false;
        }
        turns.put(service, new Turn(node, id, base, nowNanos));
        return true;
    }

    /** Ends a turn, unless another has begun since. */
    public void end(String service, String node, long id, @Nullable Revision result, long nowNanos) {
        Turn last = turns.get(service);
        if (last != null && node.equals(last.holder()) && last.id() == id) {
            turns.put(service, new Turn(null, id, result, nowNanos));
        }
    }

    private static boolean isBehind(@Nullable Revision one, @Nullable Revision other) {
        return other != null && (one == null || one.compareTo(other) < 0);
    }
}
