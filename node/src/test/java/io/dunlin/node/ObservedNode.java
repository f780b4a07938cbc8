package io.dunlin.node;

import io.dunlin.lb.dns.Zone;
import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.node.platform.PortSearch;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A node with one network, which takes its gossip updates from the test, and describes the tables that it has published. */
final class ObservedNode implements AutoCloseable {
    static final Vni VNI = new Vni(4097);
    static final IpAddress GROUP = IpAddress.parse("239.1.1.1");

    private static final List<IpAddress> ADDRESSES =
            Stream.of("10.0.0.2", "10.0.0.3", "10.0.0.5").map(IpAddress::parse).toList();
    private static final List<String> NAMES = List.of("web", "tasks.web", "web.1", "example.com", "example.com.net");

    private final OverlayNode node;
    private final OverlayNetwork network;
    private final NodeAssembly parts;
    private final Object updates;
    private final Method learn;
    private final AtomicReference<?> routes;
    private Optional<List<ServiceStatus.BackendStatus>> watched = Optional.empty();
    private int serviceRemovals;

    ObservedNode(NodeConfig config) throws IOException, ReflectiveOperationException {
        node = OverlayNode.start(config);
        network = node.network(
                NetworkSpec.named("net").vni(VNI.value()).subnet("10.0.0.0/24"), NetworkOptions.DEFAULT.multicast());
        var _ = network.services().watch((_, status) -> {
            serviceRemovals += watched.isPresent() && status.isEmpty() ? 1 : 0;
            watched = status.map(ServiceStatus::backends);
        });
        parts = node.parts();
        updates = field(field(parts, "cluster"), "updates");
        learn = updates.getClass().getDeclaredMethod("learn", List.class);
        learn.setAccessible(true);
        routes = (AtomicReference<?>) field(field(parts, "routes"), "table");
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

    void learn(List<Update> batch) throws ReflectiveOperationException {
        try {
            learn.invoke(updates, batch);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw (Error) e.getCause();
        }
    }

    @SuppressWarnings("GuardedBy") // Only the test's thread changes the node.
    List<String> state() throws ReflectiveOperationException {
        var lines = new ArrayList<String>();
        var table = (ForwardingTable) Objects.requireNonNull(routes.get());
        var ingresses = (AddressMap<?>) field(parts.services.isolation(), "ingresses");
        Zone zone = Objects.requireNonNull(parts.services.directory().get().zone(VNI.value()));
        for (IpAddress each : ADDRESSES) {
            Identity identity = parts.identities.get().get(VNI.value(), each.high(), each.low());
            lines.add(each + " leads to " + table.route(VNI.value(), each.high(), each.low()));
            lines.add(each + " is " + identity + ", called " + zone.nameOf(each));
            lines.add(each + " is an ingress: " + (ingresses.get(VNI.value(), each.high(), each.low()) != null));
        }
        NAMES.forEach(name -> lines.add(name + " resolves to " + zone.addressesOf(name)));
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
                : IntStream.range(0, all.vteps()).mapToObj(all::vtep).toList();
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
