package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.NetworkAllocations.Reservation;
import io.dunlin.cluster.state.NamePatterns;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The reserved names that one node's endpoints may have in one network.
 *
 * @param areTheOnlyOnes whether its endpoints may have no other names
 */
record GrantedNames(NamePatterns patterns, boolean areTheOnlyOnes) {
    static final GrantedNames NONE = new GrantedNames(NamePatterns.NONE, false);

    /** Returns the grants of the nodes that have any, by the node's name. */
    static Map<String, GrantedNames> byNode(List<Reservation> reservations) {
        var granted = new HashMap<String, GrantedNames>();
        for (Reservation each : reservations) {
            each.holders().forEach(node -> granted.put(node, new GrantedNames(each.names(), true)));
            each.borrowers()
                    .forEach(node -> granted.merge(node, new GrantedNames(each.names(), false), GrantedNames::plus));
        }
        return granted;
    }

    private GrantedNames plus(GrantedNames other) {
        return new GrantedNames(NamePatterns.unionOf(Stream.of(patterns, other.patterns)), areTheOnlyOnes);
    }
}
