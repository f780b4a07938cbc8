package io.dunlin.node.state.records;

import java.util.Comparator;

/**
 * The rank of an address that a host has allocated, which decides between two holders. The earlier bootstrap time wins,
 * because a cluster that was bootstrapped twice must keep its older workloads. The later stamp wins next, because a host that
 * has taken an address over knows more than the one that it was taken from. Both values fit in six bytes.
 *
 * @param bootstrapTime when the host's cluster was bootstrapped, in milliseconds since 1970
 * @param stamp when the host last gained addresses of the subnet. It exceeds the stamps that the host knew then
 */
public record Precedence(long bootstrapTime, long stamp) {
    public static final Comparator<Precedence> BEST_FIRST = Comparator.comparingLong(Precedence::bootstrapTime)
            .thenComparing(Comparator.comparingLong(Precedence::stamp).reversed());
}
