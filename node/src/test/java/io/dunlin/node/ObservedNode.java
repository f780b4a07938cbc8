package io.dunlin.node;

import static io.dunlin.testkit.Await.await;

import io.dunlin.lb.dns.Zone;
import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.multicast.Receivers;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A node with one network, which takes its gossip updates from the test, and describes the tables that it has published. */
final class ObservedNode implements AutoCloseable {
    static final Vni VNI = new Vni(4097);
    static final IpAddress GROUP = IpAddress.parse("239.1.1.1");

    static final IpAddress SHARED = IpAddress.parse("10.0.0.6");
    static final List<IpAddress> ADDRESSES = Stream.of(2, 3, 4, 5, 6)
            .map(host -> IpAddress.parse("10.0.0." + host))
            .toList();
    private static final List<String> NAMES =
            List.of("web", "tasks.web", "web.1", "web.2", "web.1.net", "example.com", "example.com.net", "static");

    private final OverlayNode node;
    private final OverlayNetwork network;
    private final NodeAssembly parts;
    private final Object updates;
    private final Method learn;
    private final AtomicReference<?> routes;
    private final PendingRebuild rebuild;
    private final Map<String, List<String>> watched = new TreeMap<>();
    private int serviceRemovals;

    ObservedNode(NodeConfig config) throws IOException, ReflectiveOperationException {
        node = OverlayNode.start(config);
        network = node.network(
                NetworkSpec.named("net").vni(VNI.value()).subnet("10.0.0.0/24"), NetworkOptions.DEFAULT.multicast());
        var _ = network.services().watch((name, status) -> {
            serviceRemovals += watched.containsKey(name) && status.isEmpty() ? 1 : 0;
            watched.compute(name, (_, _) -> status.map(ObservedNode::backends).orElse(null));
        });
        parts = node.parts();
        updates = field(parts, "derived");
        rebuild = (PendingRebuild) field(updates, "pending");
        learn = updates.getClass().getDeclaredMethod("learn", List.class);
        learn.setAccessible(true);
        routes = (AtomicReference<?>) field(field(parts, "routes"), "table");
    }

    private static List<String> backends(ServiceStatus service) {
        return service.backends().stream()
                .map(each -> each.name() + " at " + each.addresses() + " is " + each.state())
                .toList();
    }

    static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return Objects.requireNonNull(field.get(owner));
    }

    OverlayNetwork network() {
        return network;
    }

    int serviceRemovals() {
        return serviceRemovals;
    }

    NodePeers peers() {
        return node.peers();
    }

    NodeLock lock() {
        return parts.lock;
    }

    Map<String, Long> errors() {
        return parts.env.errors().snapshot();
    }

    boolean isRebuildPending() {
        return !rebuild.problems().isEmpty();
    }

    void rebuildIfPending() {
        synchronized (parts.lock) {
            parts.lock.change().close();
        }
    }

    /** Delivers a batch, and waits for the node's own thread if that has to rebuild. */
    void learn(List<Update> batch) throws ReflectiveOperationException {
        deliver(batch);
        await(() -> !rebuild.isStale());
    }

    void deliver(List<Update> batch) throws ReflectiveOperationException {
        try {
            learn.invoke(updates, batch);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw (Error) e.getCause();
        }
    }

    List<String> state() throws ReflectiveOperationException {
        synchronized (parts.lock) {
            return describe();
        }
    }

    @SuppressWarnings("GuardedBy") // The caller holds the lock.
    private List<String> describe() throws ReflectiveOperationException {
        var lines = new ArrayList<String>();
        var table = (ForwardingTable) Objects.requireNonNull(routes.get());
        var ingresses = (AddressMap<?>) field(parts.services.isolation(), "ingresses");
        Zone zone = Objects.requireNonNull(parts.services.directory().get().zone(VNI.value()));
        for (IpAddress each : ADDRESSES) {
            Identity identity = parts.identities.get().get(VNI.value(), each.high(), each.low());
            lines.add(each + " leads to " + table.route(VNI.value(), each.high(), each.low()));
            // A static remote may share its address with a gossiped name, and then the later one has the PTR record.
            boolean isShared = each.equals(SHARED);
            lines.add(each + " is " + identity + (isShared ? "" : ", called " + zone.nameOf(each)));
            lines.add(each + " is an ingress: " + (ingresses.get(VNI.value(), each.high(), each.low()) != null));
        }
        NAMES.forEach(name ->
                lines.add(name + " resolves to " + zone.addressesOf(name).map(TreeSet::new)));
        parts.peers.nodes().forEach(peer -> lines.add(peer + " at " + parts.standIns.describe(peer.vtep())));
        lines.add("a free port is in use: " + parts.standIns.hasPort(PortSearch.FIRST_FREE_PORT));
        lines.add("the group leads to " + groupVteps());
        lines.add("the services are " + network.services().all());
        lines.add("the watcher has heard " + watched);
        lines.add("the remotes are "
                + network.remotes().stream().map(RemoteEndpoint::spec).toList());
        return lines;
    }

    private List<IpAddress> groupVteps() {
        Receivers all = parts.multicast.directory().table().receivers(VNI.value(), GROUP.high(), GROUP.low());
        return all == null
                ? List.of()
                : IntStream.range(0, all.vteps()).mapToObj(all::vtep).sorted().toList();
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
