package io.dunlin.node.platform;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.EspRoom;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.io.linux.TunBuilder;
import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.io.linux.internal.DeviceConfiguration;
import io.dunlin.vxlan.io.linux.internal.EchoSocket;
import io.dunlin.vxlan.io.linux.internal.EpollPoller;
import io.dunlin.vxlan.io.linux.internal.HostLink;
import io.dunlin.vxlan.io.linux.internal.LeftoverTuns;
import io.dunlin.vxlan.io.linux.internal.Link;
import io.dunlin.vxlan.io.linux.internal.LocalRoutes;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.io.linux.internal.ReplyRoutes;
import io.dunlin.vxlan.io.linux.internal.RouteEntry;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The Linux platform, with TUN devices, batched socket calls and epoll. */
final class LinuxPlatform extends PortablePlatform {
    private static final PrintableLog LOG = PrintableLog.of(LinuxPlatform.class);
    private static final int MAX_WORKERS = 4;

    /** The packets that a workload's device queues. The kernel's default of 1,000 loses part of a burst of short datagrams. */
    private static final int DEVICE_QUEUE = 4096;

    /** A workload may have any number of routes, and must not stall the gateway with them. These are some 2,000. */
    private static final int MAX_ROUTE_BYTES = 256 << 10;

    private static final int MAX_ROUTES = 2048;

    LinuxPlatform() {
        super("");
    }

    @Override
    public Poller openPoller() throws IOException {
        return EpollPoller.open();
    }

    @Override
    public List<LinuxUdpSocket> openSockets(IpAddress address, int port, int workers, boolean offloads)
            throws IOException {
        return LinuxUdpSocket.openSharing(address, port, LinuxUdpSocket.DEFAULT_SOURCE_PORTS, offloads, workers);
    }

    @Override
    public int pathMtu(IpAddress localAddress, IpAddress peer) throws IOException {
        return LinuxUdpSocket.pathMtu(localAddress, peer);
    }

    @Override
    public int workers() {
        return workersFor(Runtime.getRuntime().availableProcessors());
    }

    /**
     * Returns the default number of workers: half the CPU cores, up to a limit. The remaining cores are left to the
     * kernel, which processes the workloads' network traffic (docs/adr/0012).
     */
    static int workersFor(int cores) {
        return Math.clamp(cores / 2, 1, MAX_WORKERS);
    }

    @Override
    public PacketDevice openDevice(NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings)
            throws IOException {
        TunBuilder tun = tun(endpoint.device(), network, endpoint, settings);
        return open(tun.resume(identity(network, endpoint)), network, endpoint);
    }

    @Override
    public PacketDevice openResumableDevice(NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings)
            throws IOException {
        TunBuilder tun = tun(endpoint.device(), network, endpoint, settings);
        return open(tun.multiQueue().inPlace().resume(identity(network, endpoint)), network, endpoint);
    }

    @Override
    public PacketDevice openPersistentDevice(
            NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings, String owner) throws IOException {
        TunBuilder tun = tun(endpoint.device(), network, endpoint, settings);
        return open(tun.persistent(identity(network, endpoint), owner), network, endpoint);
    }

    @Override
    public List<IpAddress> leftoverAddresses(EndpointSpec endpoint, String owner) throws IOException {
        return new LeftoverTuns(owner).addressesOf(namespace(endpoint.place()), endpoint.device());
    }

    @Override
    public int deleteLeftoverDevices(String owner) throws IOException {
        return new LeftoverTuns(owner).deleteAll();
    }

    private TunDevice open(TunBuilder tun, NetworkSpec network, EndpointSpec endpoint) throws IOException {
        tun.namespace(namespace(endpoint.place()));
        for (IpAddress address : endpoint.addresses()) {
            tun.address(address, network.subnetOf(address).orElseThrow().prefix());
        }
        for (Cidr route : endpoint.routes()) {
            tun.route(route.base(), route.prefix());
        }
        TunDevice device = tun.open();
        String offloads = device.offloads().description();
        if (device.isResumed()) {
            LOG.debug("endpoint {}: adopted {}, offloads: {}", endpoint.name(), device, offloads);
        } else {
            LOG.info("endpoint {}: {}, offloads: {}", endpoint.name(), device, offloads);
        }
        return device;
    }

