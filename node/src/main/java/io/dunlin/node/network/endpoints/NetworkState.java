package io.dunlin.node.network.endpoints;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.node.state.services.ServiceDefinitions;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the parts of one network share: its definition, its endpoints, and the owner of each address. Thread-safe. */
public final class NetworkState {
    private static final GatewayRules NO_GATEWAY = GatewayRules.DEFAULT.allow(List.of());

    private final NodeLock lock;
    private final AddressAuthority authority;
    private final NetworkSpec spec;
    private final Vni vni;
    private final int mtu;
    private final SubnetPlan plan;
    private final ZoneSpec zone;

    @GuardedBy("lock")
    private final NodeRoutes routes;

    @GuardedBy("lock")
    private final GossipedPeers peers;

    @GuardedBy("lock")
    private final ServiceDefinitions definitions;

    @GuardedBy("lock")
    private final Map<String, Attachment> endpoints = new LinkedHashMap<>();

    /** The names of the local and static endpoints. */
    @GuardedBy("lock")
    private final Set<String> names = new HashSet<>();

    @GuardedBy("lock")
    private final Map<IpAddress, String> owners = new HashMap<>();

    /** The addresses of local endpoints that are cut off. Gossip decides their routes. */
    @GuardedBy("lock")
    private final Set<IpAddress> yielded = new HashSet<>();

    /** Volatile for the lookup of callers, which must not answer for a later network with the same VNI. */
    private volatile boolean isClosed;

    private volatile NetworkOptions options;

    /**
     * Creates the state of an empty network.
     *
     * @param spec the complete specification, with VNI and subnets
     */
    public NetworkState(
            NodeEnvironment env,
            NodeLock lock,
            AddressAuthority addresses,
            NodeRoutes routes,
            GossipedPeers peers,
            ServiceDefinitions definitions,
            NetworkSpec spec) {
        this.lock = lock;
        this.authority = addresses;
        this.routes = routes;
        this.peers = peers;
        this.definitions = definitions;
        this.spec = spec;
        this.mtu = NetworkMtu.of(spec, env.underlayMtu(), env.dataPath().isIpv4());
        this.options = addresses.options(spec.name());
        this.vni = Objects.requireNonNull(spec.vni());
        this.plan = new SubnetPlan(spec, vni, addresses.gateways(spec.name()), mtu);
        this.zone = new ZoneSpec(
                spec.name(),
                spec.subnets(),
                spec.isInternal(),
                env.config().names().ttlSeconds());
    }

    public NetworkSpec spec() {
        return spec;
    }

    public String name() {
        return spec.name();
    }

    public NetworkOptions options() {
        return options;
    }

    /** Sets the network's egress rules on this node, or removes them. Call this under the node's lock. */
    public void setEgress(@Nullable GatewayRules rules) {
        NetworkOptions inherited = authority.options(spec.name());
        options = rules == null ? inherited : inherited.egress(rules);
    }

    /** Returns a node whose egress rules leave the network without a gateway here, because this node has none. Lock-free. */
    public Optional<String> closingNode() {
        return options.egress().isPresent() ? Optional.empty() : authority.egressHolder(spec.name());
    }

    /** Waits until {@link #closingNode} is known, which it may not be just after the start. Do not hold the node's lock. */
    public void awaitClosingNode() {
        if (options.egress().isEmpty()) {
            authority.awaitEgressHolders();
        }
    }

    /** Returns the egress rules that an endpoint must pass besides the node's. Lock-free. */
    public List<GatewayRules> egressOf(EndpointOptions endpoint) {
        Optional<GatewayRules> ofNetwork =
                options.egress().or(() -> authority.egressHolder(spec.name()).map(_ -> NO_GATEWAY));
        return Stream.concat(ofNetwork.stream(), endpoint.egress().stream()).toList();
    }

    public Vni vni() {
        return vni;
    }

    public int mtu() {
        return mtu;
    }

    public SubnetPlan plan() {
        return plan;
    }

