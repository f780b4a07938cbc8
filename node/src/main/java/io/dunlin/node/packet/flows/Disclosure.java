package io.dunlin.node.packet.flows;

import io.dunlin.gossip.Row;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.ipsec.rotation.internal.PeerIdentity;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.NetworkRecord;
import java.io.IOException;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which flows another node may know. */
@FunctionalInterface
public interface Disclosure {
    /**
     * Returns the part of a table that a node may see.
     *
     * @throws IOException if it may see nothing
     */
    TableSnapshot to(String node, TableSnapshot table) throws IOException;

    /** Shows managers everything, and other nodes the calls that their own endpoints have made. */
    static Disclosure inSwarm(PeerAuthenticator authenticator, Predicate<String> isManager) {
        return (node, table) -> {
            if (authenticator.identity(node).equals(PeerIdentity.ANONYMOUS)) {
                throw new IOException("it cannot verify who asks, because its managers do not list the nodes");
            }
            return isManager.test(node)
                    ? table
                    : table.only(flow -> flow.caller().node().equals(node)).with(Gap.WITHHELD);
        };
    }

    /** Shows each member the networks that it is attached to. */
    static Disclosure amongMembers(Supplier<@Nullable ClusterMember> self) {
        return (node, table) -> {
            ClusterMember member = self.get();
            if (member == null) {
                throw new IOException("it is starting");
            }
            Set<String> attached = member.table(NetworkRecord.TABLE).rows().stream()
                    .filter(row -> row.owner().equals(node))
                    .map(Row::key)
                    .collect(Collectors.toSet());
            return table.only(flow -> attached.contains(flow.network()));
        };
    }
}