    @Override
    public PacketDevice openLooseDevice(
            NetworkSpec network, EndpointSpec endpoint, String name, DeviceSettings settings) throws IOException {
        return tun(name, network, endpoint, settings).multiQueue().down().open();
    }

    private static String identity(NetworkSpec network, EndpointSpec endpoint) {
        return network.vni() + " " + network.subnets() + " " + endpoint.addresses();
    }

    @Override
    public void persist(PacketDevice device, NetworkSpec network, EndpointSpec endpoint) throws IOException {
        if (device instanceof TunDevice tun) {
            tun.persist(identity(network, endpoint));
        }
    }

    @Override
    public void keep(PacketDevice device) {
        if (device instanceof TunDevice tun) {
            tun.keep();
        }
    }

    @Override
    public boolean canResume(NetworkSpec network, EndpointSpec endpoint, int workers) throws IOException {
        return TunDevice.named(endpoint.device())
                .namespace(namespace(endpoint.place()))
                .queues(workers)
                .resume(identity(network, endpoint))
                .canResume();
    }

    @Override
    public boolean isResumed(PacketDevice device) {
        return device instanceof TunDevice tun && tun.isResumed();
    }

    @Override
    public boolean isOrphaned(PacketDevice device) throws IOException {
        return device instanceof TunDevice tun && tun.isOrphaned();
    }

    @Override
    public void deleteIfOrphaned(PacketDevice device) throws IOException {
        if (device instanceof TunDevice tun) {
            tun.deleteIfOrphaned();
        }
    }

    @Override
    public void deleteAbandonedDevices() throws IOException {
        TunDevice.deleteAbandoned();
    }

    @Override
    public NamespaceInfo deleteAbandonedDefaultRoutes(EndpointSpec endpoint) throws IOException {
        return callInNamespace(endpoint.place(), () -> {
            // The devices must still be ignored, because /proc also lists the IPv6 routes of other tables.
            var ignored = new ArrayList<>(TunDevice.deleteAbandonedDefaultRoutes(endpoint.device()));
            ignored.add(endpoint.device());
            return NamespaceInfo.read(ignored);
        });
    }

    @Override
    public String interfaceName(PacketDevice device) throws IOException {
        return device instanceof TunDevice tun ? tun.interfaceName() : device.name();
    }

    private static TunBuilder tun(String name, NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings) {
        TunBuilder tun = TunDevice.named(name)
                .mtu(settings.mtu())
                .encapsulation(encapsulation(network, settings.mtu()))
                .queues(settings.workers())
                .txQueueLength(DEVICE_QUEUE)
                .offloads(settings.offloads() ? TunDevice.Offloads.TCP_AND_UDP : TunDevice.Offloads.NONE);
        return settings.isTap()
                ? tun.tap(new MacAddress(
                        MacAddress.ofEndpoint(endpoint.addresses().getFirst().low())))
                : tun;
    }

    @Override
    public Optional<DeviceConfiguration> configurationOf(
            PacketDevice device,
            NetworkSpec network,
            EndpointSpec endpoint,
            @Nullable Integer multicastMetric,
            boolean isLoose) {
        if (!(device instanceof TunDevice tun)) {
            return Optional.empty();
        }
        var subnets = new LinkedHashMap<IpAddress, Cidr>();
        endpoint.addresses()
                .forEach(address ->
                        subnets.put(address, network.subnetOf(address).orElseThrow()));
        var configuration = new DeviceConfiguration(
                tun,
                new DeviceConfiguration.Desired(
                        namespace(endpoint.place()), subnets, endpoint.routes(), multicastMetric, isLoose));
        if (endpoint.service() != null) {
            configuration.routeReplies();
        }
        return Optional.of(configuration);
    }

    @Override
    public void removeReplyRoutes(EndpointSpec endpoint) {
        try {
            ReplyRoutes.remove(namespace(endpoint.place()), endpoint.addresses());
        } catch (IOException e) {
            // the namespace has been deleted, along with its rules
        }
    }

