package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop.Udp;
import io.dunlin.testkit.VirtualTime;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A seeded network of nodes and NATs on virtual time, with the membership that gossip would provide. IPv6 is never
 * translated. Times are in milliseconds.
 */
final class SimulatedInternet {
    static final long MILLI = 1_000_000;
    static final int PORT = 4789;

    final VirtualTime time = new VirtualTime();
    final SplittableRandom random;
    final List<SimulatedNode> nodes = new ArrayList<>();

    /** The one-way delay between two sites. UDP adds up to a quarter of it as jitter. */
    long delay;

    /** The number of routers between two sites, apart from their NATs. */
    int routers;

    double loss;
    int mtu = 1500;

    /** Selects the UDP packets that a firewall drops, by sender and receiver. */
    BiPredicate<SimulatedNode, SimulatedNode> drops = (_, _) -> false;

    private final Map<IpAddress, SimulatedNat> publicNats = new HashMap<>();
    private final Map<IpAddress, SimulatedNode> publicHosts = new HashMap<>();
    private int addresses;

    SimulatedInternet(long seed) {
        random = new SplittableRandom(seed);
        delay = random.nextInt(2, 40);
        routers = random.nextInt(1, 8);
    }

    long now() {
        return time.now() / MILLI;
    }

    void pass(long millis) {
        time.pass(millis * MILLI);
    }

    void after(long millis, Runnable task) {
        time.after(millis * MILLI, task);
    }

    IpAddress publicIpv4() {
        return IpAddress.ofIpv4(IpAddress.parse("198.18.0.0").lowInt() + ++addresses);
    }

    IpAddress publicIpv6() {
        return new IpAddress(IpAddress.parse("2001:db8::").high(), ++addresses);
    }

    SimulatedNat nat(SimulatedNat.Type type) {
        var nat = new SimulatedNat(type, publicIpv4(), null, random);
        publicNats.put(nat.address, nat);
        return nat;
    }

    SimulatedNat nat(SimulatedNat.Type type, SimulatedNat outer) {
        var nat = new SimulatedNat(type, IpAddress.parse("100.64.0." + ++addresses), outer, random);
        outer.innerNats.put(nat.address, nat);
        return nat;
    }

    /** Adds a reachable node, by default with one IPv4 address. */
    SimulatedNode reachable(String name, IpAddress... own) {
        return add(name, false, null, own.length == 0 ? List.of(publicIpv4()) : List.of(own));
    }

    /** Adds an outbound-only node. By default it has the address that every Docker container has. */
    SimulatedNode behind(String name, @Nullable SimulatedNat nat, IpAddress... own) {
        return add(name, true, nat, own.length == 0 ? List.of(IpAddress.parse("172.17.0.2")) : List.of(own));
    }

    private SimulatedNode add(String name, boolean isOutboundOnly, @Nullable SimulatedNat nat, List<IpAddress> own) {
        var node = new SimulatedNode(this, name, isOutboundOnly);
        nodes.add(node);
        attach(node, nat, own);
        return node;
    }

    /** Gives a node its place in the network, and takes it from its previous one. */
    void attach(SimulatedNode node, @Nullable SimulatedNat nat, List<IpAddress> own) {
        publicHosts.values().remove(node);
        if (node.nat != null) {
            node.nat.hosts.values().remove(node);
        }
        node.nat = nat;
        node.addresses = own.stream().map(address -> new Udp(address, PORT)).toList();
        own.forEach(address -> (nat != null && address.isIpv4() ? nat.hosts : publicHosts).put(address, node));
    }

    /** Tells each node about all others, and opens the links with home nodes. */
    void gossip() {
        List<Peer> peers = nodes.stream().map(SimulatedNode::asPeer).toList();
        nodes.forEach(node -> node.learn(peers));
        nodes.forEach(node -> node.homes.forEach(node::link));
    }

    SimulatedNode node(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    void send(SimulatedNode sender, Udp target, int ttl, SimulatedNode.Packet packet) {
        Udp source = sender.addresses.stream()
                .filter(own -> own.address().isIpv4() == target.address().isIpv4())
                .findFirst()
                .orElse(null);
        if (source != null) {
            ascend(sender, target.address().isIpv4() ? sender.nat : null, source, target, ttl, packet);
        }
    }

    /** Forwards a packet that is in the network behind {@code nat}, or on the internet if that is null. */
    private void ascend(
            SimulatedNode sender,
            @Nullable SimulatedNat nat,
            Udp source,
            Udp target,
            int ttl,
            SimulatedNode.Packet packet) {
        if (nat == null) {
            int headers = target.address().isIpv4() ? 28 : 48;
            if (ttl > routers && packet.length() + headers <= mtu && random.nextDouble() >= loss) {
                time.after(
                        delay * MILLI + random.nextLong(delay * MILLI / 4),
                        () -> descend(sender, null, source, target, ttl - routers, packet));
            }
        } else if (nat.hosts.containsKey(target.address()) || nat.innerNats.containsKey(target.address())) {
            after(1, () -> descend(sender, nat, source, target, ttl, packet));
        } else if (ttl == 1) {
            nat.expireHere(source, target, now());
        } else if (!nat.blocksUdp && (nat.hairpins || !target.address().equals(nat.address))) {
            ascend(sender, nat.outer, nat.leave(source, target, now()), target, ttl - 1, packet);
        }
    }

    private void descend(
            SimulatedNode sender,
            @Nullable SimulatedNat network,
            Udp source,
            Udp target,
            int ttl,
            SimulatedNode.Packet packet) {
        SimulatedNode host = (network == null ? publicHosts : network.hosts).get(target.address());
        SimulatedNat nat = (network == null ? publicNats : network.innerNats).get(target.address());
        if (host != null && target.port() == PORT && !drops.test(sender, host)) {
            host.receive(source, packet);
        } else if (nat != null && !nat.blocksUdp) {
            Udp inside = nat.enter(source, target.port(), now());
            if (inside != null && ttl > 1) {
                descend(sender, nat, source, inside, ttl - 1, packet);
            }
        }
    }
}
