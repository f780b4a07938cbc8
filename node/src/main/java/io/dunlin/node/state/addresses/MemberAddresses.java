package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Member;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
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
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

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
        member.table(SuccessionRecord.TABLE).watch(_ -> listener.run());
    }

    @Override
    public void watchRemovals(Consumer<RowChange.Removed> listener) {
        for (Table table : List.of(endpoints, services, member.table(RetainedRecord.TABLE))) {
            table.watch(change -> {
                if (change instanceof RowChange.Removed removed) {
                    listener.accept(removed);
                }
            });
        }
    }

    @Override
    public Collection<Row> rows(String table, String key) {
        return member.table(table).rows(key);
    }

    @Override
    public void put(String table, String key, Bytes value) {
        member.put(member.table(table), key, value);
    }

    @Override
    public void remove(String table, String key) {
        member.remove(member.table(table), key);
    }

    @Override
    public boolean isSuspected(String node) {
        return member.member(node)
                .filter(each -> each.state() == Member.State.SUSPECT)
                .isPresent();
    }

    @Override
    public boolean hasLeft(String node) {
        return member.hasLeft(node);
    }

    @Override
    public boolean isJoining() {
        return member.isJoining();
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
    public boolean hasRowsOfOthers() {
        String self = member.config().name();
        return nodes.rows().stream().anyMatch(row -> !row.owner().equals(self));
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
        member.remove(networks, network);
    }
}
