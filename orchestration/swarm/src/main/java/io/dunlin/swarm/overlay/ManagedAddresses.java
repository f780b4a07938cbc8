package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.common.threads.Loop;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Usage;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.internal.InnerMtu;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Obtains networks and addresses from the swarm's managers. Existing allocations are stored on disk, so the node can
 * recover them while no manager is reachable. Only new allocations require a manager.
 */
final class ManagedAddresses implements AddressAuthority {
    /** The maximum time to wait for a committed change to appear in this node's assignments. */
    private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterMember membership;
    private final boolean isUnderlayIpv4;
    private final BooleanSupplier knowsCluster;
    private final Consumer<String> beforeAttach;
    private final AddressRequestQueue requests;
    private final HeldAddresses held = new HeldAddresses(this::claim);
    private final Consumer<Assignments> listener = this::onAssignments;
    private final AddressCollector collector;
    private final Loop cleaner;
    private volatile Runnable refusalListener = () -> {};

    /** The networks that the node has joined, keyed by the network name that the caller requested. */
    private final Map<String, NetworkEntry> open = new ConcurrentHashMap<>();

    /**
     * @param knowsCluster returns whether peer discovery is considered complete on this node
     * @param beforeAttach receives the name of a network once it is in the node's view, just before an endpoint gets its
     *     addresses there
     */
    ManagedAddresses(
            ClusterMember membership,
            Host host,
            IpAddress dataPath,
            BooleanSupplier knowsCluster,
            Consumer<String> beforeAttach) {
        this.membership = membership;
        this.isUnderlayIpv4 = dataPath.isIpv4();
        this.knowsCluster = knowsCluster;
        this.beforeAttach = beforeAttach;
        this.requests = new AddressRequestQueue(membership, host, this::onRejected);
        this.collector = new AddressCollector(requests);
        membership.addListener(listener);
        this.cleaner = host.supervisor()
                .loop("dunlin-address-cleanup-" + membership.node(), Loop.OnFailure.RESTART, () -> {
                    host.pause().sleep(AddressCollector.INTERVAL);
                    collect();
                    return true;
                });
        cleaner.start();
    }

    private void onAssignments(Assignments assignments) {
        collector.inherit(assignments.view());
        held.reconcile(assignments.view());
    }

    /** Sets the listener that runs after an endpoint has got a {@link #refusal}. It must not block. */
    void setRefusalListener(Runnable listener) {
        refusalListener = listener;
    }

    private void onRejected(AddressRequestQueue.Endpoint endpoint, List<Address> addresses, String reason) {
        held.onRejected(endpoint, addresses, reason);
        refusalListener.run();
    }

    private void claim(AddressRequestQueue.Endpoint endpoint, List<Address> addresses) {
        requests.put(endpoint, addresses);
    }

    /** Runs one round of the {@link AddressCollector}. */
    void collect() {
        view().ifPresent(collector::collect);
    }

    private Optional<NodeView> view() {
        return membership.assignments().map(Assignments::view);
    }

    // ------------------------------------------------------------------ networks

    @Override
    public List<NetworkSpec> open(List<NetworkSpec> requested) {
        var found = new ArrayList<NetworkEntry>();
        var completed = new ArrayList<NetworkSpec>();
        for (NetworkSpec spec : requested) {
            NetworkEntry entry = find(spec.name());
            completed.add(complete(spec, entry));
            found.add(entry);
        }
        for (int i = 0; i < requested.size(); i++) {
            open.put(requested.get(i).name(), found.get(i));
        }
        return completed;
    }

    private NetworkEntry find(String name) {
        Optional<NetworkEntry> known = view().stream()
                .flatMap(view -> view.networks().stream())
                .filter(network -> network.name().equalsIgnoreCase(name))
                .findFirst();
        try {
            return known.isPresent() ? known.get() : membership.network(name);
        } catch (IOException e) {
            throw ManagerFailures.ofLookup(e);
        }
    }

