package io.dunlin.node.network.endpoints;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.RefusedException;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.Rank;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.services.AddressConflicts;
import io.dunlin.node.state.services.AddressMoves;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Obtains the addresses of one network and their ranks, and finds the conflicts that they lose. A host asks its
 * {@link AddressAuthority}, and a self-assigning node derives addresses from names (docs/adr/0020). Thread-safe.
 *
 * @param isEnabled whether this node chooses its addresses, and must then replace those that lose a conflict
 */
public record SelfAssignment(
        String node,
        boolean isEnabled,
        NodeLock lock,
        NodeMembership membership,
        NetworkState network,
        @GuardedBy("lock") AddressConflicts conflicts)
        implements AddressMoves.Ledger {
    private static final PrintableLog LOG = PrintableLog.of(SelfAssignment.class);

    /** Like {@link AddressAuthority#attach}. The caller must not hold the node's lock. */
    public List<IpAddress> allocate(String holder, List<IpAddress> wanted) throws IOException {
        AddressAuthority authority = membership.addresses();
        if (!wanted.isEmpty() || !isEnabled) {
            return authority.attach(network.name(), holder, wanted);
        }
        List<IpAddress> reserved = authority.claims(network.name()).getOrDefault(holder, List.of());
        synchronized (lock) {
            List<IpAddress> chosen = !reserved.isEmpty() && areFree(reserved)
                    ? reserved
                    : conflicts
                            .choose(node, holder, reserved())
                            .orElseThrow(() -> new RefusedException(
                                    RefusedException.Reason.EXHAUSTED, HolderNames.describe(holder) + ": " + full()));
            return authority.attach(network.name(), holder, chosen);
        }
    }

    /** Returns the rank to announce for a new endpoint, which has its addresses. */
    public @Nullable Rank rankOf(EndpointRequest endpoint, long nowMillis) {
        if (!isDecidedByRank() || isEnabled && endpoint.isDynamic()) {
            return null;
        }
        Optional<Rank> allocated = allocatedRank(endpoint.holder());
        synchronized (lock) {
            return allocated.orElse(conflicts.rankOfStatic(node, endpoint.spec().addresses(), nowMillis));
        }
    }

    /** Returns the rank to announce for new virtual IPs. Those of a self-assigning node have none, as in 0.7.0. */
    public @Nullable Rank rankOfVips(String service, boolean isDynamic, long nowMillis) {
        if (!isDecidedByRank() || isEnabled) {
            return null;
        }
        return isDynamic
                ? allocatedRank(HolderNames.ofVips(service)).orElse(null)
                : Rank.of(Rank.Tier.STATIC, nowMillis);
    }

    private Optional<Rank> allocatedRank(String holder) {
        return membership.addresses().precedence(network.name(), holder).map(Rank::allocated);
    }

    /** In a swarm, the managers' allocations decide instead. */
    private boolean isDecidedByRank() {
        return membership.member().isPresent() && membership.managers().isEmpty();
    }

    /** Claims new addresses for an endpoint that has lost a conflict, or returns empty if it stays. Does not block. */
    public Optional<List<IpAddress>> replace(Attachment endpoint) {
        synchronized (lock) {
            return new AddressMoves(node, conflicts, this).ofEndpoint(endpoint.name(), generation(), endpoint.record());
        }
    }

    /** Claims new virtual IPs for a service that has lost a conflict, or returns empty if it stays. Does not block. */
    public Optional<ServiceRecord> replace(ServiceRecord service) {
        synchronized (lock) {
            return new AddressMoves(node, conflicts, this).ofService(service);
        }
    }

    @Override
    public Set<IpAddress> reserved() {
        var reserved = new HashSet<IpAddress>();
        membership.addresses().claims(network.name()).values().forEach(reserved::addAll);
        return reserved;
    }

    @Override
    public void move(String holder, List<IpAddress> addresses, String loss) {
        membership.addresses().claimStatic(network.name(), Map.of(holder, addresses));
        LOG.warn("node {}: {} moves to {}, because {}", node, HolderNames.describe(holder), addresses, loss);
    }

    /** Describes the remedy for a full network. */
    public String full() {
        return "network " + network.name() + " has no free address in "
                + network.spec().subnets() + ": stop some of its members, or create it again with a larger subnet";
    }

    /** Returns why an endpoint cannot have its addresses now. */
    public Optional<String> lossOf(Attachment endpoint) {
        if (!isDecidedByRank()) {
            return Optional.empty();
        }
        String key = RowKey.of(network.vni(), endpoint.name());
        synchronized (lock) {
            return conflicts.lossOf(new Claim(false, generation(), node, key, endpoint.record()));
        }
    }

    private long generation() {
        return membership.member().orElseThrow().generation();
    }

    /** Returns whether the addresses are assignable, and nobody on a live node has them. */
    public boolean areFree(List<IpAddress> addresses) {
        synchronized (lock) {
            AddressConflicts known = conflicts; // The checker cannot see that the predicate runs at once.
            return addresses.stream().allMatch(known::isFree);
        }
    }

    /** Returns the definition of a service that overrides all others, wherever it is announced. */
    public Optional<ServiceRecord> oldest(String service) {
        synchronized (lock) {
            return Optional.ofNullable(conflicts.definitions().oldest(NameInNetwork.of(network.vni(), service)));
        }
    }

    /** Returns the virtual IPs at which the named service answers, which are none while one of them belongs to another. */
    public List<IpAddress> vipsOf(String service) {
        synchronized (lock) {
            ServiceRecord effective = conflicts.definitions().service(NameInNetwork.of(network.vni(), service));
            return effective == null ? List.of() : effective.vips();
        }
    }

    /** Returns why the named service, wherever it is defined, cannot keep its virtual IPs. */
    public Optional<String> lossOfService(String name) {
        return oldest(name).flatMap(this::lossOf);
    }

    /** Returns why a service cannot keep its virtual IPs. */
    public Optional<String> lossOf(ServiceRecord service) {
        synchronized (lock) {
            return isDecidedByRank() ? conflicts.lossOf(service) : Optional.empty();
        }
    }
}
