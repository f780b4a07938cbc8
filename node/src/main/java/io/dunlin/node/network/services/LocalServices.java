package io.dunlin.node.network.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.lb.Service;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.RestrictedServiceSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.runtime.FacadeSlot;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The services of one network that this node has created or joined, and therefore announces. Thread-safe. */
public final class LocalServices {
    private static final PrintableLog LOG = PrintableLog.of(LocalServices.class);

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final ServicePolicies policies;
    private final SelfAssignment assignment;

    @GuardedBy("lock")
    private final KnownServices known;

    @GuardedBy("lock")
    private final Map<NameInNetwork, Announced> services = new LinkedHashMap<>();

    @GuardedBy("lock")
    private final Set<NameInNetwork> creating = new HashSet<>();

    @GuardedBy("lock")
    private final LogOnce warned = new LogOnce();

    public LocalServices(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            ServicePolicies policies,
            SelfAssignment assignment,
            KnownServices known) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.policies = policies;
        this.assignment = assignment;
        this.known = known;
    }

    /** One service that this node announces. */
    public final class Announced {
        private final FacadeSlot facade = new FacadeSlot();

        private final Declaration declaration;

        private Announced(Declaration declaration) {
            this.declaration = declaration;
        }

        public ServiceRecord record() {
            return declaration.record();
        }

        public List<IpAddress> vips() {
            return assignment.vipsOf(record().spec().name());
        }

        public FacadeSlot facade() {
            return facade;
        }

        /** Withdraws the service from gossip, but keeps it on this node. Returns whether it has flows. */
        public boolean drain() {
            synchronized (lock) {
                ServiceRecord record = record();
                if (equals(services.get(nameOf(record.spec())))) {
                    membership.member().ifPresent(member -> member.withdrawService(record.key()));
                }
                return known.status(nameOf(record.spec())).stream()
                        .flatMap(status -> status.backends().stream())
                        .anyMatch(backend -> backend.flows() > 0);
            }
        }

        /** Stops announcing the service. Idempotent. */
        public void close() {
            synchronized (lock) {
                try (var _ = lock.change()) {
                    ServiceRecord record = record();
                    if (!services.remove(nameOf(record.spec()), this)) {
                        return;
                    }
                    known.announce(record.key(), null);
                    membership.member().ifPresent(member -> member.withdrawService(record.key()));
                    declaration.close();
                }
            }
        }
    }

    /** Creates the service, or joins an existing service with the same name. */
    public Announced add(ServiceSpec requested) throws IOException {
        NameInNetwork name = nameOf(requested);
        synchronized (lock) {
            network.requireOpen();
            if (!creating.add(name)) {
                throw new RefusedException(
                        Reason.NAME_IN_USE,
                        "network \"" + network.name() + "\": service \"" + requested.name()
                                + "\" is already being created");
            }
        }
        try {
            Announced joined = joinIfExists(requested, name);
            return joined == null ? create(requested, name) : joined;
        } finally {
            synchronized (lock) {
                creating.remove(name);
            }
        }
    }

    /** Sets the service's policy and adds the service. If that fails, the previous policy is restored. */
    public Announced add(RestrictedServiceSpec requested) throws IOException {
        ServiceSpec spec = requested.spec();
        AccessPolicy previous;
        synchronized (lock) {
            try (var _ = lock.change()) {
                // A request that is bound to fail must not change the rules, even briefly.
                requireFree(spec, nameOf(spec));
                ServiceRecord existing = known.definitions().oldest(nameOf(spec));
                if (existing != null) {
                    requireMatching(spec, existing);
                }
                previous = policies.get(spec.name());
                policies.set(spec.name(), requested.policy());
            }
        }
        try {
            return add(spec);
        } catch (IOException | RuntimeException e) {
            synchronized (lock) {
                try (var _ = lock.change()) {
                    policies.restore(spec.name(), requested.policy(), previous);
                }
            }
            throw e;
        }
    }

    /**
     * Joins an existing service with the given name, so that this node also announces the service through gossip.
     * Returns null if no node in the cluster announces that service.
     */
    private @Nullable Announced joinIfExists(ServiceSpec requested, NameInNetwork name) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                requireFree(requested, name);
                ServiceRecord existing = known.definitions().oldest(name);
                return existing == null ? null : join(requested, existing);
            }
        }
    }

    private Announced create(ServiceSpec requested, NameInNetwork name) throws IOException {
        boolean isVip = requested.mode() == Service.Mode.VIP;
        String holder = HolderNames.ofVips(requested.name());
        // The allocation may block, so it precedes the change.
        List<IpAddress> vips = isVip ? assignment.allocate(holder, requested.vips()) : List.of();
        try {
            synchronized (lock) {
                try (var _ = lock.change()) {
                    // Another node may have created the service while the virtual IPs were being allocated.
                    Announced joined = joinIfExists(requested, name);
                    if (joined != null) {
                        return joined;
                    }
                    long now = env.wallClock().getAsLong();
                    var created = new ServiceRecord(
                            network.vni(),
                            ServiceConflicts.with(requested, requested.name(), vips),
                            env.name(),
                            now,
                            isVip
                                    ? assignment.rankOfVips(
                                            requested.name(), requested.vips().isEmpty(), now)
                                    : null);
                    return register(requested, created, vips);
                }
            }
        } catch (RuntimeException e) {
            membership.addresses().abandon(network.name(), holder);
            throw e;
        }
    }

    @GuardedBy("lock")
    private Announced join(ServiceSpec requested, ServiceRecord existing) {
        requireMatching(requested, existing);
        return register(requested, existing, List.of());
    }

    private void requireMatching(ServiceSpec requested, ServiceRecord existing) {
        if (!ServiceConflicts.matches(requested, existing.spec())) {
            throw new RefusedException(
                    Reason.MISMATCH,
                    "network \"" + network.name() + "\" already has a different service \""
                            + requested.name() + "\", created by node \"" + existing.creator() + "\": existing: "
                            + ServiceConflicts.describe(existing.spec())
                            + "; requested: " + ServiceConflicts.describe(requested));
        }
    }

    @GuardedBy("lock")
    private Announced register(ServiceSpec requested, ServiceRecord record, List<IpAddress> claimed) {
        NameInNetwork name = nameOf(requested);
        var service = new Announced(new Declaration(
                env, assignment, record, claimed, requested.vips().isEmpty(), this::announce, () -> isDeclared(name)));
        services.put(name, service);
        announce(record);
        service.declaration.resolveConflict();
        policies.onServicesDeclared();
        return service;
    }

    private boolean isDeclared(NameInNetwork name) {
        synchronized (lock) {
            return services.containsKey(name) || creating.contains(name);
        }
    }

    private void announce(ServiceRecord record) {
        synchronized (lock) {
            known.announce(record.key(), record);
            ClusterMember member = membership.member().orElse(null);
            if (member == null) {
                return;
            }
            if (membership
                    .addresses()
                    .distributesService(network.name(), record.spec().name())) {
                member.withdrawService(record.key()); // An earlier definition may have been announced.
            } else {
                member.announce(record);
            }
        }
    }

    /**
     * Resolves service name conflicts: if another node created an equivalent service with the same name earlier, the
     * local service adopts that older definition, unless a better row holds its virtual IPs.
     */
    public void adoptOlderDefinitions() {
        synchronized (lock) {
            known.definitions().contestedNames().forEach(name -> {
                Announced service = services.get(name);
                if (service == null) {
                    return;
                }
                ServiceRecord own = service.record();
                ServiceRecord oldest = known.definitions().oldest(name);
                if (oldest == null || !oldest.isOlderThan(own)) {
                    return;
                }
                if (ServiceConflicts.isEquivalent(own.spec(), oldest.spec())) {
                    service.declaration.adopt(oldest);
                } else if (warned.isNew(name.lowerCase() + " of " + oldest.creator())) {
                    LOG.warn(
                            "node {}: there are two services {} in network {}: the local service ({}) is newer, and is ignored as long as the service created by node {} exists ({})",
                            env.name(),
                            own.spec().name(),
                            network.name(),
                            ServiceConflicts.describe(own.spec()),
                            oldest.creator(),
                            ServiceConflicts.describe(oldest.spec()));
                }
            });
        }
    }

    /** Moves the services that have lost a conflict to free virtual IPs, and claims those of the others. Call this within a change. */
    public void resolveConflicts() {
        synchronized (lock) {
            services.values().forEach(service -> service.declaration.resolveConflict());
        }
    }

    public List<ServiceRecord> records() {
        synchronized (lock) {
            return services.values().stream().map(Announced::record).toList();
        }
    }

    /** Removes all services that this node announces in the network. */
    public void close() {
        synchronized (lock) {
            List.copyOf(services.values()).forEach(Announced::close);
        }
    }

    /** Returns the service with the given name, ignoring case, if this node announces it. */
    public Optional<Announced> own(String name) {
        synchronized (lock) {
            return Optional.ofNullable(services.get(NameInNetwork.of(network.vni(), name)));
        }
    }

    @GuardedBy("lock")
    private void requireFree(ServiceSpec requested, NameInNetwork name) {
        network.requireOpen();
        if (services.containsKey(name)) {
            throw new RefusedException(
                    Reason.NAME_IN_USE,
                    "network \"" + network.name() + "\" already has a service \"" + requested.name() + "\"");
        }
        for (IpAddress vip : requested.vips()) {
            network.plan().require("service \"" + requested.name() + "\"", vip);
            NameInNetwork other = known.definitions().ownerOf(network.vni(), vip);
            if (other != null && !other.equals(name)) {
                throw new RefusedException(
                        Reason.ADDRESS_IN_USE,
                        "service \"" + requested.name() + "\": address " + vip + " is the VIP of service \""
                                + other.lowerCase() + "\": choose another address");
            }
            if (network.isTaken(vip)) {
                throw new RefusedException(
                        Reason.ADDRESS_IN_USE,
                        "service \"" + requested.name() + "\": address " + vip
                                + " is in use by an endpoint: choose another address");
            }
        }
    }

    private NameInNetwork nameOf(ServiceSpec spec) {
        return NameInNetwork.of(network.vni(), spec.name());
    }
}
