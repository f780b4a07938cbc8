package io.dunlin.node.network.endpoints;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.RefusedException;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.ClusterMember;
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

/** Obtains the addresses of one network from its owner or, if the node may, chooses them itself (docs/adr/0020). Thread-safe. */
public record SelfAssignment(
        String node,
        NodeLock lock,
        NodeMembership membership,
        NetworkState network,
        @GuardedBy("lock") AddressConflicts conflicts)
        implements AddressMoves.Ledger {
    private static final PrintableLog LOG = PrintableLog.of(SelfAssignment.class);

    /** Returns whether this node may choose addresses, and must then replace those that lose a conflict. */
    public boolean isEnabled() {
        return membership.addresses().isSelfAssigning(network.name());
    }

    /** Like {@link AddressAuthority#attach}. The caller must not hold the node's lock. */
    public List<IpAddress> allocate(String holder, List<IpAddress> wanted) throws IOException {
        AddressAuthority authority = membership.addresses();
        if (!wanted.isEmpty() || !isEnabled()) {
            return authority.attach(network.name(), holder, wanted);
        }
        List<IpAddress> reserved = authority.claims(network.name()).getOrDefault(holder, List.of());
        if (reserved.isEmpty() && authority.hasLiveOwner(network.name())) {
            try {
                return authority.attach(network.name(), holder, wanted);
            } catch (IOException e) {
                LOG.debug("node {}: choosing an address without the network's owner", node, e);
            }
        }
        synchronized (lock) {
            AddressConflicts known = conflicts; // The checker cannot see that the predicate runs at once.
            List<IpAddress> chosen = !reserved.isEmpty() && reserved.stream().allMatch(known::isFree)
                    ? reserved
                    : conflicts
                            .choose(node, holder, reserved())
                            .orElseThrow(() -> new RefusedException(
                                    RefusedException.Reason.EXHAUSTED, HolderNames.describe(holder) + ": " + full()));
            return authority.attach(network.name(), holder, chosen);
        }
    }

    /** Claims new addresses for an endpoint that has lost a conflict, or returns empty if it stays. Does not block. */
    public Optional<List<IpAddress>> replace(Attachment endpoint) {
        ClusterMember member = membership.member().orElse(null);
        if (member == null || membership.managers().isPresent()) {
            return Optional.empty();
        }
        synchronized (lock) {
            return new AddressMoves(node, conflicts, this)
                    .ofEndpoint(endpoint.name(), member.generation(), endpoint.record());
        }
    }

    /** Claims new virtual IPs for a service that has lost a conflict, or returns empty if it stays. Does not block. */
    public Optional<ServiceRecord> replace(ServiceRecord service) {
        synchronized (lock) {
            return isEnabled() && membership.managers().isEmpty()
                    ? new AddressMoves(node, conflicts, this).ofService(service)
                    : Optional.empty();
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

    /** Returns why an endpoint cannot keep its addresses. In a swarm, the managers' allocations decide instead. */
    public Optional<String> lossOf(Attachment endpoint) {
        ClusterMember member = membership.member().orElse(null);
        if (member == null || membership.managers().isPresent()) {
            return Optional.empty();
        }
        String key = RowKey.of(network.vni(), endpoint.name());
        synchronized (lock) {
            return conflicts.lossOf(new Claim(false, member.generation(), node, key, endpoint.record()));
        }
    }

    /** Returns why the named service, wherever it is defined, cannot keep its virtual IPs. */
    public Optional<String> lossOfService(String name) {
        synchronized (lock) {
            return Optional.ofNullable(conflicts.definitions().oldest(NameInNetwork.of(network.vni(), name)))
                    .flatMap(this::lossOf);
        }
    }

    /** Returns why a service cannot keep its virtual IPs. */
    public Optional<String> lossOf(ServiceRecord service) {
        synchronized (lock) {
            return membership.managers().isPresent() ? Optional.empty() : conflicts.lossOf(service);
        }
    }
}
