package io.dunlin.node.network.endpoints;

import static java.util.stream.Collectors.toMap;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.RemoteSpec;
import io.dunlin.node.runtime.FacadeSlot;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.security.KeyPolicy;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** The statically configured endpoints of one network that are behind other VTEPs. Thread-safe. */
public final class StaticRemotes {
    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final Predicate<IpAddress> hasStaticKeys;
    private final NetworkState network;
    private final GroupDirectory groups;

    @GuardedBy("lock")
    private final KnownServices services;

    @GuardedBy("lock")
    private final Map<String, Remote> remotes = new LinkedHashMap<>();

    public StaticRemotes(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            Predicate<IpAddress> hasStaticKeys,
            NetworkState network,
            KnownServices services,
            GroupDirectory groups) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.hasStaticKeys = hasStaticKeys;
        this.network = network;
        this.services = services;
        this.groups = groups;
    }

    public final class Remote {
        private final RemoteSpec spec;
        private final FacadeSlot facade = new FacadeSlot();

        @GuardedBy("lock")
        private boolean isReleased;

        private Remote(RemoteSpec spec) {
            this.spec = spec;
        }

        public RemoteSpec spec() {
            return spec;
        }

        public FacadeSlot facade() {
            return facade;
        }

        /** Removes the endpoint. Idempotent. After a failure, the endpoint stays listed until a later call completes. */
        public void close() {
            synchronized (lock) {
                if (equals(remotes.get(spec.name()))) {
                    try (var _ = lock.change()) {
                        release();
                    }
                    remotes.remove(spec.name(), this);
                }
            }
        }

        /** The name is released last, because another endpoint may take it at once. */
        @GuardedBy("lock")
        private void release() {
            if (!isReleased) {
                groups.setStatic(network.vni(), Objects.requireNonNull(spec.vtep()), spec.name(), false);
                services.detached("", spec.name(), recordOf(spec));
                membership.addresses().detach(network.name(), spec.name());
                network.release(spec.name(), spec.addresses());
                isReleased = true;
            }
        }
    }

    public List<Remote> all() {
        synchronized (lock) {
            return List.copyOf(remotes.values());
        }
    }

    /** Adds the endpoints in one change, or none if one is rejected. What an {@code Error} leaves behind can be closed. */
    public List<Remote> add(List<RemoteSpec> specs) {
        var known = new ArrayList<Remote>(specs.size());
        synchronized (lock) {
            try (var _ = lock.change()) {
                try {
                    specs.forEach(each -> known.add(addOne(each)));
                    var byName = specs.stream().collect(toMap(RemoteSpec::name, RemoteSpec::addresses));
                    membership.addresses().claimStatic(network.name(), byName);
                    return List.copyOf(known);
                } catch (RuntimeException e) {
                    known.forEach(Remote::close);
                    throw e;
                }
            }
        }
    }

    @GuardedBy("lock")
    private Remote addOne(RemoteSpec remote) {
        IpAddress vtep = requireVtep(remote);
        if (remote.addresses().isEmpty()) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\" has no address: specify one in "
                    + network.spec().subnets());
        }
        network.requireFree(remote.name(), remote.addresses());
        // A program that asks for encryption explicitly may set the keys later, and health reports them missing until
        // then.
        if (network.spec().encryption() == NetworkSpec.Encryption.DEFAULT && !hasStaticKeys.test(vtep)) {
            throw new IllegalArgumentException(KeyPolicy.remoteWithoutKeys(network.name(), remote.name(), vtep));
        }
        var known = new Remote(remote);
        remotes.put(remote.name(), known);
        MacAddress mac = remote.mac();
        var route = mac == null ? new Route.Remote(vtep) : new Route.Remote(vtep, mac.bits());
        network.assign(remote.name(), remote.addresses(), _ -> route);
        groups.setStatic(network.vni(), vtep, remote.name(), true);
        services.attached("", remote.name(), recordOf(remote));
        return known;
    }

    /** Returns an endpoint record for a static remote endpoint. The record is used only for DNS resolution. */
    private EndpointRecord recordOf(RemoteSpec remote) {
        List<IpAddress> some =
                remote.addresses().stream().limit(EndpointRecord.MAX_ADDRESSES).toList();
        return new EndpointRecord(network.vni(), 0, some);
    }

    private IpAddress requireVtep(RemoteSpec remote) {
        IpAddress vtep = remote.vtep();
        if (vtep == null) {
            throw new IllegalArgumentException(
                    "endpoint \"" + remote.name() + "\" has no VTEP: specify the underlay address of its VTEP");
        }
        if (vtep.toInetAddress().isMulticastAddress() || vtep.toInetAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException(
                    "endpoint \"" + remote.name() + "\": VTEP " + vtep + " is not a unicast address");
        }
        IpAddress own = env.dataPath();
        if (vtep.equals(own)) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\": VTEP " + vtep
                    + " is this node's own address: attach the endpoint instead");
        }
        if (vtep.isIpv4() != own.isIpv4()) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\": VTEP " + vtep
                    + " and the node's data-path address " + own + " have different IP versions");
        }
        return vtep;
    }
}
