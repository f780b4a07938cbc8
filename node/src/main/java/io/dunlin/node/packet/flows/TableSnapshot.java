package io.dunlin.node.packet.flows;

import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The flows that one node has recorded since it started. Immutable. */
public record TableSnapshot(String node, List<Flow> flows, Instant since, Set<Gap> gaps) {
    public TableSnapshot {
        flows = List.copyOf(flows);
        gaps = Set.copyOf(gaps);
    }

    TableSnapshot only(Predicate<Flow> filter) {
        return new TableSnapshot(node, flows.stream().filter(filter).toList(), since, gaps);
    }

    TableSnapshot with(Gap gap) {
        Set<Gap> all = EnumSet.of(gap);
        all.addAll(gaps);
        return new TableSnapshot(node, flows, since, all);
    }
}