    public ZoneSpec zone() {
        return zone;
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Marks the network as closed, before its endpoints are detached. Call this under the node's lock. */
    public void markClosed() {
        isClosed = true;
    }

    public void requireOpen() {
        if (isClosed) {
            throw new RefusedException(Reason.CLOSED, "network \"" + spec.name() + "\" is closed");
        }
    }

    /** Returns the endpoints on this node, in the order in which they were attached. */
    public List<Attachment> endpoints() {
        synchronized (lock) {
            return List.copyOf(endpoints.values());
        }
    }

    public @Nullable Attachment endpoint(String name) {
        synchronized (lock) {
            return endpoints.get(name);
        }
    }

    public void add(Attachment endpoint) {
        synchronized (lock) {
            endpoints.put(endpoint.name(), endpoint);
        }
    }

    /** Removes a local endpoint, but not its addresses. Returns false if it has been removed before. */
    public boolean remove(Attachment endpoint) {
        synchronized (lock) {
            return endpoints.remove(endpoint.name(), endpoint);
        }
    }

    /** Returns the gossiped endpoints whose names pass the filter, sorted by name and then by node. */
    public List<PeerEndpoint> peerEndpoints(Predicate<String> nameFilter) {
        synchronized (lock) {
            return peers.endpoints(vni, claim -> nameFilter.test(RowKey.name(claim.key()))).stream()
                    .map(claim -> new PeerEndpoint(
                            RowKey.name(claim.key()),
                            claim.owner(),
                            claim.endpoint().addresses(),
                            claim.isRetained()))
                    .toList();
        }
    }

    /** Returns the endpoints that are retained for failed nodes. */
    public List<Claim> retainedEndpoints() {
        synchronized (lock) {
            return peers.endpoints(vni, Claim::isRetained);
        }
    }

    /** Returns whether this node routes the addresses of a gossiped endpoint to that endpoint. */
    public boolean isRoutedTo(PeerEndpoint endpoint) {
        synchronized (lock) {
            for (IpAddress address : endpoint.addresses()) {
                Claim holder = peers.routedClaim(vni, address);
                if (holder == null
                        || !RowKey.name(holder.key()).equals(endpoint.name())
                        || definitions.ownerOf(vni, address) != null) {
                    return false;
                }
            }
            return true;
        }
    }

    public int peerEndpointCount() {
        synchronized (lock) {
            return peers.count(vni);
        }
    }

    public void requireFree(String name, List<IpAddress> addresses) {
        synchronized (lock) {
            requireOpen();
            if (names.contains(name)) {
                throw new RefusedException(
                        Reason.NAME_IN_USE, "network \"" + spec.name() + "\" already has an endpoint \"" + name + "\"");
            }
            requireUnowned(name, addresses);
        }
    }

    /** Checks that the addresses are assignable, and that no service and no other local or static endpoint has them. */
    public void requireUnowned(String name, List<IpAddress> addresses) {
        synchronized (lock) {
            for (IpAddress address : addresses) {
                String subject = "endpoint \"" + name + "\"";
                plan.require(subject, address);
                String owner = owners.get(address);
                if (owner != null && !owner.equals(name)) {
                    throw new RefusedException(
                            Reason.ADDRESS_IN_USE,
                            subject + ": address " + address + " is already used by endpoint \"" + owner + "\"");
                }
                NameInNetwork service = definitions.ownerOf(vni, address);
                if (service != null) {
                    throw new RefusedException(
                            Reason.ADDRESS_IN_USE,
                            subject + ": address " + address + " is the VIP of service \"" + service.lowerCase()
                                    + "\"");
                }
            }
        }
    }

    /**
     * Assigns addresses to a local or statically configured endpoint, and routes them to it, whatever other nodes
     * announce.
     */
    public void assign(String owner, List<IpAddress> addresses, Function<IpAddress, Route> route) {
        synchronized (lock) {
            names.add(owner);
            for (IpAddress address : addresses) {
                owners.put(address, owner);
                yielded.remove(address);
                routes.edit(table -> table.putRoute(vni, address, route.apply(address)));
            }
            peers.taken(vni, addresses);
        }
    }

    /**
     * Ends all traffic of a local endpoint before it returns, and lets gossip route its addresses. No other local endpoint
     * gets them until they are released.
     */
    public void cutOff(List<IpAddress> addresses) {
        synchronized (lock) {
            yielded.addAll(addresses);
            // This undoes an assignment that the same change has queued.
            routes.edit(table -> addresses.forEach(address -> table.removeRoute(vni, address)));
            routes.suspend(vni, Set.copyOf(addresses));
        }
    }

    /**
     * Releases addresses. If another node announces an endpoint with one of these addresses, traffic is then routed to
     * that endpoint. Idempotent.
     */
    public void release(String owner, List<IpAddress> addresses) {
        synchronized (lock) {
            peers.released(vni, addresses);
            for (IpAddress address : addresses) {
                if (owner.equals(owners.get(address))) {
                    routes.edit(table -> table.removeRoute(vni, address));
                    owners.remove(address);
                    yielded.remove(address);
                }
            }
            names.remove(owner);
        }
    }

    /** Returns whether a local or remote endpoint uses the address. */
    public boolean isTaken(IpAddress address) {
        synchronized (lock) {
            return owners.containsKey(address) || peers.isClaimed(vni, address);
        }
    }

    /** Returns whether the address could be assigned, but belongs to no endpoint and no service. */
    public boolean isUnassigned(IpAddress address) {
        synchronized (lock) {
            return plan.admits(address) && !isTaken(address) && definitions.ownerOf(vni, address) == null;
        }
    }

    /**
     * Returns a view of the network's addresses for validating gossiped endpoints. It reports which addresses are
     * assignable, and which are in use by a local or static endpoint.
     */
    public GossipedPeers.Addresses addresses() {
        return new GossipedPeers.Addresses() {
            @Override
            public boolean admits(IpAddress address) {
                return plan.admits(address);
            }

            @Override
            public boolean isTaken(IpAddress address) {
                synchronized (lock) {
                    return owners.containsKey(address) && !yielded.contains(address);
                }
            }
        };
    }
}
