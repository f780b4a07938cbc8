package io.dunlin.node.state.services;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.common.log.PrintableText;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides who must give up an address of one network, and finds it another (docs/adr/0020). Every node applies the same
 * order to the announcements, so no message is needed: a claim that cannot move precedes a virtual IP, which precedes an
 * endpoint that can move, and among equals the older one comes first. Guarded by the node's lock.
 */
public record AddressConflicts(
        AddressHolders holders,
        ServiceDefinitions definitions,
        Vni vni,
        List<Cidr> subnets,
        GossipedPeers.Addresses network) {
    /** The number of addresses that are derived from a name, before the subnet is searched in order. */
    private static final int DERIVED = 8;

    /** In a larger subnet, only this many bits of the address vary. */
    private static final int MAX_HOST_BITS = 30;

    private static final Comparator<Claim> PRECEDENCE =
            Comparator.comparing((Claim claim) -> claim.endpoint().isMovable()).thenComparing(Claim.BEST_FIRST);

    /**
     * Returns why a local endpoint cannot keep its addresses, or empty if it can.
     *
     * @param own the endpoint as other nodes see it
     */
    public Optional<String> lossOf(Claim own) {
        for (IpAddress address : own.endpoint().addresses()) {
            Optional<String> loss = serviceAt(address, service -> !outranks(own.endpoint(), service, address))
                    .or(() -> endpointAt(
                            address,
                            other -> !other.owner().equals(own.owner()) && PRECEDENCE.compare(other, own) < 0));
            if (loss.isPresent()) {
                return loss;
            }
        }
        return Optional.empty();
    }

    /** Returns why a service cannot keep its virtual IPs, or empty if it can. */
    public Optional<String> lossOf(ServiceRecord service) {
        var name = NameInNetwork.of(vni, service.spec().name());
        for (IpAddress vip : service.vips()) {
            Optional<String> loss = serviceAt(vip, other -> !other.equals(name))
                    .or(() -> endpointAt(vip, other -> outranks(other.endpoint(), name, vip)));
            if (loss.isPresent()) {
                return loss;
            }
        }
        return Optional.empty();
    }

    /** Names a service that has lost its virtual IP to the endpoint, but receives the packets until it has moved. */
    public Optional<String> obstacleTo(EndpointRecord endpoint) {
        return endpoint.addresses().stream()
                .flatMap(address -> serviceAt(address, service -> outranks(endpoint, service, address)).stream())
                .findFirst();
    }

    private boolean outranks(EndpointRecord endpoint, NameInNetwork service, IpAddress address) {
        return !endpoint.isMovable() && isDerived(service, address);
    }

    /** Any other virtual IP may have been configured on the service's creator, and therefore stays. */
    private boolean isDerived(NameInNetwork service, IpAddress vip) {
        String seed = seedOf("", HolderNames.ofVips(service.lowerCase()));
        return subnets.stream()
                .anyMatch(subnet -> candidates(subnet, seed).limit(DERIVED).anyMatch(vip::equals));
    }

    private Optional<String> serviceAt(IpAddress address, Predicate<NameInNetwork> filter) {
        return Optional.ofNullable(definitions.ownerOf(vni, address))
                .filter(filter)
                .map(service -> address + " is the virtual IP of service " + service.lowerCase());
    }

    private Optional<String> endpointAt(IpAddress address, Predicate<Claim> filter) {
        return holders.claims(vni, address).stream()
                .filter(claim -> !claim.isRetained() && filter.test(claim))
                .findFirst()
                .map(claim -> PrintableText.of(
                        address + " belongs to endpoint " + RowKey.name(claim.key()) + " on node " + claim.owner()));
    }

    /**
     * Returns a free address in each subnet, or empty if a subnet is full. The addresses of failed nodes are taken last,
     * because such a node may only be paused.
     *
     * @param holder the name of an endpoint, or one that {@link HolderNames#ofVips} has returned
     * @param reserved the addresses that this node has chosen, but may not have announced yet
     */
    public Optional<List<IpAddress>> choose(String node, String holder, Set<IpAddress> reserved) {
        String seed = seedOf(node, holder);
        Predicate<IpAddress> isFree = address -> isFree(address) && !reserved.contains(address);
        List<IpAddress> chosen = subnets.stream()
                .flatMap(subnet -> candidates(subnet, seed)
                        .filter(isFree.and(
                                address -> holders.claims(vni, address).isEmpty()))
                        .findFirst()
                        .or(() -> candidates(subnet, seed).filter(isFree).findFirst())
                        .stream())
                .toList();
        return chosen.size() == subnets.size() ? Optional.of(chosen) : Optional.empty();
    }

    /** Returns whether the address is assignable, and neither a service nor an endpoint of a live node has it. */
    public boolean isFree(IpAddress address) {
        return network.admits(address)
                && !network.isTaken(address)
                && definitions.ownerOf(vni, address) == null
                && holders.claims(vni, address).stream().allMatch(Claim::isRetained);
    }

    /** Nodes that cannot see each other must choose alike for a service, and differently for endpoints of the same name. */
    private static String seedOf(String node, String holder) {
        return (HolderNames.isVips(holder) ? holder : holder + "/" + node).toLowerCase(Locale.ROOT);
    }

    /** Returns all addresses of a subnet in an order that depends only on the seed. It must be the same in all versions. */
    private static Stream<IpAddress> candidates(Cidr subnet, String seed) {
        int size = 1 << Math.min(subnet.base().bits() - subnet.prefix(), MAX_HOST_BITS);
        var digest = ByteBuffer.wrap(Sha256.of(seed.getBytes(StandardCharsets.UTF_8)))
                .asIntBuffer();
        return IntStream.range(0, DERIVED + size)
                .map(i -> i < DERIVED ? digest.get(i) : digest.get(0) + i)
                .mapToObj(number -> subnet.address(Math.floorMod(number, size)));
    }
}
