package io.dunlin.node.network.services;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.services.GossipedPolicies;
import io.dunlin.node.state.services.OwnPolicies;
import io.dunlin.node.state.services.Seniority;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Connects the policies of one network to gossip. Without gossip, all results are empty. Thread-safe. */
record PolicyTable(NodeEnvironment env, NodeMembership membership, NetworkState network)
        implements GossipedPolicies.Announcer {
    private static final PrintableLog LOG = PrintableLog.of(PolicyTable.class);

    Optional<SortedSet<Row>> rows() {
        return table().map(Table::rows);
    }

    /**
     * Returns whether this node has just started, and has yet to receive the rows of other nodes.
     *
     * @param awaitsSilentSeeds whether to keep waiting after the first attempt to reach the seeds has failed
     */
    boolean awaitsRows(boolean awaitsSilentSeeds) {
        return membership
                .member()
                .filter(_ -> !membership.addresses().knowsCluster())
                .filter(member -> member.isJoining()
                        || awaitsSilentSeeds && !member.seedErrors().isEmpty()
                        || member.table(NodeRecord.TABLE).rows().stream()
                                        .filter(row -> !row.owner().equals(env.name()))
                                        .count()
                                < member.members() - 1)
                .isPresent();
    }

    Optional<Seniority> seniority() {
        return membership
                .member()
                .map(member -> new Seniority(
                        env.name(),
                        member.generation(),
                        member.table(NetworkRecord.TABLE).rows(network.name()),
                        member::isAlive));
    }

    Optional<AccessPolicy> ownPolicyOf(String node, String service) {
        return rows().flatMap(rows -> OwnPolicies.announcedBy(node, network.vni(), service, rows));
    }

    /** Warns if a change of the shared policy does not reach all backends. */
    void warnOfOwnPolicies(String service) {
        List<String> nodes = table().stream()
                .flatMap(table -> table.rows(PolicyRecord.ownKey(network.vni(), service, 0)).stream())
                .map(Row::owner)
                .filter(node -> !node.equals(env.name()))
                .toList();
        if (!nodes.isEmpty()) {
            LOG.warn("the shared rules of service {} do not apply on nodes that enforce their own: {}", service, nodes);
        }
    }

    @Override
    public void announce(String key, @Nullable Bytes value) {
        membership.member().ifPresent(member -> {
            Table table = member.table(PolicyRecord.TABLE);
            if (value == null) {
                member.remove(table, key);
            } else {
                member.put(table, key, value);
            }
        });
    }

    String subject() {
        return "policies of network " + network.name();
    }

    private Optional<Table> table() {
        return membership.member().map(member -> member.table(PolicyRecord.TABLE));
    }
}
