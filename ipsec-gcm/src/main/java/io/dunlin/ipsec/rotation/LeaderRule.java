package io.dunlin.ipsec.rotation;

import java.util.Collection;
import java.util.Comparator;

/**
 * Selects the node that generates new keys. Nodes with the same member list must select the same leader. While member
 * lists differ, two nodes may each generate a key, which only costs one extra rotation.
 */
@FunctionalInterface
public interface LeaderRule {
    /** Selects the member with the longest uptime, breaking ties by name. */
    LeaderRule LONGEST_LIVED = living -> living.stream()
            .min(Comparator.comparingLong(Member::since).thenComparing(Member::name))
            .map(Member::name)
            .orElse("");

    /** Returns the name of the leader among the live members. */
    String leader(Collection<Member> living);
}
