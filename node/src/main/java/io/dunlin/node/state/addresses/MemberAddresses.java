package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** An {@link AddressCluster} backed by the gossip tables of a {@link ClusterMember}. */
public final class MemberAddresses implements AddressCluster {
    /** The table of the hosts. A row's key is the host's name, and its value begins with the incarnation (6 bytes). */
    private static final String HOSTS = "allocator";

    private static final int INCARNATION_BYTES = 6;

    /** A longer message might not fit in a packet, and takes a connection of its own. */
    private static final int MAX_DATAGRAM = 1000;

    private final ClusterMember member;
    private final String self;
    private final Table networks;
    private final Table nodes;

    public MemberAddresses(ClusterMember member) {
        this.member = member;
        this.self = member.config().name();
        this.networks = member.table(NetworkRecord.TABLE);
        this.nodes = member.table(NodeRecord.TABLE);
    }

    @Override
    public void watch(Watcher watcher, boolean isHost) {
        watch(HOSTS, _ -> watcher.hostsChanged());
        watch(
                NetworkRecord.TABLE,
                change ->
                        watcher.networkChanged(change.row().key(), change.row().owner()));
        if (isHost) {
            member.pursueSeeds();
            watch(EndpointRecord.TABLE, change -> report(change, MemberAddresses::ofEndpoint, watcher));
            watch(ServiceRecord.TABLE, change -> report(change, MemberAddresses::ofService, watcher));
        }
    }

    private void watch(String table, Consumer<RowChange> listener) {
        member.table(table).watch(change -> {
            if (isOfPeer(change.row())
                    && LegalName.isLegal(RowKey.name(change.row().key()))) {
                listener.accept(change);
            }
        });
    }

    private boolean isOfPeer(Row row) {
        return !row.owner().equals(self) && LegalName.isLegal(row.owner());
    }

    private record Held(Vni vni, String holder, List<IpAddress> addresses) {}

    private static Optional<Held> ofEndpoint(Row row) {
        return EndpointRecord.decode(row.value())
                .filter(record -> RowKey.isOf(record.vni(), row.key()))
                .map(record -> new Held(
                        record.vni(),
                        record.reservation().isEmpty() ? RowKey.name(row.key()) : record.reservation(),
                        record.addresses()));
    }

    private static Optional<Held> ofService(Row row) {
        return ServiceRecord.decode(row.value())
                .filter(record -> record.key().equals(row.key()))
                .map(record ->
                        new Held(record.vni(), HolderNames.ofVips(record.spec().name()), record.vips()));
    }

    private void report(RowChange change, Function<Row, Optional<Held>> decoder, Watcher watcher) {
        Row row = change.row();
        Optional<Held> held = decoder.apply(row);
        if (change instanceof RowChange.Removed removed) {
            boolean isWithdrawn = removed.cause() == RowChange.Cause.REMOVED
                    && nodes.rows(row.owner()).stream().anyMatch(node -> node.generation() == row.generation());
            held.ifPresent(each -> watcher.vanished(each.vni(), row.owner(), each.holder(), isWithdrawn));
            return;
        }
        if (change instanceof RowChange.Updated updated) {
            decoder.apply(updated.before())
                    .filter(before -> !held.equals(Optional.of(before)))
                    .ifPresent(before -> watcher.vanished(before.vni(), row.owner(), before.holder(), true));
        }
        held.ifPresent(each -> watcher.announced(each.vni(), row.owner(), each.holder(), each.addresses()));
    }

    @Override
    public Map<String, Long> hosts() {
        var incarnations = new HashMap<String, Long>();
        for (Row row : member.table(HOSTS).rows()) {
            long incarnation = new RecordReader(row.value()).number(INCARNATION_BYTES);
            if (isOfPeer(row) && row.key().equals(row.owner()) && incarnation != 0) {
                incarnations.put(row.owner(), incarnation);
            }
        }
        return incarnations;
    }

    @Override
    public Map<NetworkRecord, Set<String>> definitions(String network) {
        var definitions = new HashMap<NetworkRecord, Set<String>>();
        networks.rows(network).stream()
                .filter(this::isOfPeer)
                .collect(Collectors.groupingBy(Row::value, Collectors.mapping(Row::owner, Collectors.toSet())))
                .forEach((value, owners) -> NetworkRecord.decode(value)
                        .ifPresent(record -> definitions
                                .computeIfAbsent(record, _ -> new HashSet<>())
                                .addAll(owners)));
        return definitions;
    }

    @Override
    public Map<String, Long> egressHolders(String network) {
        var holders = new HashMap<String, Long>();
        for (Row row : networks.rows(network)) {
            if (isOfPeer(row) && NetworkRecord.showsEgressRules(row.value())) {
                holders.put(row.owner(), row.generation());
            }
        }
        return holders;
    }

    @Override
    public long generation(String node) {
        return nodes.rows(node).stream()
                .filter(row -> row.owner().equals(node))
                .mapToLong(Row::generation)
                .findFirst()
                .orElse(0);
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
    public boolean isJoining() {
        return member.isJoining();
    }

    @Override
    public boolean hasRowsOfOthers() {
        return nodes.rows().stream().anyMatch(this::isOfPeer);
    }

    @Override
    public boolean hasRowsOfAll() {
        return member.livePeers().stream().allMatch(name -> isAlive(name) || member.isMemberlistAgent(name));
    }

    @Override
    public List<String> silentSeeds() {
        return member.silentSeeds();
    }

    @Override
    public boolean isFirstSeed() {
        return member.isFirstSeed();
    }

    @Override
    public void send(String node, Bytes message) {
        if (message.length() <= MAX_DATAGRAM) {
            member.send(node, message);
        } else {
            member.sendReliably(node, message);
        }
    }

    @Override
    public void announceHost(long incarnation) {
        member.put(
                member.table(HOSTS),
                self,
                new RecordWriter().number(incarnation, INCARNATION_BYTES).bytes());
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
