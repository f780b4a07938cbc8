package io.dunlin.node.edge.dns;

import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the workloads that are attached to several networks, so that the DNS server of one network can resolve names
 * in all of those networks, and a UDP reply can be moved to its request's network. All endpoints in one network namespace belong to the same workload. A workload resolves no
 * names of a network in which it is isolated. Modified under the node's lock, and read by the worker threads.
 */
public final class WorkloadNetworks {
    private final Map<EndpointSpec.Place, List<Attached>> byPlace = new HashMap<>();
    private final Set<Attached> isolated = new HashSet<>();

    /**
     * The additional networks of each workload that has several or is isolated, keyed by VNI and IP address. The map is
     * an immutable snapshot that is replaced on each change.
     */
    private volatile AddressMap<OtherNetworks> others = AddressMap.empty();

    /**
     * The additional networks that a workload is attached to, and a DNS zone that merges the names of all its networks.
     * The zone is cached until the service directory changes.
     */
    private static final class OtherNetworks {
        private final Vni own;
        private final List<Vni> networks;

        private final List<Sibling> siblings;

        /** The networks in which the workload is isolated. */
        private final List<Vni> hidden;

        private volatile @Nullable CachedZone cached;

        private record CachedZone(ServiceDirectory directory, Zone zone) {}

        OtherNetworks(Vni own, List<Vni> networks, List<Vni> hidden, List<Sibling> siblings) {
            this.siblings = siblings;
            this.own = own;
            this.hidden = hidden;
            this.networks = networks;
        }

        Zone zone(ServiceDirectory current, Zone primary) {
            CachedZone last = cached;
            if (last == null || last.directory != current) {
                List<Zone> additional = networks.stream()
                        .filter(network -> !hidden.contains(network))
                        .map(network -> current.zone(network.value()))
                        .filter(Objects::nonNull)
                        .toList();
                Zone visible = hidden.contains(own) ? Zone.of(primary.spec()) : primary;
                last = new CachedZone(current, visible.beside(additional));
                cached = last;
            }
            return last.zone;
        }
    }

    /** An address of a workload in another of its networks. */
    public record Sibling(Vni network, IpAddress address) {}

    private record Attached(Vni network, String name, List<IpAddress> addresses) {
        static Attached of(Vni network, EndpointSpec endpoint) {
            return new Attached(network, endpoint.name(), endpoint.addresses());
        }
    }

    void attached(Vni network, EndpointSpec endpoint) {
        if (!(endpoint.place() instanceof EndpointSpec.Place.InMemory)) { // in-memory endpoints share no namespace
            List<Attached> attachments = byPlace.computeIfAbsent(endpoint.place(), _ -> new ArrayList<>());
            attachments.add(Attached.of(network, endpoint));
            reindex(attachments, others.edit());
        }
    }

    /** Hides the names of an attached endpoint's network from its workload. */
    void isolate(Vni network, EndpointSpec endpoint) {
        Attached attached = Attached.of(network, endpoint);
        isolated.add(attached);
        reindex(byPlace.getOrDefault(endpoint.place(), List.of(attached)), others.edit());
    }

    void detached(Vni network, EndpointSpec endpoint) {
        List<Attached> attachments = byPlace.getOrDefault(endpoint.place(), new ArrayList<>());
        Attached removed = Attached.of(network, endpoint);
        boolean wasIsolated = isolated.remove(removed);
        if (attachments.remove(removed) || wasIsolated) {
            AddressMap.Edit<OtherNetworks> edit = others.edit();
            removed.addresses().forEach(address -> edit.remove(network.value(), address.high(), address.low()));
            reindex(attachments, edit);
            if (attachments.isEmpty()) {
                byPlace.remove(endpoint.place());
            }
        }
    }

    private void reindex(List<Attached> attachments, AddressMap.Edit<OtherNetworks> edit) {
        List<Vni> all = attachments.stream().map(Attached::network).distinct().toList();
        List<Vni> hidden = attachments.stream()
                .filter(isolated::contains)
                .map(Attached::network)
                .toList();
        for (Attached each : attachments) {
            List<Vni> additional = all.stream()
                    .filter(network -> !network.equals(each.network()))
                    .toList();
            for (IpAddress address : each.addresses()) {
                if (additional.isEmpty() && hidden.isEmpty()) {
                    edit.remove(each.network().value(), address.high(), address.low());
                } else {
                    edit.put(
                            each.network().value(),
                            address.high(),
                            address.low(),
                            new OtherNetworks(
                                    each.network(), additional, hidden, siblings(attachments, each, address)));
                }
            }
        }
        others = edit.commit();
    }

    private static List<Sibling> siblings(List<Attached> attachments, Attached own, IpAddress address) {
        return attachments.stream()
                .filter(other -> !other.network().equals(own.network()))
                .flatMap(other -> other.addresses().stream().map(each -> new Sibling(other.network(), each)))
                .filter(sibling -> sibling.address().isIpv4() == address.isIpv4())
                .toList();
    }

    /** Returns a workload's addresses of the same IP version in its other networks. Thread-safe and allocation-free. */
    public List<Sibling> siblings(int vni, long high, long low) {
        OtherNetworks additional = others.get(vni, high, low);
        return additional == null ? List.of() : additional.siblings;
    }

    /** Returns whether every workload on this node resolves exactly the names of one network. Thread-safe. */
    boolean hasOnlyPlainWorkloads() {
        return others.size() == 0;
    }

    /**
     * Looks up a workload by network and address, and returns the other networks that it is attached to, in attachment
     * order. Thread-safe.
     */
    List<Vni> otherNetworks(Vni network, IpAddress address) {
        OtherNetworks additional = others.get(network.value(), address.high(), address.low());
        return additional == null ? List.of() : additional.networks;
    }

    /**
     * Returns a DNS zone with all names that a workload can resolve. Thread-safe; allocates only after the service
     * directory has changed.
     *
     * @param primary the DNS zone of the network in which the query was received
     */
    Zone zoneOf(IpAddress workload, int vni, Zone primary, ServiceDirectory current) {
        OtherNetworks additional = others.get(vni, workload.high(), workload.low());
        return additional == null ? primary : additional.zone(current, primary);
    }
}
