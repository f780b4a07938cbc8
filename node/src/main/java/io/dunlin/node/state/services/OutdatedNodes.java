package io.dunlin.node.state.services;

import io.dunlin.gossip.Row;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the nodes whose version ignores access policies. */
public final class OutdatedNodes {
    private OutdatedNodes() {}

    /** Returns the sorted names of the live nodes that ignore policies, and announce the network or an endpoint in it. */
    public static List<String> attachedTo(Vni vni, ClusterMember member) {
        Set<String> outdated = member.nodes().stream()
                .filter(row -> row.key().equals(row.owner()))
                .filter(row -> NodeRecord.decode(row.value())
                        .filter(node -> !node.enforcesPolicies())
                        .isPresent())
                .map(Row::owner)
                .collect(Collectors.toSet());
        if (outdated.isEmpty()) {
            return List.of();
        }
        Stream<Row> networks = member.table(NetworkRecord.TABLE).rows().stream()
                .filter(row -> outdated.contains(row.owner()))
                .filter(row -> NetworkRecord.decode(row.value())
                        .filter(network -> network.vni().equals(vni))
                        .isPresent());
        Stream<Row> endpoints = member.table(EndpointRecord.TABLE).rows().stream()
                .filter(row -> outdated.contains(row.owner()) && RowKey.isOf(vni, row.key()));
        return Stream.concat(networks, endpoints)
                .map(Row::owner)
                .distinct()
                .sorted()
                .toList();
    }
}
