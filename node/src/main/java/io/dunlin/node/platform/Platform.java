package io.dunlin.node.platform;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.links.routing.RoutedGossip;
import io.dunlin.links.routing.RoutingOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.internal.DeviceConfiguration;
import io.dunlin.vxlan.io.linux.internal.EchoSocket;
import io.dunlin.vxlan.io.linux.internal.HostLink;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's operating system abstraction layer. It provides devices, sockets and pollers, and is the node's only
 * interface to the operating system.
 */
public interface Platform {
    /** The {@link #vmGeneration} of a host that does not report restores. */
    LongSupplier NO_GENERATION = () -> 0;

    /**
     * Returns the platform implementation selected by the node's configuration.
     *
     * @throws IOException if that platform is not available on this machine
     */
    static Platform choose(NodeConfig config) throws IOException {
        String unavailableReason = Linux.unavailableReason().orElse("");
        return switch (config.socket()) {
            case PORTABLE -> new PortablePlatform("as configured");
            case AUTO -> unavailableReason.isEmpty() ? new LinuxPlatform() : new PortablePlatform(unavailableReason);
            case LINUX -> {
                if (!unavailableReason.isEmpty()) {
                    throw new IOException(
                            "node \"" + config.name() + "\": the Linux socket is not available: " + unavailableReason);
                }
                yield new LinuxPlatform();
            }
        };
    }

    /**
     * Returns the platform that uses only the JDK.
     *
     * @param remark the human-readable reason for choosing it
     */
    static Platform portable(String remark) {
        return new PortablePlatform(remark);
    }

    Poller openPoller() throws IOException;

    /**
     * Returns a number that changes when this virtual machine is restored from a snapshot. The data path reads it for each
     * packet, on any thread.
     */
    default LongSupplier vmGeneration() {
        return NO_GENERATION;
    }

    /** Returns the default number of workers. */
    int workers();

    /** Opens one socket for each worker, all bound to the same port. */
    List<? extends UdpBatchSocket> openSockets(IpAddress address, int port, int workers, boolean offloads)
            throws IOException;

    /** Creates and configures the device of an endpoint. */
    PacketDevice openDevice(NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings) throws IOException;

    /**
     * Like {@link #openDevice}, for a device that will be passed to {@link #persist}. Any number of workers can resume it.
     * It needs {@link #deleteIfOrphaned}.
     */
    default PacketDevice openResumableDevice(NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings)
            throws IOException {
        return openDevice(network, endpoint, settings);
    }

    /**
     * Like {@link #openDevice}, but the device outlives this process, and needs {@link #deleteIfOrphaned}.
     *
     * @param owner the {@link NodeOwner}
     */
    default PacketDevice openPersistentDevice(
            NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings, String owner) throws IOException {
        return openDevice(network, endpoint, settings);
    }

    /** Returns the addresses of the persistent device that an owner has left for an endpoint, or an empty list. */
    default List<IpAddress> leftoverAddresses(EndpointSpec endpoint, String owner) throws IOException {
        return List.of();
    }

    /** Deletes an owner's persistent devices that no process has open, and returns their number. */
    default int deleteLeftoverDevices(String owner) throws IOException {
        return 0;
    }

    /**
     * Creates an unconfigured device in the node's own network namespace. Another program is expected to move the
     * device to the workload's namespace and configure it.
     *
     * @param name the initial name of the device
     */
    default PacketDevice openLooseDevice(
            NetworkSpec network, EndpointSpec endpoint, String name, DeviceSettings settings) throws IOException {
        throw new IOException("device " + name + ": this platform does not support moving devices between namespaces");
    }

    /**
     * Makes a device that has just been opened outlive this process. {@link #openDevice} takes it over for an endpoint
     * with the same network and addresses.
     */
    default void persist(PacketDevice device, NetworkSpec network, EndpointSpec endpoint) throws IOException {}

    /** Makes a device stay in place when it is closed, if it was passed to {@link #persist}. */
    default void keep(PacketDevice device) {}

    /** Returns whether opening an endpoint's device would take over the one that an earlier node has left. */
    default boolean canResume(NetworkSpec network, EndpointSpec endpoint, int workers) throws IOException {
        return false;
    }

    /** Returns whether a device was taken over from an earlier node, and therefore needs {@link #deleteIfOrphaned}. */
    default boolean isResumed(PacketDevice device) {
        return false;
    }

    /** Returns whether {@link #deleteIfOrphaned} has something to do. */
    default boolean isOrphaned(PacketDevice device) throws IOException {
        return false;
    }

    /** Deletes a resumed device whose namespace has been deleted, as the kernel does for any other device. */
    default void deleteIfOrphaned(PacketDevice device) throws IOException {}

    /** Deletes the persistent devices in the node's own network namespace that are down and unused. */
    default void deleteAbandonedDevices() throws IOException {}

    /**
     * Deletes the default routes of a workload that lead to unused persistent devices other than the endpoint's, and
     * returns the state of its namespace without those devices and the endpoint's.
     */
    default NamespaceInfo deleteAbandonedDefaultRoutes(EndpointSpec endpoint) throws IOException {
        return namespaceInfo(endpoint.place(), endpoint.device());
    }

    /** Returns the name of an endpoint's device in the workload's namespace. */
    default String interfaceName(PacketDevice device) throws IOException {
        return device.name();
    }

