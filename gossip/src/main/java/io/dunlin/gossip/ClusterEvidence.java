package io.dunlin.gossip;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a responder's members and seeds with the local ones. Neither an address nor a name is evidence of the same
 * cluster by itself: addresses are reused, and two environments that run the same manifests have the same names.
 *
 * @param remote null if the responder has not introduced itself
 * @param members the responder's member list
 */
record ClusterEvidence(Introduction local, @Nullable Introduction remote, List<NodeState> members) {
    /** Where a current or failed member was last seen. */
    record Sighting(InetSocketAddress address, long incarnation) {}

    boolean isJoining() {
        return remote != null && remote.isJoining();
    }

    /** Returns the responder's own entry, or null if it has not introduced itself. */
    @Nullable
    NodeState responder() {
        String name = remote == null ? null : remote.name();
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether both sides know a member by the same name at the same address, as the halves of a partition do. */
    boolean sharesMember(Function<String, @Nullable Sighting> known) {
        for (NodeState member : members) {
            Sighting seen = known.apply(member.name());
            if (seen != null && seen.address().equals(member.address()) && !mayBeNamesake(member, seen)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayBeNamesake(NodeState member, Sighting seen) {
        if (NodeIds.isStandIn(member.address())) {
            return true; // The address is derived from the name.
        }
        if (member.name().equals(local.name())) {
            return member.incarnation() < local.firstIncarnation();
        }
        // A new process belongs to the cluster of its own seeds, unless they have failed it.
        return remote != null
                && member.name().equals(remote.name())
                && remote.firstIncarnation() > seen.incarnation()
                && (remote.isJoining() || remote.hasJoined());
    }

    /** Returns whether most of the local seeds lead to the responder's cluster, which a few stale ones cannot cause. */
    boolean sharesMostSeeds() {
        return 2 * sharedSeeds() > local.seedAddresses().size();
    }

    /** Counts the local seeds that are the responder's seeds too, or its peers. */
    long sharedSeeds() {
        if (remote == null) {
            return 0;
        }
        String responder = remote.name();
        Set<Integer> theirs = remote.seedAddresses();
        Set<Integer> peers = addresses(members.stream()
                .filter(member -> !member.name().equals(responder))
                .toList());
        return local.seedAddresses().stream()
                .filter(seed -> theirs.contains(seed) || peers.contains(seed))
                .count();
    }

    /**
     * Returns whether the responder has no seed that the local member lacks, like the first member of a cluster.
     * A name with several addresses does not count, because each environment may have its own DNS zone.
     */
    boolean hasNoOtherSeeds() {
        if (remote == null) {
            return true;
        }
        return remote.seedNames().isEmpty()
                ? local.seedAddresses().containsAll(remote.seedAddresses())
                : local.seedAddresses().size() == 1
                        && remote.seedAddresses().size() <= 1
                        && !remote.isJoining()
                        && !remote.hasJoined()
                        && local.seedNames().containsAll(remote.seedNames());
    }

    /** Returns whether the responder follows other host names, or names that list mostly other members. */
    boolean followsOtherNames() {
        if (remote == null || remote.seedNames().isEmpty()) {
            return false;
        }
        var listed = new HashSet<>(remote.seedAddresses());
        if (!remote.isJoining()) {
            listed.retainAll(addresses(members)); // Its answer from DNS may be out of date.
        }
        return Collections.disjoint(local.seedNames(), remote.seedNames())
                || (remote.isJoining() && listed.isEmpty())
                || 2 * listed.stream().filter(local.seedAddresses()::contains).count() < listed.size();
    }

    /** Returns whether the responder was reached through something else, such as a load balancer or a mapped port. */
    boolean isBehind(InetSocketAddress called) {
        return !addresses(members).contains(Introduction.digest(called));
    }

    private static Set<Integer> addresses(List<NodeState> members) {
        return members.stream()
                .filter(MemberTable::isLive)
                .map(member -> Introduction.digest(member.address()))
                .collect(Collectors.toSet());
    }
}
