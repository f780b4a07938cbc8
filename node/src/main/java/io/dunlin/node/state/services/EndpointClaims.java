package io.dunlin.node.state.services;

import io.dunlin.lb.Backend;
import io.dunlin.lb.NamedEndpoint;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Indexes endpoints by name and by service. If several endpoints announce a name, it resolves to its
 * {@linkplain NameHolders holders}, but each keeps its own service membership. An endpoint whose node has failed is the last
 * resort for its name and its services, until it is {@linkplain SuspectedEndpoints given up}. Guarded by the node's lock.
 */
final class EndpointClaims {
    private static final Comparator<Claim> BY_NAME =
            Comparator.comparing(Claim::key).thenComparing(Claim.BEST_FIRST);

    /** The drain time of a suspected backend, which is never reached: {@link GracePeriods} decides when its flows end. */
    private static final Duration UNLIMITED = Duration.ofDays(365);

    private final AddressHolders holders;
    private final GracePeriods grace;
    private SortedMap<NameInNetwork, TreeSet<Claim>> byName = new TreeMap<>();
    private Map<NameInNetwork, TreeSet<Claim>> byService = new HashMap<>();
    private Map<Drained, Drain> drains = new HashMap<>();
    private final Map<Drained, NameInNetwork> removedWhileDraining = new HashMap<>();

    private record Drained(String owner, String key) {}

    private record Drain(ServiceRole role, long untilNanos) {}

    EndpointClaims(AddressHolders holders, GracePeriods grace) {
        this.grace = grace;
        this.holders = holders;
    }

    /** Takes over the endpoints of a copy. A backend that was already draining keeps its deadline. */
    void adopt(EndpointClaims copy) {
        copy.drains.replaceAll((backend, drain) -> {
            Drain before = drains.get(backend);
            return before != null && before.role().equals(drain.role()) ? before : drain;
        });
        byName = copy.byName;
        byService = copy.byService;
        drains = copy.drains;
        removedWhileDraining.clear();
    }

    static NameInNetwork nameOf(Claim claim) {
        return NameInNetwork.of(claim.endpoint().vni(), text(claim));
    }

    private static String text(Claim claim) {
        return RowKey.name(claim.key());
    }

    /**
     * Adds an endpoint to the indexes.
     *
     * @param changed the set that collects the names of services whose backends may have changed
     */
    void add(Claim claim, long nowNanos, Set<NameInNetwork> changed) {
        if (!LegalName.isLegal(text(claim))) {
            return;
        }
        NameInNetwork name = nameOf(claim);
        byName.computeIfAbsent(name, _ -> new TreeSet<>(Claim.BEST_FIRST)).add(claim);
        ServiceRole role = claim.endpoint().role();
        if (role != null) {
            for (NameInNetwork service : servicesOf(claim)) {
                byService.computeIfAbsent(service, _ -> new TreeSet<>(BY_NAME)).add(claim);
                changed.add(service);
            }
            trackDrain(claim, role, nowNanos);
        }
        if (claim.isRetained()) {
            grace.start(claim, nowNanos);
        }
    }

    /**
     * Tracks an endpoint's drain deadline. The drain timeout starts when this node first sees that the endpoint is
     * draining.
     */
    private void trackDrain(Claim claim, ServiceRole role, long nowNanos) {
        var drained = new Drained(claim.owner(), claim.key());
        Drain before = drains.get(drained);
        if (role.state() != Backend.State.DRAINING) {
            drains.remove(drained);
        } else if (before == null || !before.role().equals(role)) {
            drains.put(drained, new Drain(role, nowNanos + role.drain().toNanos()));
        }
    }

    /**
     * Removes an endpoint from the indexes.
     *
     * @param changed the set that collects the names of services whose backends may have changed
     */
    void leave(Claim claim, Set<NameInNetwork> changed) {
        NameInNetwork name = nameOf(claim);
        remove(byName, name, claim);
        grace.end(claim);
        ServiceRole role = claim.endpoint().role();
        if (role != null) {
            for (NameInNetwork service : servicesOf(claim)) {
                changed.add(service);
                remove(byService, service, claim);
            }
            if (role.state() == Backend.State.DRAINING) {
                removedWhileDraining.put(new Drained(claim.owner(), claim.key()), name);
            }
        }
    }

    /**
     * Discards the drain deadlines of removed endpoints, so that a later drain starts a new timeout. An endpoint that
     * was removed and then added again since the previous call keeps its deadline.
     */
    void expireDrainDeadlines() {
        removedWhileDraining.forEach((drained, name) -> {
            boolean isBack = claimsOf(name).stream()
                    .anyMatch(claim ->
                            claim.owner().equals(drained.owner()) && claim.key().equals(drained.key()));
            if (!isBack) {
                drains.remove(drained);
            }
        });
        removedWhileDraining.clear();
    }

    static List<NameInNetwork> servicesOf(Claim claim) {
        EndpointRecord endpoint = claim.endpoint();
        return endpoint.services().stream()
                .map(service -> NameInNetwork.of(endpoint.vni(), service))
                .toList();
    }

    private static <S extends Set<Claim>> void remove(Map<NameInNetwork, S> all, NameInNetwork name, Claim claim) {
        all.computeIfPresent(name, (_, claims) -> {
            claims.remove(claim);
            return claims.isEmpty() ? null : claims;
        });
    }

    Set<Claim> claimsOf(NameInNetwork name) {
        TreeSet<Claim> claims = byName.get(name);
        return claims == null ? Set.of() : claims;
    }

    Set<NameInNetwork> namesIn(Vni vni) {
        return NameInNetwork.allIn(vni, byName);
    }

