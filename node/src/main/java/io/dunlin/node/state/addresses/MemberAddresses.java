package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.SortedSet;

/** An {@link AddressCluster} backed by the gossip tables of a {@link ClusterMember}. */
public final class MemberAddresses implements AddressCluster {
    private final ClusterMember member;
    private final Table networks;
    private final Table endpoints;
    private final Table services;
    private final Table nodes;

    public MemberAddresses(ClusterMember member) {
        this.member = member;
        this.networks = member.table(NetworkRecord.TABLE);
        this.endpoints = member.table(EndpointRecord.TABLE);
        this.services = member.table(ServiceRecord.TABLE);
        this.nodes = member.table(NodeRecord.TABLE);
    }

    @Override
    public Collection<Row> networks() {
        return networks.rows();
    }

    @Override
    public void watchNetworks(Runnable listener) {
        networks.watch(_ -> listener.run());
    }

    @Override
    public SortedSet<Row> endpoints(Vni vni) {
        return RowKey.ofNetwork(endpoints.rows(), vni);
    }

    @Override
    public SortedSet<Row> services(Vni vni) {
        return RowKey.ofNetwork(services.rows(), vni);
    }

    @Override
    public boolean isAlive(String node) {
        return nodes.rows(node).stream().anyMatch(row -> row.owner().equals(node));
    }

    @Override
    public int others() {
        return member.members() - 1;
    }

    @Override
    public void send(String node, Bytes message) {
        member.sendReliably(node, message);
    }

    @Override
    public void announce(String network, NetworkRecord record) {
        member.announce(network, record);
    }

    @Override
    public void withdraw(String network) {
        var _ = networks.remove(network);
    }
}
