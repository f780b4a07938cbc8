package io.dunlin.gossip;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the members that have failed or left, and are no longer in the {@link MemberTable}. A member can be cut off
 * for any length of time, so entries do not expire: the oldest is evicted on overflow. Confined to the protocol thread.
 */
final class Departures {
    private final int capacity;
    private final Map<String, Departure> byName = new LinkedHashMap<>();

    /**
     * The last known state of a departed member.
     *
     * @param isFinal whether this incarnation has certainly ended. A failed member may only have been cut off, and
     *     memberlist reuses its incarnation numbers after a restart, so this holds only for a Dunlin member that left
     */
    record Departure(String name, InetSocketAddress address, long incarnation, boolean isFinal) {
        static Departure of(NodeState state) {
            boolean isFinal = state.state() == State.LEFT && DelegateVersions.acceptsAny(state.versions());
            return new Departure(state.name(), state.address(), state.incarnation(), isFinal);
        }

        /** Returns whether a state describes the very process that has left. */
        boolean disproves(NodeState claim) {
            return isFinal
                    && claim.incarnation() == incarnation
                    && claim.address().equals(address);
        }

        /** Returns the entry for a push/pull. Peers check the versions even of departed members. */
        NodeState toState(Versions versions) {
            return new NodeState(name, address, Bytes.EMPTY, incarnation, isFinal ? State.LEFT : State.DEAD, versions);
        }
    }

    Departures(int capacity) {
        this.capacity = capacity;
    }

    int capacity() {
        return capacity;
    }

    @Nullable
    Departure get(String name) {
        return byName.get(name);
    }

    /** Remembers a departure, unless that incarnation or a later one is already remembered. */
    void remember(NodeState departed) {
        Departure known = byName.get(departed.name());
        if (known != null && known.incarnation() >= departed.incarnation()) {
            return;
        }
        forget(departed.name());
        byName.put(departed.name(), Departure.of(departed));
        if (byName.size() > capacity) {
            forget(byName.keySet().iterator().next());
        }
    }

    void forget(String name) {
        byName.remove(name);
    }

    /** Returns up to {@code count} of the latest departures, oldest first. */
    List<Departure> latest(int count) {
        return byName.values().stream().skip(Math.max(0, byName.size() - count)).toList();
    }
}
