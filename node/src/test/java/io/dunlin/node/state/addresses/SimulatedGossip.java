package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stands for one host's gossip, which finds members, detects failures and carries rows, all of them late. */
final class SimulatedGossip implements AddressCluster {
    final List<String> seeds;

    /** The rows of the live members, as far as they have arrived. */
    final Map<String, Rows> replicas = new TreeMap<>();

    private final World world;
    private final SimulatedHost host;
    private final Set<String> met = new HashSet<>();
    private final Set<String> scheduled = new HashSet<>();
    private final long startedAt;
    private Rows own;

    record HolderKey(Vni vni, String holder) {}

    record Held(IpAddress address, Precedence precedence) {}

    /** All rows of one incarnation of a node. */
    record Rows(long generation, long incarnation, Map<String, NetworkRecord> networks, Map<HolderKey, Held> holders) {}

    SimulatedGossip(World world, SimulatedHost host, List<String> seeds) {
        this.world = world;
        this.host = host;
        this.seeds = seeds;
        this.startedAt = world.now;
        this.own = new Rows(world.nextSerial(), 0, Map.of(), Map.of());
    }

    /** Looks at a member soon. A restarted host is found by the others within two seconds. */
    void review(String name) {
        if (!name.equals(host.name) && scheduled.add(name)) {
            double longest = replicas.containsKey(name) || (met.contains(name) && !seeds.contains(name)) ? 1 : 0.5;
            world.at(world.random.nextDouble(0.001, longest), host, () -> {
                scheduled.remove(name);
                if (!world.reaches(host.name, name)) {
                    world.at(world.random.nextDouble(3, 6), host, () -> suspect(name));
                } else if (canFind(world.host(name))) {
                    sync(world.host(name));
                }
            });
        }
    }

    private boolean canFind(SimulatedHost other) {
        return seeds.contains(other.name)
                || met.contains(other.name)
                || other.gossip.replicas.containsKey(host.name)
                || replicas.keySet().stream().anyMatch(other.gossip.replicas::containsKey);
    }

    private void suspect(String name) {
        if (!world.reaches(host.name, name)) {
            declareDead(name);
        }
    }

    void declareDead(String name) {
        apply(name, null);
        if (world.reaches(host.name, name)) {
            review(name);
        }
    }

    void sync(SimulatedHost other) {
        if (other.equals(host)) {
            return;
        }
        Rows before = replicas.get(other.name);
        met.add(other.name);
        apply(other.name, other.gossip.own);
        if (before == null || before.generation() != other.gossip.own.generation()) {
            other.gossip.review(host.name);
            other.gossip.replicas.keySet().stream()
                    .filter(name -> !replicas.containsKey(name))
                    .forEach(this::review);
            replicas.keySet().stream()
                    .map(world.hosts::get)
                    .filter(member -> member != null && !member.gossip.replicas.containsKey(other.name))
                    .forEach(member -> member.gossip.review(other.name));
        }
    }

    private void apply(String name, @Nullable Rows rows) {
        var none = new Rows(0, 0, Map.of(), Map.of());
        Rows before = Objects.requireNonNullElse(rows == null ? replicas.remove(name) : replicas.put(name, rows), none);
        Rows after = Objects.requireNonNullElse(rows, none);
        boolean isSameGeneration = before.generation() == after.generation();
        if (before.incarnation() != after.incarnation()) {
            if (after.incarnation() != 0) {
                world.referee.history.onRow(host.name, name);
            }
            host.protocol.hostsChanged();
        }
        if (!before.networks().equals(after.networks())) {
            Stream.concat(before.networks().keySet().stream(), after.networks().keySet().stream())
                    .filter(network -> !Objects.equals(
                            before.networks().get(network), after.networks().get(network)))
                    .sorted()
                    .forEach(network -> host.protocol.networkChanged(network, name));
        }
        before.holders().forEach((key, held) -> {
            if (host.isHost
                    && (!isSameGeneration || !held.equals(after.holders().get(key)))) {
                host.protocol.vanished(key.vni(), name, key.holder(), isSameGeneration);
            }
        });
        after.holders().forEach((key, held) -> {
            if (!isSameGeneration || !held.equals(before.holders().get(key))) {
                if (host.isHost) {
                    host.protocol.announced(key.vni(), name, key.holder(), List.of(held.address()));
                }
                host.onRow(key, held);
            }
        });
    }

    void put(HolderKey key, @Nullable Held held) {
        var holders = new LinkedHashMap<>(own.holders());
        holders.compute(key, (_, _) -> held);
        publish(new Rows(own.generation(), own.incarnation(), own.networks(), holders));
    }

    private void publish(Rows rows) {
        own = rows;
        world.hosts.values().stream()
                .filter(other -> other.gossip.replicas.containsKey(host.name))
                .forEach(other -> other.gossip.review(host.name));
    }

    @Override
    public void announceHost(long incarnation) {
        world.referee.history.onIncarnation(host.name, incarnation);
        publish(new Rows(own.generation(), incarnation, own.networks(), own.holders()));
    }

    @Override
    public void announce(String network, NetworkRecord record) {
        setNetwork(network, record);
    }

    @Override
    public void withdraw(String network) {
        setNetwork(network, null);
    }

    private void setNetwork(String network, @Nullable NetworkRecord record) {
        var networks = new TreeMap<>(own.networks());
        networks.compute(network, (_, _) -> record);
        publish(new Rows(own.generation(), own.incarnation(), networks, own.holders()));
    }

    @Override
    public Map<String, Long> hosts() {
        var incarnations = new TreeMap<String, Long>();
        replicas.forEach((name, rows) ->
                incarnations.compute(name, (_, _) -> rows.incarnation() == 0 ? null : rows.incarnation()));
        return incarnations;
    }

    @Override
    public Map<NetworkRecord, Set<String>> definitions(String network) {
        var definitions = new LinkedHashMap<NetworkRecord, Set<String>>();
        replicas.forEach((name, rows) -> Optional.ofNullable(rows.networks().get(network))
                .ifPresent(record -> definitions
                        .computeIfAbsent(record, _ -> new TreeSet<>())
                        .add(name)));
        return definitions;
    }

    @Override
    public Map<String, Long> egressHolders(String network) {
        var holders = new TreeMap<String, Long>();
        replicas.forEach((name, rows) -> Optional.ofNullable(rows.networks().get(network))
                .filter(record -> record.egress().hasOwnRules())
                .ifPresent(_ -> holders.put(name, rows.generation())));
        return holders;
    }

    @Override
    public long generation(String node) {
        return Optional.ofNullable(replicas.get(node)).map(Rows::generation).orElse(0L);
    }

    @Override
    public boolean isAlive(String node) {
        return replicas.containsKey(node);
    }

    @Override
    public int others() {
        return replicas.size();
    }

    @Override
    public boolean isJoining() {
        return !silentSeeds().isEmpty() && world.now - startedAt < World.SECOND;
    }

    @Override
    public boolean hasRowsOfOthers() {
        return !replicas.isEmpty();
    }

    @Override
    public List<String> silentSeeds() {
        return seeds.stream()
                .filter(seed -> !seed.equals(host.name) && !replicas.containsKey(seed))
                .toList();
    }

    @Override
    public boolean isFirstSeed() {
        return seeds.isEmpty() || seeds.getFirst().equals(host.name);
    }

    @Override
    public void send(String node, Bytes message) {
        if (met.contains(node)) {
            world.send(host.name, node, message);
        }
    }
}
