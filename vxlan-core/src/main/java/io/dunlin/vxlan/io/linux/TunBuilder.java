package io.dunlin.vxlan.io.linux;

import io.dunlin.common.text.Excerpt;
import io.dunlin.vxlan.io.linux.internal.AbandonedTuns;
import io.dunlin.vxlan.io.linux.internal.Errno;
import io.dunlin.vxlan.io.linux.internal.Link;
import io.dunlin.vxlan.io.linux.internal.NetlinkSocket;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.io.linux.internal.TunAlias;
import io.dunlin.vxlan.io.linux.internal.TunKind;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Configures and opens a {@link TunDevice}. Opening either succeeds completely or leaves nothing behind. Each setter
 * validates its arguments. Not thread-safe.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class TunBuilder {
    /** The kernel's IFNAMSIZ, minus the terminating NUL. */
    private static final int MAX_NAME = 15;
    /** The minimum IPv4 MTU (RFC 791), which is also the kernel's lower limit. */
    private static final int MIN_MTU = 68;
    /** The minimum IPv6 MTU (RFC 8200 section 5). The kernel disables IPv6 on an interface with a lower MTU. */
    private static final int MIN_IPV6_MTU = 1280;

    private static final int MAX_MTU = 65_535;

    /** The maximum UDP payload over IPv4, in bytes. */
    private static final int MAX_DATAGRAM = 65_507;
    /** The length of an IPv4 header (20) plus a TCP header with timestamps (32). */
    private static final int TYPICAL_HEADERS = 52;
    /**
     * The number of bytes that the kernel subtracts from gso_max_size to leave room for headers: MAX_TCP_HEADER + 1
     * (sk_dst_gso_max_size in net/core/sock.c).
     */
    private static final int KERNEL_HEADROOM = 321;

    /**
     * The device's temporary name until it is moved to its network namespace. The kernel replaces %d with the first
     * free number.
     */
    private static final String TEMPORARY_NAME = "dunlin%d";

    private record Address(IpAddress address, int prefixLength) {}

    private record Route(
            IpAddress destination,
            int prefixLength,
            @Nullable IpAddress gateway) {}

    private final String name;
    private final List<Address> addresses = new ArrayList<>();
    private final List<Route> routes = new ArrayList<>();
    private NetworkNamespace namespace = NetworkNamespace.current();
    private int mtu = 1500;
    private int encapsulation = 22; // VXLAN (8) and Ethernet (14)
    private int txQueueLength = 1000;
    private int queues = 1;
    private TunDevice.Offloads offloads = TunDevice.Offloads.TCP_AND_UDP;
    private boolean isMultiQueue;
    private boolean isInPlace;
    private boolean isDown;
    private @Nullable MacAddress macAddress;
    private @Nullable String identity;
    private @Nullable String owner;

    TunBuilder(String name) {
        boolean isValid = !name.isEmpty() && name.length() <= MAX_NAME && !name.equals(".") && !name.equals("..");
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            isValid &= c > ' ' && c < 127 && c != '/' && c != ':' && c != '%';
        }
        if (!isValid) {
            throw new IllegalArgumentException("invalid device name \"" + Excerpt.of(name) + "\": expected 1 to "
                    + MAX_NAME + " printable ASCII characters other than space, '/', ':' and '%'");
        }
        this.name = name;
    }

    /**
     * Sets the device's network namespace. The default is the calling thread's namespace.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public TunBuilder namespace(NetworkNamespace namespace) {
        this.namespace = Objects.requireNonNull(namespace, "namespace");
        return this;
    }

    /**
     * Sets the MTU. The default is 1500 bytes.
     *
     * @param bytes 68 to 65,535, and at least 1280 if the device has IPv6 addresses
     */
    public TunBuilder mtu(int bytes) {
        if (bytes < MIN_MTU || bytes > MAX_MTU) {
            throw new IllegalArgumentException("MTU " + bytes + " is not between " + MIN_MTU + " and " + MAX_MTU);
        }
        this.mtu = bytes;
        return this;
    }

    /**
     * Sets the encapsulation overhead: the number of bytes added to an MTU-sized packet inside its UDP datagram. The
     * device's GSO size limit is derived from this value. The default is 22 bytes.
     */
    public TunBuilder encapsulation(int bytes) {
        this.encapsulation = bytes;
        return this;
    }

    /**
     * Sets how many packets the kernel queues for the worker before it drops further packets. The default is 1000. A
     * longer queue absorbs longer bursts and pauses, but can increase latency.
     *
     * @param packets the queue length, 1 to 100,000
     */
    public TunBuilder txQueueLength(int packets) {
        if (packets < 1 || packets > 100_000) {
            throw new IllegalArgumentException("queue of " + packets + " packets: expected 1 to 100000");
        }
        this.txQueueLength = packets;
        return this;
    }

    /**
     * Sets the number of device queues, one per worker. The default is 1.
     *
     * @param count the number of queues, from 1 to the kernel's limit of 256
     */
    public TunBuilder queues(int count) {
        if (count < 1 || count > 256) {
            throw new IllegalArgumentException(count + " queues: expected 1 to 256");
        }
        this.queues = count;
        return this;
    }

    /**
     * Creates a multi-queue device even for one queue, so that it can be {@linkplain #resume resumed} with any number.
     *
     * @since 0.8.0
     */
    public TunBuilder multiQueue() {
        this.isMultiQueue = true;
        return this;
    }

    /**
     * Creates a TAP device with this MAC address, for workloads that expect one. It has ARP turned off, and carries only
     * IP, like a TUN device. A {@linkplain #resume resumed} device keeps its type and its address.
     *
     * @throws IllegalArgumentException if the address is zero, or a multicast address
     * @since 0.8.0
     */
    public TunBuilder tap(MacAddress address) {
        if (address.bits() == 0 || MacAddress.isGroup(address.bits())) {
            throw new IllegalArgumentException(
                    "MAC address " + address + ": expected a unicast address other than zero");
        }
        this.macAddress = address;
        return this;
    }

    /**
     * Takes over the device of this name in another namespace, if it was made {@linkplain TunDevice#persist persistent}
     * with this identity and no process has it open. Such a device with another identity is replaced. A resumed device
     * keeps its namespace alive: see {@link TunDevice#deleteIfOrphaned}.
     */
    public TunBuilder resume(String identity) {
        this.identity = identity;
        return this;
    }

    /**
     * Creates a new device inside its namespace, which is much faster than moving it there, but keeps the namespace alive:
     * see {@link TunDevice#deleteIfOrphaned}.
     *
     * @since 0.8.0
     */
    public TunBuilder inPlace() {
        this.isInPlace = true;
        return this;
    }

    /**
     * Like {@link #resume}, but the device is also {@linkplain TunDevice#persist persistent} from the start, and can be
     * resumed with any number of queues. A new device is created {@linkplain #inPlace in place}. The namespace must not be
     * {@code NetworkNamespace.current}.
     *
     * @param owner any text by which {@code LeftoverTuns} can find the device if nobody resumes it
     * @since 0.7.0
     */
    public TunBuilder persistent(String identity, String owner) {
        this.identity = Objects.requireNonNull(identity, "identity");
        this.owner = Objects.requireNonNull(owner, "owner");
        return this;
    }

    /** Leaves the device down, so that another program can move and configure it. Routes are not added in that case. */
    public TunBuilder down() {
        this.isDown = true;
        return this;
    }

    /**
     * Sets the offloads to request. The default is all of them. The kernel may support fewer (see
     * {@link TunDevice#offloads()}).
     */
    public TunBuilder offloads(TunDevice.Offloads offloads) {
        this.offloads = Objects.requireNonNull(offloads, "offloads");
        return this;
    }

    /**
     * Adds an interface address. The kernel also adds a route to its subnet.
     *
     * @param prefixLength the subnet's prefix length, up to 32 for IPv4 or 128 for IPv6
     */
    public TunBuilder address(IpAddress address, int prefixLength) {
        requirePrefix(address, prefixLength);
        addresses.add(new Address(address, prefixLength));
        return this;
    }

    /** Adds an on-link route through the device. */
    public TunBuilder route(IpAddress destination, int prefixLength) {
        requireNetwork(destination, prefixLength);
        routes.add(new Route(destination, prefixLength, null));
        return this;
    }

    /**
     * Adds a route via {@code gateway}, which must be in the subnet of one of the device's addresses. {@code 0.0.0.0/0}
     * is the default route.
     */
    public TunBuilder route(IpAddress destination, int prefixLength, IpAddress gateway) {
        requireNetwork(destination, prefixLength);
        if (destination.isIpv4() != gateway.isIpv4()) {
            throw new IllegalArgumentException("route to " + destination + "/" + prefixLength + " via " + gateway
                    + ": the destination and the gateway must have the same address family");
        }
        routes.add(new Route(destination, prefixLength, gateway));
        return this;
    }

    /**
     * Creates and configures the device, and brings it up unless {@link #down} was called.
     *
     * @throws IllegalArgumentException if the MTU is too small for IPv6, or a persistent device has no namespace
     * @throws LinuxException if a step fails; the device is then removed, unless it is persistent and has existed before
     */
    public TunDevice open() throws IOException {
        for (var address : addresses) {
            if (!address.address.isIpv4() && mtu < MIN_IPV6_MTU) {
                throw new IllegalArgumentException(
                        "MTU " + mtu + " is too small for " + address.address + ": IPv6 needs " + MIN_IPV6_MTU);
            }
        }
        if (namespace.equals(NetworkNamespace.current())) {
            if (owner != null) {
                throw new IllegalArgumentException("persistent device " + name + ": specify its network namespace");
            }
            return configured(
                    TunDevice.create(name, name, namespace, offloads, queues, kind()),
                    device -> configure(device, false));
        }
        if (identity != null && owner != null) {
            String ownIdentity = identity;
            String ownOwner = owner;
            return namespace.callBriefly(() -> openPersistent(ownIdentity, ownOwner));
        }
        if (isInPlace) {
            return namespace.callBriefly(this::openInPlace);
        }
        // This also fails early, before creating the device, if the network namespace cannot be entered.
        Optional<TunDevice> resumed = namespace.callBriefly(this::reopen);
        if (resumed.isPresent()) {
            return resumed.get();
        }
        // The kernel blocks a move for an RCU barrier of some 20 ms.
        TunDevice moved = NetworkNamespace.callOffCarrier(this::createOutside);
        return configured(
                moved,
                device -> namespace.callBriefly(() -> {
                    configure(device, false);
                    return true;
                }));
    }

    /**
     * Returns whether {@link #open} would {@linkplain #resume resume} a device. Like that method, it deletes an unused
     * device that has the name but cannot be resumed.
     *
     * @since 0.8.0
     */
    public boolean canResume() throws IOException {
        return !namespace.equals(NetworkNamespace.current())
                && namespace.callBriefly(this::claim).isPresent();
    }

    /** Returns the kind of a new device. */
    private TunKind kind() {
        return new TunKind(macAddress != null, isMultiQueue || queues > 1 || owner != null);
    }

    /** Returns the kind of the device to resume, or empty if there is none. */
    private Optional<TunKind> claim() throws LinuxException {
        return identity == null ? Optional.empty() : AbandonedTuns.claim(name, identity, queues);
    }

    /**
     * Creates the device outside its namespace, so that its descriptor does not keep that namespace alive. A process in a
     * user namespace may not create devices on the host, and uses an empty namespace instead (docs/adr/0128).
     */
    private TunDevice createOutside() throws IOException {
        try {
            return createAndMove();
        } catch (LinuxException e) {
            if (e.errno() != Errno.EPERM) {
                throw e;
            }
            return NetworkNamespace.callInNew(this::createAndMove);
        }
    }

    private TunDevice createAndMove() throws IOException {
        return configured(TunDevice.create(TEMPORARY_NAME, name, namespace, offloads, queues, kind()), device -> {
            try (var netlink = NetlinkSocket.open()) {
                Link.named(netlink, device.createdAs()).moveTo(namespace, name);
            }
        });
    }

    private TunDevice openInPlace() throws IOException {
        Optional<TunDevice> resumed = reopen();
        return resumed.isPresent()
                ? resumed.get()
                : configured(
                        TunDevice.createPinned(name, namespace, offloads, queues, kind()),
                        device -> configure(device, false));
    }

    private TunDevice openPersistent(String identity, String owner) throws IOException {
        return configured(openInPlace(), device -> {
            // The alias comes first, so that a process that is killed here leaves no device that nobody can find.
            device.setAlias(device.aliasFor(identity)
                    .ownedBy(owner, addresses.stream().map(Address::address).toList()));
            device.makePersistent();
        });
    }

    private Optional<TunDevice> reopen() throws IOException {
        Optional<TunKind> existing = claim();
        if (existing.isEmpty()) {
            return Optional.empty();
        }
        TunDevice reopened = TunDevice.reopen(name, namespace, offloads, queues, existing.get());
        return Optional.of(configured(reopened, device -> configure(device, true)));
    }

    private interface Addition {
        void run() throws LinuxException;
    }

    private static void add(boolean mayExist, Addition addition) throws LinuxException {
        try {
            addition.run();
        } catch (LinuxException e) {
            if (!mayExist || e.errno() != Errno.EEXIST) {
                throw e;
            }
        }
    }

    private interface Step {
        void apply(TunDevice device) throws IOException;
    }

    private TunDevice configured(TunDevice device, Step step) throws IOException {
        try {
            step.apply(device);
            return device;
        } catch (Throwable t) { // No descriptor may leak.
            if (owner != null && device.isResumed()) {
                device.keep(); // Its workload is still using it.
            }
            // the kernel deletes a TUN device when its last descriptor is closed, even if it was moved to another
            // namespace
            device.close();
            throw t;
        }
    }

    /** Configures the device. Must run in the device's namespace. */
    private void configure(TunDevice device, boolean isResumed) throws LinuxException {
        try (var netlink = NetlinkSocket.open()) {
            var link = Link.named(netlink, device.name());
            if (!isResumed) {
                link.setAlias(TunAlias.TRANSIENT);
                if (macAddress != null) {
                    link.setAddressWithoutArp(macAddress);
                }
            }
            device.refreshMacAddress();
            link.disableAddressGeneration();
            link.setMtu(mtu);
            link.setTxQueueLength(txQueueLength);
            link.setNoQueue();
            if (device.offloads() != TunDevice.Offloads.NONE) {
                link.setGsoLimits(PacketBatch.MAX_SEGMENTS, maxGsoSize());
            }
            if (addresses.stream().anyMatch(address -> !address.address.isIpv4())) {
                // Docker disables IPv6 in a container, except on the interfaces that it has configured itself.
                if (!isResumed) {
                    setIpv6Option("disable_ipv6", "0");
                }
                setIpv6Option("keep_addr_on_down", "1"); // IPv4 addresses also survive when a workload brings it down.
            }
            for (var address : addresses) {
                add(isResumed, () -> link.addAddress(address.address, address.prefixLength));
            }
            if (isDown) {
                return;
            }
            link.setUp();
            for (var route : routes) { // the kernel rejects routes through a device that is down
                add(isResumed, () -> link.addRoute(route.destination, route.prefixLength, route.gateway));
            }
            for (var address : addresses) {
                if (!address.address.isIpv4()) {
                    link.awaitLocal(address.address);
                }
            }
        }
    }

    /** Sets one of the device's sysctls. Skipped if /proc/sys is read-only, as in some containers. */
    private void setIpv6Option(String option, String value) {
        try {
            Files.writeString(Path.of("/proc/sys/net/ipv6/conf", name, option), value);
        } catch (IOException _) {
            // If the device cannot work without the setting, adding its address fails with the kernel's reason.
        }
    }

    /**
     * Returns the device's GSO size limit, in bytes. The limit ensures that all encapsulated segments of a GSO packet
     * fit in one UDP_SEGMENT send call. A slightly larger packet would need a second call.
     */
    private int maxGsoSize() {
        int segments = MAX_DATAGRAM / (mtu + encapsulation);
        return Math.clamp((long) segments * (mtu - TYPICAL_HEADERS) + KERNEL_HEADROOM, mtu, MAX_MTU);
    }

    private static void requirePrefix(IpAddress address, int prefixLength) {
        if (prefixLength < 0 || prefixLength > address.bits()) {
            throw new IllegalArgumentException(
                    "prefix length " + prefixLength + " of " + address + " is not between 0 and " + address.bits());
        }
    }

    private static void requireNetwork(IpAddress address, int prefixLength) {
        requirePrefix(address, prefixLength);
        int hostBits = address.bits() - prefixLength;
        long lowMask = hostBits >= 64 ? -1 : (1L << hostBits) - 1;
        long highMask = hostBits <= 64 ? 0 : hostBits == 128 ? -1 : (1L << (hostBits - 64)) - 1;
        // An IPv4 address is stored in IPv4-mapped form. Its ::ffff prefix does not affect this check, because the host
        // mask covers at most the low 32 bits.
        if ((address.low() & lowMask) != 0 || (address.high() & highMask) != 0) {
            throw new IllegalArgumentException(
                    "route to " + address + "/" + prefixLength + ": the address has bits set beyond the prefix");
        }
    }
}