    /**
     * Fills in the requested network specification from the swarm's definition of that network.
     *
     * @throws RefusedException if the requested settings conflict with the swarm's definition
     */
    private NetworkSpec complete(NetworkSpec requested, NetworkEntry entry) {
        List<Cidr> subnets = entry.subnets().stream()
                .map(AddressPlan::subnet)
                .map(IpamAddresses::cidr)
                .toList();
        boolean isPlaintext = requested.encryption() == NetworkSpec.Encryption.REQUIRED && entry.isPlaintext();
        boolean conflicts = requested.vni() != null && requested.vni().value() != entry.vni()
                || !requested.subnets().isEmpty() && !new HashSet<>(requested.subnets()).equals(new HashSet<>(subnets))
                || isPlaintext;
        if (conflicts) {
            String message = "network \"" + requested.name() + "\" of the swarm has VNI " + entry.vni()
                    + " and "
                    + subnets + (entry.isPlaintext() ? ", plaintext" : "") + ", but was requested with "
                    + (requested.vni() == null ? "" : "VNI " + requested.vni() + " and ") + requested.subnets()
                    + (isPlaintext ? ", encrypted" : "")
                    + ": omit these settings, or create another network";
            throw isPlaintext
                    ? new RefusedException(Reason.MISMATCH, message, new PlaintextNetworkException(message))
                    : new RefusedException(Reason.MISMATCH, message);
        }
        // A network that awaits encryption is already opened as an encrypted one.
        boolean isEncrypted = !entry.isPlaintext();
        int mtu = entry.mtu() == 0 ? requested.mtu() : InnerMtu.of(entry.mtu(), isUnderlayIpv4, isEncrypted);
        return new NetworkSpec(
                requested.name(),
                new Vni(entry.vni()),
                subnets,
                isEncrypted ? NetworkSpec.Encryption.DEFAULT : NetworkSpec.Encryption.PLAINTEXT,
                requested.isInternal() || entry.isInternal(),
                mtu);
    }

    @Override
    public List<IpAddress> gateways(String network) {
        return Optional.ofNullable(open.get(network)).stream()
                .flatMap(entry -> entry.subnets().stream())
                .flatMap(plan -> Stream.ofNullable(plan.gateway()))
                .map(IpamAddresses::ip)
                .toList();
    }

    @Override
    public NetworkOptions options(String network) {
        NetworkEntry entry = open.get(network);
        return entry != null && entry.hasMulticast() ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
    }

    @Override
    public synchronized void close(String network) {
        NetworkEntry closed = open.remove(network);
        // The swarm ignores the case of names, so the same network may still be open under another spelling.
        if (closed != null && open.values().stream().noneMatch(each -> each.id().equals(closed.id()))) {
            held.removeAll(closed.id());
            collector.onClosed(closed.id());
        }
    }

    // ------------------------------------------------------------------ addresses

    private AddressRequestQueue.Endpoint endpoint(String network, String name) {
        NetworkEntry entry = open.get(network);
        if (entry == null) {
            throw new RefusedException(Reason.CLOSED, "network \"" + network + "\" is closed");
        }
        return new AddressRequestQueue.Endpoint(entry.id(), name);
    }

    private static List<Address> allocated(NodeView view, AddressRequestQueue.Endpoint endpoint) {
        return view.endpoints().stream()
                .filter(each ->
                        each.network().equals(endpoint.network()) && each.name().equals(endpoint.name()))
                .findFirst()
                .map(NodeView.Endpoint::addresses)
                .orElse(List.of());
    }

    private static boolean isAllocated(
            NodeView view, AddressRequestQueue.Endpoint endpoint, Collection<Address> wanted) {
        List<Address> has = allocated(view, endpoint);
        return !has.isEmpty() && (wanted.isEmpty() || new HashSet<>(has).equals(new HashSet<>(wanted)));
    }

    @Override
    public List<IpAddress> attach(String network, String name, List<IpAddress> wanted) throws IOException {
        if (HolderNames.isVips(name)) {
            return virtualIps(name, wanted);
        }
        AddressRequestQueue.Endpoint endpoint = endpoint(network, name);
        boolean isNew = collector.own(endpoint);
        try {
            List<Address> addresses = allocate(
                    endpoint, wanted.stream().map(IpamAddresses::address).toList());
            beforeAttach.accept(network);
            hold(network, endpoint, addresses);
            return addresses.stream().map(IpamAddresses::ip).toList();
        } catch (IOException | RuntimeException e) {
            if (isNew) {
                collector.abandon(endpoint, e instanceof IOException);
            }
            throw e;
        }
    }

    /** Records addresses as in use, unless their network has been closed while the managers allocated them. */
    private synchronized void hold(String network, AddressRequestQueue.Endpoint endpoint, List<Address> addresses) {
        if (!endpoint(network, endpoint.name()).equals(endpoint)) {
            throw new RefusedException(Reason.CLOSED, "network \"" + network + "\" has been replaced");
        }
        var _ = collector.own(endpoint);
        held.put(endpoint, addresses);
    }

