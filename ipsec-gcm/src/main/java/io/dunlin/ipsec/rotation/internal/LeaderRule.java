package io.dunlin.ipsec.rotation.internal;

import java.util.Collection;
import java.util.Comparator;

/**
 * Elects the key rotation leader, which is the node that generates new keys. Nodes with the same member list must elect
 * the same leader. If their member lists differ, two nodes may each generate a key. This is harmless apart from one
 * extra rotation.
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
