package io.dunlin.node.state.services;

import io.dunlin.common.log.PrintableText;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.Rank;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides who must give up an address of one network, and finds it another (docs/adr/0020). Every node orders the
 * announcements alike, by their {@link Rank}, so no message is needed. Guarded by the node's lock.
 */
public record AddressConflicts(
        AddressHolders holders,
        ServiceDefinitions definitions,
        Vni vni,
        List<Cidr> subnets,
        GossipedPeers.Addresses network) {
    /**
     * Returns why a local endpoint cannot have its addresses, or empty if it can. It need not be announced.
     *
     * @param own the endpoint as other nodes see it
     */
    public Optional<String> lossOf(Claim own) {
        for (IpAddress address : own.endpoint().addresses()) {
            Optional<Claim> winner =
                    rivalAt(address, own.owner()).filter(rival -> Claim.BEST_FIRST.compare(rival, own) < 0);
            NameInNetwork service = definitions.ownerAgainst(vni, address, winner.orElse(own));
            if (service != null || winner.isPresent()) {
                return Optional.of(service != null ? describe(address, service) : describe(address, winner.get()));
            }
        }
        return Optional.empty();
    }

    /** Returns why a service cannot have its virtual IPs, or empty if it can. */
    public Optional<String> lossOf(ServiceRecord service) {
        for (IpAddress vip : service.vips()) {
            NameInNetwork owner = definitions.ownerOf(vni, vip);
            Optional<Claim> endpoint = rivalAt(vip, "");
            if (owner == null && endpoint.isPresent()) {
                return Optional.of(describe(vip, endpoint.get()));
            }
            if (owner != null
                    && !owner.lowerCase().equalsIgnoreCase(service.spec().name())) {
                return Optional.of(describe(vip, owner));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the rank of static addresses that a node attaches now. They follow every known holder that cannot move, even
     * if its clock is ahead.
     */
    public Rank rankOfStatic(String node, List<IpAddress> addresses, long nowMillis) {
        return addresses.stream()
                .flatMap(address -> rivalAt(address, node).stream())
                .map(Claim::rank)
                .filter(rank -> rank.tier() != Rank.Tier.MOVABLE)
                .map(rank -> Rank.of(
                        Rank.Tier.LATE_STATIC,
                        Math.max(nowMillis, rank.precedence().bootstrapTime() + 1)))
                .max(Comparator.naturalOrder())
                .orElse(Rank.of(Rank.Tier.STATIC, nowMillis));
    }

    /** Returns the best endpoint with the address on any live node but the given one. */
    private Optional<Claim> rivalAt(IpAddress address, String node) {
        for (Claim claim : holders.claims(vni, address)) {
            if (!claim.isRetained() && !claim.owner().equals(node)) {
                return Optional.of(claim);
            }
        }
        return Optional.empty();
    }

    private static String describe(IpAddress address, NameInNetwork service) {
        return address + " is the virtual IP of service " + service.lowerCase();
    }

    private static String describe(IpAddress address, Claim claim) {
        return PrintableText.of(
                address + " belongs to endpoint " + RowKey.name(claim.key()) + " on node " + claim.owner());
    }

    /**
     * Returns a free address in each subnet, or empty if a subnet is full. The addresses of failed nodes are taken last,
     * because such a node may only be paused.
     *
     * @param holder the name of an endpoint, or one that {@link HolderNames#ofVips} has returned
     * @param reserved the addresses that this node has chosen, but may not have announced yet
     */
    public Optional<List<IpAddress>> choose(String node, String holder, Set<IpAddress> reserved) {
        Predicate<IpAddress> isFree = address -> isFree(address) && !reserved.contains(address);
        List<IpAddress> chosen = subnets.stream()
                .flatMap(subnet -> DerivedAddresses.candidates(subnet, node, holder)
                        .filter(isFree.and(
                                address -> holders.claims(vni, address).isEmpty()))
                        .findFirst()
                        .or(() -> DerivedAddresses.candidates(subnet, node, holder)
                                .filter(isFree)
                                .findFirst())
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
}