    /**
     * Returns what keeps an endpoint's device configured, or empty if the device is not the kernel's. An endpoint that specifies
     * a service gets policy routing rules, so that its replies to external clients leave through its device.
     *
     * @param multicastMetric decides among the multicast networks of one namespace, where the lowest wins. It is null if the
     *     device gets no routes for IPv4 multicast. The kernel adds the IPv6 route itself
     */
    default Optional<DeviceConfiguration> configurationOf(
            PacketDevice device,
            NetworkSpec network,
            EndpointSpec endpoint,
            @Nullable Integer multicastMetric,
            boolean isLoose) {
        return Optional.empty();
    }

    /** Removes the policy routing rules for an endpoint's replies, which outlive its device. */
    default void removeReplyRoutes(EndpointSpec endpoint) {}

    /**
     * Runs code, for example to open a socket, in the namespace of an endpoint's workload. Not supported for in-memory
     * endpoints.
     */
    <T> T callInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException;

    /** Like {@link #callInNamespace}, but faster, for a few system calls that start no thread. */
    default <T> T callBrieflyInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException {
        return callInNamespace(place, code);
    }

    /** Returns the MTU, in bytes, of the network interface to which the given address is assigned. */
    int underlayMtu(IpAddress address) throws IOException;

    /**
     * Returns the operating system's path MTU to another host in bytes, or the interface's MTU if that is unavailable.
     */
    default int pathMtu(IpAddress localAddress, IpAddress peer) throws IOException {
        return underlayMtu(localAddress);
    }

    /**
     * Opens a private loopback circuit (a socket and a device pair) for the JIT warm-up of the data path.
     *
     * @return the circuit, or null if this platform does not benefit from a warm-up
     */
    @Nullable
    Loop openLoop(IpAddress address, boolean offloads) throws IOException;

    /**
     * A private loopback circuit for the JIT warm-up. Packets travel from a device through a socket back to the same
     * device.
     *
     * @param socket a socket that sends to its own port
     * @param device the node's end of the device pair
     * @param workload the workload's end of the device pair
     * @param isCompiling reports whether the JVM's optimizing compiler is busy
     */
    record Loop(UdpBatchSocket socket, PacketDevice device, PacketDevice workload, BooleanSupplier isCompiling) {}

    /** Starts the node's gossip protocol. */
    default Gossip startGossip(GossipConfig config, GossipListener listener, RoutingOptions routing)
            throws IOException {
        return RoutedGossip.start(config, listener, routing);
    }

    /** Returns whether the members' addresses are real, so that their hosts can be {@linkplain PortProbes probed}. */
    default boolean hasRealAddresses() {
        return true;
    }

    /** Returns what the host uses in the network namespace of the calling thread. This can take milliseconds. */
    default HostRanges hostRanges() throws IOException {
        return hasRealAddresses() ? HostRangeReader.read() : HostRanges.NONE;
    }

    /** Returns whether gossip has links on this platform. Without them, nodes use only direct paths. */
    default boolean hasLinks() {
        return true;
    }

    /**
     * Opens a socket for pings in the network namespace of the calling thread.
     *
     * @param identifier a random number
     * @throws IOException if this host cannot send echo requests, or has no route to the destination
     */
    default EchoSocket openEcho(IpAddress host, int identifier) throws IOException {
        throw new IOException("ping " + host + ": this platform has no ICMP sockets");
    }

    /** Returns whether an address belongs to the network namespace of the calling thread. */
    default boolean isLocalAddress(IpAddress address) throws IOException {
        return NetworkInterface.getByInetAddress(address.toInetAddress()) != null;
    }

    /** Returns a new view of the bridges in the network namespace of the thread that will use it. */
    default GuestBridges guestBridges() {
        return hasRealAddresses() ? new SysfsBridges() : GuestBridges.NONE;
    }

    /** Creates a link to the network namespace of the calling thread. */
    default HostLink openHostLink() throws IOException {
        throw new IOException("this platform has no veth pairs");
    }

    /** Returns a workload's {@link #routes}, followed by each of its routing tables, with an entry for each path. */
    default List<List<KernelRoute>> routingTables(EndpointSpec.Place place) throws IOException {
        return List.of(routes(place));
    }

    /** Returns the routes of a workload's network namespace, or none for an in-memory endpoint. */
    default List<KernelRoute> routes(EndpointSpec.Place place) throws IOException {
        return List.of();
    }

    /**
     * Returns the identity and default routes of a workload's network namespace, before an endpoint is attached to it.
     */
    default NamespaceInfo namespaceInfo(EndpointSpec.Place place) throws IOException {
        return namespaceInfo(place, "");
    }

    /** Returns only the {@linkplain NamespaceInfo#namespace identity} of a network namespace, which is much cheaper. */
    default String namespaceId(EndpointSpec.Place place) throws IOException {
        return namespaceInfo(place).namespace();
    }

    /** Like {@link #namespaceInfo(EndpointSpec.Place)}, but disregards the routes through one interface. */
    default NamespaceInfo namespaceInfo(EndpointSpec.Place place, String ignoredDevice) throws IOException {
        return NamespaceInfo.NONE;
    }

    /**
     * Returns the human-readable reason why this platform was chosen, or an empty string if it is the preferred one.
     */
    String remark();
}