    private static int encapsulation(NetworkSpec network, int mtu) {
        int packet = mtu + VxlanEncap.OVERHEAD;
        return (network.isEncrypted() ? EspRoom.sealed(packet) : packet) - mtu;
    }

    @Override
    public Loop openLoop(IpAddress address, boolean offloads) throws IOException {
        int anyPort = 0;
        int sourcePorts = 4; // As with real traffic, the packets of one batch are sent through several sockets.
        LinuxUdpSocket socket = LinuxUdpSocket.open(address, anyPort, sourcePorts, offloads);
        try {
            List<TunDevice> cable = TunDevice.cable(true);
            var compiler = new CompilerThreads(Path.of("/proc/self/task"));
            return new Loop(socket, cable.getFirst(), cable.getLast(), compiler::areBusy);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static NetworkNamespace namespace(EndpointSpec.Place place) {
        return switch (place) {
            case EndpointSpec.Place.NamespacePath(var path) -> NetworkNamespace.of(path);
            case EndpointSpec.Place.NamespacePid(long pid) -> NetworkNamespace.ofProcess(pid);
            case EndpointSpec.Place.OwnNamespace() -> NetworkNamespace.current();
            case EndpointSpec.Place.InMemory _ ->
                throw new IllegalArgumentException("an in-memory endpoint has no device");
        };
    }

    @Override
    public <T> T callInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException {
        return namespace(place).call(code);
    }

    @Override
    public <T> T callBrieflyInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException {
        return namespace(place).callBriefly(code);
    }

    /** Asks the kernel for aliases, because /sys shows the network namespace in which it was mounted. */
    @Override
    public HostRanges hostRanges() throws IOException {
        return HostRangeReader.read(Link::alias);
    }

    @Override
    public EchoSocket openEcho(IpAddress host, int identifier) throws IOException {
        return EchoSocket.open(host, identifier);
    }

    @Override
    public boolean isLocalAddress(IpAddress address) throws IOException {
        try {
            return LocalRoutes.contain(address);
        } catch (LinuxException e) {
            LOG.debug("{}", e.getMessage()); // There is no route, or a sandbox does not answer.
            return super.isLocalAddress(address);
        }
    }

    @Override
    public GuestBridges guestBridges() {
        return new NetlinkBridges(super.guestBridges());
    }

    @Override
    public HostLink openHostLink() throws IOException {
        return HostLink.open();
    }

    @Override
    public List<List<KernelRoute>> routingTables(EndpointSpec.Place place) throws IOException {
        if (place instanceof EndpointSpec.Place.InMemory) {
            return List.of();
        }
        var others = new HashMap<RouteEntry.Selector, List<KernelRoute>>();
        for (RouteEntry route : callBrieflyInNamespace(place, () -> RouteEntry.read(MAX_ROUTES))) {
            others.computeIfAbsent(route.selector(), _ -> new ArrayList<>())
                    .add(new KernelRoute(route.destination(), route.nextHop(), route.metric(), ""));
        }
        var tables = new ArrayList<>(others.values());
        tables.addFirst(routes(place)); // Other tables may have used up the limit before the main one.
        return List.copyOf(tables);
    }

    @Override
    public List<KernelRoute> routes(EndpointSpec.Place place) throws IOException {
        return place instanceof EndpointSpec.Place.InMemory
                ? List.of()
                : callBrieflyInNamespace(place, () -> KernelRoute.read(MAX_ROUTE_BYTES));
    }

    /** Returns an ID in the form of the links in /proc (namespaces(7)), without entering the namespace. */
    @Override
    public String namespaceId(EndpointSpec.Place place) throws IOException {
        String path = place instanceof EndpointSpec.Place.OwnNamespace
                ? "/proc/thread-self/ns/net"
                : namespace(place).toString();
        return "net:[" + Files.getAttribute(Path.of(path), "unix:ino") + "]";
    }

    @Override
    public NamespaceInfo namespaceInfo(EndpointSpec.Place place, String ignoredDevice) throws IOException {
        return place instanceof EndpointSpec.Place.InMemory
                ? NamespaceInfo.NONE
                : callBrieflyInNamespace(place, () -> NamespaceInfo.read(List.of(ignoredDevice)));
    }
}
