package io.dunlin.node;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.packet.path.MulticastStage;
import io.dunlin.node.packet.workers.DataPath;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.multicast.GroupMember;
import io.dunlin.node.state.multicast.GroupSnooper;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Connects a node's networks and endpoints to its {@link GroupDirectory}. The snooper's thread and the workers'
 * multicast stages exist only once the node has had a multicast network. Guarded by the node's lock, except where noted.
 */
final class NodeMulticast {
    private static final PrintableLog LOG = PrintableLog.of(NodeMulticast.class);

    private final NodeContext node;
    private final GroupDirectory directory;
    private volatile @Nullable GroupSnooper snooper;

    NodeMulticast(NodeContext node, String name, RejectionLog rejections) {
        this.node = node;
        this.directory = new GroupDirectory(name, rejections, this::announce);
    }

    GroupDirectory directory() {
        return directory;
    }

    void opened(OverlayNetwork network) {
        if (network.options().hasMulticast()) {
            if (snooper == null) {
                start();
            }
            directory.open(network.vni());
        }
    }

    private void start() {
        List<DataPath> workers = node.dataPaths().all();
        var started =
                new GroupSnooper(node.name(), directory, workers.getFirst()::deliver, node.nanoClock(), node.errors());
        var shared = new MulticastStage.Shared(directory.table(), started::submit);
        try {
            for (DataPath worker : workers) {
                worker.enableMulticast(shared);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // creating the stages makes no system call
        }
        started.start();
        snooper = started;
    }

    /** Deletes the devices that Docker has moved back to the host from containers that stopped while no node ran. */
    void deleteAbandonedDevices() {
        try {
            node.platform().deleteAbandonedDevices();
        } catch (IOException e) {
            // This is expected for a node without privileges, which cannot have left any device.
            LOG.debug("node {}: cannot delete the devices of stopped containers: {}", node.name(), e.getMessage());
        }
    }

    /**
     * Routes IPv4 multicast through a new endpoint's device, unless that is in the node's own namespace, where the routes
     * would divert the host's multicast into the overlay. Thread-safe.
     *
     * @return whether the endpoint must maintain multicast routes
     */
    boolean addRoutes(OverlayNetwork network, EndpointSpec spec, EndpointOptions options) throws IOException {
        if (!network.options().hasMulticast()
                || spec.place() instanceof EndpointSpec.Place.InMemory
                || spec.place() instanceof EndpointSpec.Place.OwnNamespace
                || spec.addresses().stream().noneMatch(IpAddress::isIpv4)) {
            return false;
        }
        if (options.looseDevice().isPresent()) {
            return true; // The endpoint adds the routes once another program has moved the device.
        }
        if (node.platform().namespaceInfo(spec.place()).namespace().equals(node.namespace())) {
            return false;
        }
        // With the VNI as the metric, workloads in several multicast networks choose the same one on every host.
        node.platform().addMulticastRoutes(spec, network.vni().value());
        return true;
    }

    /** Makes a new device persistent if its workload's memberships must survive a restart of the node. Thread-safe. */
    void persist(OverlayNetwork network, EndpointSpec spec, EndpointOptions options, PacketDevice device)
            throws IOException {
        if (!network.options().hasMulticast() || !options.outlivesNode() || device instanceof MemoryDevice) {
            return;
        }
        if (options.looseDevice().isPresent()
                || !node.platform().namespaceInfo(spec.place()).namespace().equals(node.namespace())) {
            node.platform().persist(device, network.spec(), spec);
        }
    }

    /** Leaves an endpoint's persistent device to the next node. Call this only when the node is being closed. */
    void keepDevice(Endpoint endpoint) {
        if (endpoint.options().outlivesNode()) {
            node.platform().keep(endpoint.device());
        }
    }

    /** Returns the groups of a new endpoint. An ingress endpoint takes no part in multicast. */
    MulticastGroups groupsOf(OverlayNetwork network, EndpointSpec spec, PacketDevice device) {
        boolean isMember =
                network.options().hasMulticast() && !spec.name().equals(EndpointRecord.ingressName(node.name()));
        return new MulticastGroups(
                network.spec().name(),
                directory,
                isMember ? new GroupMember(network.vni(), spec.name(), spec.addresses(), device) : null);
    }

    /**
     * Starts delivering to an endpoint. Call this after the endpoint has been isolated and guarded, and before it is
     * announced, so that a node that knows the endpoint also sends it broadcasts.
     */
    void attached(Endpoint endpoint) {
        GroupMember member = endpoint.groups().member();
        if (member != null) {
            directory.attach(member);
            if (!(endpoint.device() instanceof MemoryDevice)) {
                directory.startQuerying(member, node.nanoClock().getAsLong());
                if (endpoint.options().outlivesNode()) {
                    directory.queryAtStartup(member, node.nanoClock().getAsLong());
                }
            }
        }
    }

    /** Stops delivering to an endpoint. Call this before its device is released. */
    void detached(Endpoint endpoint) {
        GroupMember member = endpoint.groups().member();
        if (member != null) {
            directory.detach(member);
        }
    }

    /** Counts a static remote endpoint that has been added (1) or removed (-1). */
    void countRemote(OverlayNetwork network, RemoteSpec remote, int change) {
        directory.countStatic(network.vni(), Objects.requireNonNull(remote.vtep()), change);
    }

    private void announce(GroupRecord group, boolean hasMembers) {
        ClusterMember member = node.member();
        if (member != null) {
            member.announce(group, hasMembers);
        }
    }

    /** Returns a problem for each endpoint whose workload has joined too many groups. Thread-safe. */
    List<Problem> problems() {
        return directory.overflowing().stream()
                .map(member -> new Problem(
                        Problem.ERROR,
                        member.toString(),
                        "its workload has joined more than " + GroupMember.MAX_GROUPS
                                + " multicast groups, and does not receive the others: make it join fewer"))
                .toList();
    }

    /** Stops the snooper's thread. Thread-safe. */
    void stop() {
        GroupSnooper started = snooper;
        if (started != null) {
            started.stop();
        }
    }
}
