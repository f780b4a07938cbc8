package io.dunlin.swarm.watch;

import io.dunlin.swarm.SwarmEvent;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Derives events from what the Raft log does not record: which nodes are up, which managers are reachable, and which of
 * them leads. Not thread-safe.
 */
final class LivenessChanges {
    private final Clock clock;
    private final Consumer<SwarmEvent> events;
    private Map<String, Status> known = Map.of();

    private enum State {
        /** The node has not been up since it joined. */
        UNKNOWN,
        READY,
        DOWN
    }

    private enum Reachability {
        REACHABLE,
        UNREACHABLE
    }

    private record Status(State state, boolean isManager, boolean isLeader, Reachability reachability) {
        static final Status NEW = new Status(State.UNKNOWN, false, false, Reachability.UNREACHABLE);
    }

    LivenessChanges(Clock clock, Consumer<SwarmEvent> events) {
        this.clock = clock;
        this.events = events;
    }

    /** Reports how the nodes differ from those of the previous call, if there was one. */
    void update(List<SwarmMember> members) {
        var current = new HashMap<String, Status>();
        for (SwarmMember member : members) {
            Status before = known.getOrDefault(member.id(), Status.NEW);
            boolean isAwaited = !known.isEmpty() && before.state() == State.UNKNOWN;
            var after = new Status(
                    member.isUp() ? State.READY : isAwaited ? State.UNKNOWN : State.DOWN,
                    member.role() == SwarmRole.MANAGER,
                    member.isLeader(),
                    member.isReachable() ? Reachability.REACHABLE : Reachability.UNREACHABLE);
            current.put(member.id(), after);
            if (!known.isEmpty()) {
                report(member, before, after);
            }
        }
        known = current;
    }

    private void report(SwarmMember member, Status before, Status after) {
        var differences = new Differences().add("state", before.state(), after.state());
        if (before.isManager() && after.isManager()) {
            differences
                    .add("leader", Boolean.toString(before.isLeader()), Boolean.toString(after.isLeader()))
                    .add("reachability", before.reachability(), after.reachability());
        }
        if (!differences.attributes().isEmpty()) {
            events.accept(new SwarmEvent(
                    clock.instant(),
                    SwarmEvent.Type.NODE,
                    SwarmEvent.Action.UPDATE,
                    member.id(),
                    member.hostname(),
                    differences.attributes()));
        }
    }
}