    /**
     * Returns the backends of a service.
     *
     * @param network reports which addresses are assignable in the service's network
     * @param readiness receives the readiness of the backends that are not ready on all ports
     */
    List<Backend> backendsOf(
            NameInNetwork service, GossipedPeers.Addresses network, Map<Backend, Readiness> readiness) {
        var all = new ArrayList<Backend>();
        forEachBackend(service, network, (claim, backend) -> {
            all.add(backend);
            Readiness reported = readinessOf(claim, backend);
            if (!reported.equals(Readiness.READY)) {
                readiness.put(backend, reported);
            }
        });
        return all;
    }

    /** Passes each backend of a service to the action, with its announcement, sorted by name. */
    void forEachBackend(NameInNetwork service, GossipedPeers.Addresses network, BiConsumer<Claim, Backend> action) {
        Predicate<Backend> isDistinct = Backend.distinct();
        int count = 0;
        for (Claim claim : byService.getOrDefault(service, new TreeSet<>(BY_NAME))) {
            Backend backend = backend(claim, network);
            // Skip duplicate backends; the highest-priority announcement sorts first. Duplicates occur when an endpoint
            // moves, because its previous announcement remains briefly (or for an hour if the previous node failed).
            if (backend != null && count < Service.MAX_BACKENDS && isDistinct.test(backend)) {
                count++;
                action.accept(claim, backend);
            }
        }
    }

    /** Returns a view of the services that an endpoint announces, in any network. */
    Set<NameInNetwork> services() {
        return byService.keySet();
    }

    /**
     * Converts an announced endpoint to a load balancer backend, or returns null if the endpoint cannot be used as a
     * backend.
     */
    private @Nullable Backend backend(Claim claim, GossipedPeers.Addresses network) {
        ServiceRole role = claim.endpoint().role();
        List<IpAddress> addresses = reachable(claim, network);
        if (role == null || addresses.isEmpty() || !LegalName.isLegal(claim.owner())) {
            return null;
        }
        Drain drain = drains.get(new Drained(claim.owner(), claim.key()));
        long until = drain == null ? 0 : drain.untilNanos();
        var announced = new Backend(text(claim), addresses, claim.owner(), role.weight(), role.state(), until);
        if (!claim.isRetained()) {
            return announced;
        }
        if (!grace.isSuspected(claim)) {
            return announced.unhealthy();
        }
        return role.state() == Backend.State.HEALTHY
                ? announced.draining(grace.since(claim) + UNLIMITED.toNanos())
                : announced;
    }

    /** A backend that was excluded before its node failed stays excluded. */
    private static Readiness readinessOf(Claim claim, Backend backend) {
        ServiceRole role = claim.endpoint().role();
        if (role == null || claim.isRetained() && backend.state() == Backend.State.UNHEALTHY) {
            return Readiness.READY;
        }
        return claim.isRetained() && role.state() == Backend.State.HEALTHY
                ? role.readiness().asLastResort()
                : role.readiness();
    }

    /** Returns whether a service has a healthy backend on a live node. */
    boolean isServed(NameInNetwork service) {
        return byService.getOrDefault(service, new TreeSet<>(BY_NAME)).stream().anyMatch(claim -> {
            ServiceRole role = claim.endpoint().role();
            return !claim.isRetained() && role != null && role.state() == Backend.State.HEALTHY;
        });
    }

    /** Returns whether an endpoint on a live node has the name. */
    boolean isLive(NameInNetwork name) {
        return claimsOf(name).stream().anyMatch(claim -> !claim.isRetained());
    }

    /** Returns the state that users see. The backend of a failed node is unhealthy, even while it keeps its flows. */
    Backend.State reportedState(Vni vni, Backend backend) {
        boolean hasFailed = backend.state() == Backend.State.DRAINING
                && claimsOf(NameInNetwork.of(vni, backend.name())).stream()
                        .anyMatch(claim -> claim.isRetained() && claim.owner().equals(backend.node()));
        return hasFailed ? Backend.State.UNHEALTHY : backend.state();
    }

    /**
     * Returns the DNS entry for an endpoint name. The entry contains the addresses of all holders of this name that
     * are on live nodes, or else of those that are suspected. Returns null if there is no such endpoint.
     */
    @Nullable
    NamedEndpoint named(NameInNetwork name, GossipedPeers.Addresses network, Predicate<Claim> hasName) {
        var addresses = new LinkedHashSet<IpAddress>();
        String text = null;
        boolean isLive = isLive(name);
        for (Claim claim : claimsOf(name)) {
            if ((isLive ? !claim.isRetained() : grace.isSuspected(claim))
                    && hasName.test(claim)
                    && addresses.size() < Service.MAX_BACKENDS
                    && addresses.addAll(reachable(claim, network))) {
                text = text == null ? text(claim) : text;
            }
        }
        return text == null ? null : new NamedEndpoint(name.vni(), text, List.copyOf(addresses));
    }

    /**
     * Returns at most one IPv4 and one IPv6 address of the endpoint. For each IP version, this is the first address
     * that is assignable in the network, and that no other endpoint or service holds.
     */
    private List<IpAddress> reachable(Claim claim, GossipedPeers.Addresses network) {
        var addresses = new ArrayList<IpAddress>();
        for (IpAddress address : claim.endpoint().addresses()) {
            boolean isFirst = addresses.stream().noneMatch(other -> other.isIpv4() == address.isIpv4());
            if (isFirst && network.admits(address) && holders.isHeldBy(claim, address)) {
                addresses.add(address);
            }
        }
        return addresses;
    }
}
