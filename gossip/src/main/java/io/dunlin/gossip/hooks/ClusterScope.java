package io.dunlin.gossip.hooks;

import io.dunlin.common.log.PrintableText;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Says which of the members that have the same key belong to the same cluster.
 *
 * @param name the cluster's name, or empty. Only two different names exclude each other
 * @param trust the addresses that are joined without evidence
 */
public record ClusterScope(String name, Trust trust) {
    public static final ClusterScope DEFAULT = new ClusterScope("", Trust.NEW_SEEDS);

    /** The addresses at which a member joins any node that responds. */
    public enum Trust {
        /** Every address. A swarm generates its key, so no other cluster has it. */
        ALL,
        /** Each seed with a single address, until it has been met. Listing two clusters therefore merges them. */
        NEW_SEEDS,
        /** Such a seed only if there is no other. This suits members whose seeds may be out of date from the start. */
        SOLE_SEED
    }

    public boolean excludes(String otherName) {
        return !name.isEmpty() && !otherName.isEmpty() && !name.equals(otherName);
    }

    /** Returns whether a member's metadata has another cluster's name. */
    public boolean excludes(Bytes metadata) {
        return !name.isEmpty() && excludes(RoutingAnnouncement.clusterName(metadata));
    }

    /** Returns whether any of the members has this cluster's name. */
    public boolean isNamedBy(List<NodeState> members) {
        return !name.isEmpty() && names(members).contains(name);
    }

    /**
     * Returns why two member lists must not be merged. A member without a name goes by those of its peers, so that it
     * cannot connect two named clusters.
     */
    public Optional<String> conflict(List<NodeState> local, List<NodeState> remote) {
        Set<String> ours = name.isEmpty() ? names(local) : Set.of(name);
        Set<String> theirs = ours.isEmpty() ? Set.of() : names(remote);
        return theirs.isEmpty() || !Collections.disjoint(ours, theirs)
                ? Optional.empty()
                : Optional.of(PrintableText.of(
                        "its cluster is named \"" + theirs.iterator().next() + "\", not \""
                                + ours.iterator().next() + "\""));
    }

    private static Set<String> names(List<NodeState> members) {
        var names = new TreeSet<String>();
        for (NodeState member : members) {
            if (member.state() == State.ALIVE || member.state() == State.SUSPECT) {
                names.add(RoutingAnnouncement.clusterName(member.meta()));
            }
        }
        names.remove("");
        return names;
    }
}
