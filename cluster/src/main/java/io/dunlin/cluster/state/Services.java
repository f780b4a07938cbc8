package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.Requester;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The service table of the cluster state, including each service's virtual IPs and published ports. Not thread-safe.
 */
final class Services {
    private final IpamState pools;
    private final Networks networks;
    private final SortedMap<String, ServiceEntry> byId = new TreeMap<>();

    Services(IpamState pools, Networks networks) {
        this.pools = pools;
        this.networks = networks;
    }

    Collection<ServiceEntry> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    Optional<ServiceEntry> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns the first service in a network, if any. A network that still has services cannot be removed. */
    Optional<ServiceEntry> firstIn(String network) {
        return byId.values().stream()
                .filter(service -> service.network().equals(network))
                .findFirst();
    }

    Outcome create(ServiceEntry requested, long nowMillis) {
        Optional<NetworkEntry> network = networks.find(requested.network());
        if (network.isEmpty()) {
            return Networks.notFound(requested.network());
        }
        boolean isTaken = byId.values().stream()
                .anyMatch(each -> each.id().equals(requested.id())
                        || each.network().equals(requested.network())
                                && each.name().equalsIgnoreCase(requested.name()));
        if (isTaken) {
            return Outcome.rejected(
                    Reason.EXISTS,
                    "network " + network.get().name() + " already has a service named " + requested.name());
        }
        var published = new PublishedPorts(requested, byId.values());
        Optional<Outcome> rejection =
                published.conflict().or(() -> Networks.checkInSubnets(network.get(), requested.vips()));
        if (rejection.isPresent()) {
            return rejection.get();
        }
        Optional<List<PublishedPort>> ports = published.numbered();
        if (ports.isEmpty()) {
            return noPort(requested);
        }
        var transaction = new PoolTransaction(pools, nowMillis);
        List<Address> vips = requested.hasVip()
                ? networks.allocate(network.get(), requesterOfVips(requested), requested.vips(), transaction)
                : List.of();
        if (transaction.refusal().isPresent()) {
            transaction.rollBack();
            return Networks.rejected(
                    "service " + requested.name(), transaction.refusal().get());
        }
        byId.put(requested.id(), requested.vips(vips).publish(ports.get()));
        return Outcome.DONE;
    }

    private static Outcome noPort(ServiceEntry requested) {
        return Outcome.rejected(
                Reason.EXHAUSTED,
                "service " + requested.name()
                        + ": no free port is available for automatic assignment: specify one with published=PORT");
    }

    Outcome update(UpdateService command) {
        ServiceEntry before = byId.get(command.service());
        if (before == null) {
            return notFound(command.service());
        }
        ServiceEntry requested = before.publish(command.ports()).settings(command.settings());
        var published = new PublishedPorts(requested, byId.values());
        Optional<Outcome> rejection = published.conflict();
        if (rejection.isPresent()) {
            return rejection.get();
        }
        Optional<List<PublishedPort>> ports = published.numbered();
        ports.ifPresent(all -> byId.put(requested.id(), requested.publish(all)));
        return ports.isPresent() ? Outcome.DONE : noPort(requested);
    }

    Outcome remove(String id, long nowMillis) {
        ServiceEntry service = byId.remove(id);
        if (service == null) {
            return notFound(id);
        }
        networks.find(service.network())
                .ifPresent(network ->
                        networks.release(network, new Allocation(requesterOfVips(service), service.vips()), nowMillis));
        return Outcome.DONE;
    }

    void onSecretRemoved(String name) {
        byId.replaceAll((_, service) -> service.withoutSecret(name));
    }

    private static Outcome notFound(String id) {
        return Outcome.rejected(Reason.NOT_FOUND, "service " + id + " not found");
    }

    private static Requester requesterOfVips(ServiceEntry service) {
        return new Requester("vip:" + service.id());
    }

    // ------------------------------------------------------------------ encoding

    void write(ByteWriter out) {
        out.list(byId.values(), (each, service) -> service.write(each));
    }

    static Services read(ByteReader in, IpamState pools, Networks networks) {
        var services = new Services(pools, networks);
        in.list(ServiceEntry::read).forEach(service -> services.byId.put(service.id(), service));
        return services;
    }
}