    private List<Address> allocate(AddressRequestQueue.Endpoint endpoint, List<Address> claimed) throws IOException {
        held.remove(endpoint);
        try {
            requests.cancel(endpoint);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ManagerFailures.ofAllocation(endpoint.name(), new InterruptedIOException("interrupted"));
        }
        if (view().filter(view -> isAllocated(view, endpoint, claimed)).isEmpty()) {
            requestAddresses(endpoint, claimed);
        }
        try {
            Assignments assignments = membership.await(
                    onAssignments -> isAllocated(onAssignments.view(), endpoint, claimed), ASSIGNMENT_TIMEOUT);
            return allocated(assignments.view(), endpoint);
        } catch (IOException e) {
            throw ManagerFailures.ofAllocation(endpoint.name(), e);
        }
    }

    private void requestAddresses(AddressRequestQueue.Endpoint endpoint, List<Address> claimed) throws IOException {
        Outcome outcome;
        try {
            outcome = membership.change(
                    new Command.Attach(endpoint.network(), membership.node(), endpoint.name(), claimed));
        } catch (IOException e) {
            throw ManagerFailures.ofAllocation(endpoint.name(), e);
        }
        if (outcome instanceof Outcome.Rejected refused) {
            throw ManagerFailures.ofRejection(refused);
        }
    }

    /** Returns the virtual IPs unchanged, because the managers allocated them when the service was created. */
    private static List<IpAddress> virtualIps(String holder, List<IpAddress> wanted) {
        if (wanted.isEmpty()) {
            throw new IllegalStateException(HolderNames.describe(holder)
                    + " must get its virtual IP from the swarm: run \"overlay-node service create\" on a manager");
        }
        return wanted;
    }

    @Override
    public boolean distributesService(String network, String service) {
        NetworkEntry entry = open.get(network);
        return entry != null
                && membership.assignments().stream()
                        .filter(Assignments::isLargeSwarm)
                        .flatMap(latest -> latest.view().services().stream())
                        .anyMatch(each -> each.name().equals(service) && each.isIn(entry.id()));
    }

    @Override
    public void checkScope(List<String> services, Map<String, String> labels) {
        Optional<String> refusal = view().flatMap(NodeView::scope).flatMap(scope -> scope.refusal(services, labels));
        if (refusal.isPresent()) {
            throw new IllegalStateException(refusal.get());
        }
    }

    @Override
    public Optional<String> refusal(String network, String name) {
        NetworkEntry entry = open.get(network);
        return entry == null ? Optional.empty() : held.rejection(new AddressRequestQueue.Endpoint(entry.id(), name));
    }

    @Override
    public void claimStatic(String network, Map<String, List<IpAddress>> endpoints) {
        endpoints.forEach((name, addresses) -> {
            // A virtual IP belongs to its service. A claim that arrived after the service was removed, or lost in a
            // restore, would allocate the address to this node for good.
            if (HolderNames.isVips(name)) {
                return;
            }
            AddressRequestQueue.Endpoint endpoint = endpoint(network, name);
            List<Address> claimed =
                    addresses.stream().map(IpamAddresses::address).toList();
            hold(network, endpoint, claimed);
            claim(endpoint, claimed);
        });
    }

    @Override
    public void expect(String network, String name) {
        var _ = collector.own(endpoint(network, name));
    }

    @Override
    public void detach(String network, String name) {
        if (open.containsKey(network) && !HolderNames.isVips(name)) {
            AddressRequestQueue.Endpoint endpoint = endpoint(network, name);
            held.remove(endpoint);
            collector.release(endpoint);
        }
    }

    // ------------------------------------------------------------------ status

    @Override
    public int reclaim(String node) {
        throw new IllegalStateException("the addresses of node \"" + node
                + "\" are released when it is removed from the swarm: run \"overlay-node node rm\" on a manager");
    }

    @Override
    public long collected() {
        return collector.collected();
    }

    @Override
    public PoolsStatus status() {
        try {
            return membership.requireManager().read(state -> new PoolsStatus(state.usage(), networks(state)));
        } catch (RejectedException e) { // a worker knows only the networks that it has joined
            return new PoolsStatus(
                    List.of(),
                    view().stream()
                            .flatMap(view -> view.networks().stream())
                            .map(network -> status(network, List.of()))
                            .toList());
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private static List<PoolsStatus.Network> networks(ClusterState state) {
        return state.networks().stream()
                .map(network -> status(network, state.usage(network)))
                .toList();
    }

    private static PoolsStatus.Network status(NetworkEntry network, List<Usage> usage) {
        return new PoolsStatus.Network(
                network.name(),
                network.vni(),
                network.subnets().stream().map(plan -> plan.subnet().toString()).toList(),
                !network.isPlaintext(),
                network.isInternal(),
                "managers",
                usage,
                List.of());
    }

    @Override
    public boolean knowsCluster() {
        return knowsCluster.getAsBoolean();
    }

    void stop() {
        membership.removeListener(listener);
        cleaner.stop();
        requests.stop();
    }
}
