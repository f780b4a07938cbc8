package io.dunlin.vxlan.io.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.dunlin.common.threads.OverlapCheck;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.io.internal.KernelRelease;
import io.dunlin.vxlan.io.internal.TrafficCount;
import io.dunlin.vxlan.io.linux.internal.AbandonedTuns;
import io.dunlin.vxlan.io.linux.internal.CallState;
import io.dunlin.vxlan.io.linux.internal.Errno;
import io.dunlin.vxlan.io.linux.internal.FileCalls;
import io.dunlin.vxlan.io.linux.internal.Link;
import io.dunlin.vxlan.io.linux.internal.LinkHeader;
import io.dunlin.vxlan.io.linux.internal.NetlinkSocket;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.io.linux.internal.PinnedNamespace;
import io.dunlin.vxlan.io.linux.internal.SocketCalls;
import io.dunlin.vxlan.io.linux.internal.TunAlias;
import io.dunlin.vxlan.io.linux.internal.TunKind;
import io.dunlin.vxlan.io.linux.internal.TunWriter;
import io.dunlin.vxlan.io.linux.internal.UdpDescriptors;
import io.dunlin.vxlan.io.linux.internal.VirtioNetHeader;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A Linux TUN device, which exchanges packets with the workload in the device's network namespace. The device exists as
 * long as this object is open, unless it is made {@linkplain #persist persistent}.
 *
 * <p>The device is created under a kernel-assigned name in the caller's namespace, or in an empty one if that is not
 * permitted, and then moved to the target namespace. The reason is that an open descriptor pins the namespace in which
 * it was opened, and the workload's namespace must remain deletable (docs/adr/0006). When that namespace is deleted,
 * the kernel destroys the device and {@link #receive} fails. A device that is {@linkplain TunBuilder#resume resumed} or
 * created {@linkplain TunBuilder#inPlace in place} is opened inside its namespace, so its owner must call
 * {@link #deleteIfOrphaned} periodically to get the same result.
 *
 * <p>A {@linkplain TunBuilder#tap TAP} device also exchanges IP packets: this class adds and removes their Ethernet header.
 *
 * <p>The process's effective user owns the device, so other users need {@code CAP_NET_ADMIN} to open it.
 *
 * <p><b>Offloads.</b> If the kernel supports them ({@link Offloads}), TCP and UDP GSO packets and partial checksums are
 * passed in both directions. They occur only if the device reports that it {@linkplain #takesSuperPackets accepts}
 * them.
 *
 * <p>Any thread may build the device ({@link #named}); afterwards it is confined to the worker. Nothing is allocated
 * after opening.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class TunDevice implements PacketDevice {
    static final String CLONE_DEVICE = "/dev/net/tun";

    // linux/if_tun.h
    private static final long TUNSETIFF = 0x400454ca; // _IOW('T', 202, int), the same number on x86-64 and aarch64
    private static final long TUNSETPERSIST = 0x400454cb; // _IOW('T', 203, int); the argument is a value
    private static final long TUNSETOWNER = 0x400454cc; // _IOW('T', 204, int); the argument is a value
    private static final short IFF_VNET_HDR = 0x4000;
    /**
     * The flag that makes TUNSETIFF fail if the device name exists. Without it, TUNSETIFF silently attaches to a
     * persistent device of that name.
     */
    private static final short IFF_TUN_EXCL = (short) 0x8000;

    private static final long TUNGETFEATURES = 0x800454cfL; // _IOR('T', 207, unsigned int)
    // _IOW('T', 208, unsigned int); the argument is a value, not a pointer
    private static final long TUNSETOFFLOAD = 0x400454d0;
    private static final long TUNGETIFF = 0x800454d2L; // _IOR('T', 210, unsigned int)
    private static final long SIOCGIFHWADDR = 0x8927; // linux/sockios.h
    private static final int TUN_F_CSUM = 0x01;
    private static final int TUN_F_TSO4 = 0x02;
    private static final int TUN_F_TSO6 = 0x04;
    private static final int TUN_F_TSO_ECN = 0x08;
    /** UDP segmentation offload, available since Linux 6.2. The kernel requires both flags or neither. */
    private static final int TUN_F_USO4_USO6 = 0x20 | 0x40;

    private static final int TSO = TUN_F_CSUM | TUN_F_TSO4 | TUN_F_TSO6 | TUN_F_TSO_ECN;

    // struct ifreq, 64-bit: name (16), then flags (2) or an address family (2) and a MAC address (6), padded to 40
    // bytes
    private static final int IFREQ_SIZE = 40;
    private static final int IFREQ_FLAGS = 16;
    private static final int IFREQ_MAC_ADDRESS = 18;

    /** The offloads that a device uses in both directions. */
    public enum Offloads {
        /** No offloads: the kernel segments packets and computes checksums itself. */
        NONE("none"),
        /** TCP segmentation offload (TSO) and partial checksums. */
        TCP("checksums, TCP segmentation"),
        /** TCP offloads plus UDP segmentation offload (USO), which requires Linux 6.2. */
        TCP_AND_UDP("checksums, TCP and UDP segmentation");

        private final String description;

        Offloads(String description) {
            this.description = description;
        }

        /** Returns a human-readable description. */
        public String description() {
            return description;
        }
    }

    private final OverlapCheck receives = new OverlapCheck("TunDevice.receive");
    private final OverlapCheck sends = new OverlapCheck("TunDevice.send");
    private final CallState state = new CallState();
    private final String createdAs;
    private final String name;
    private final NetworkNamespace namespace;
    /** Whether each packet is preceded by a {@link VirtioNetHeader}. */
    private final boolean headers;

    private final TunKind kind;
    private final LinkHeader link;
    private final Offloads offloads;
    private final TunWriter writer;

    private final TrafficCount traffic = new TrafficCount();

    private int descriptor;

    // Guarded by this.
    private boolean isPersistent;
    private boolean isKept;
    private boolean isResumed;

    /** The namespace of a device that was opened inside it, or null for any other. Guarded by this. */
    private @Nullable PinnedNamespace pinned;

    /**
     * The queues of a multi-queue device. Only the instance for the first queue lists all of them; every other instance
     * lists only itself.
     */
    private TunDevice[] queues = {this};

    private TunDevice(
            int descriptor,
            String createdAs,
            String name,
            NetworkNamespace namespace,
            TunKind kind,
            boolean headers,
            LinkHeader link,
            Offloads offloads,
            TunWriter writer) {
        this.descriptor = descriptor;
        this.createdAs = createdAs;
        this.name = name;
        this.namespace = namespace;
        this.headers = headers;
        this.offloads = offloads;
        this.kind = kind;
        this.link = link;
        this.writer = writer;
    }

    /**
     * Returns a builder for a device with the given name.
     *
     * @param name 1 to 15 printable ASCII characters other than {@code /}, {@code :} and {@code %}
     * @throws IllegalArgumentException if the name is invalid
     */
    public static TunBuilder named(String name) {
        return new TunBuilder(name);
    }

    /**
     * Creates the device in the calling thread's namespace, unconfigured and down. {@link #close} deletes it.
     *
     * @param createAs the initial name, in which the kernel replaces {@code %d} with a number
     * @param name the final name
     * @param namespace the final namespace
     * @param requested the offloads to request; those that the kernel lacks are omitted
     * @param queues the number of queues, which the returned device owns
     */
    static TunDevice create(
            String createAs, String name, NetworkNamespace namespace, Offloads requested, int queues, TunKind kind)
            throws LinuxException {
        return open(createAs, IFF_TUN_EXCL, name, namespace, requested, queues, kind);
    }

    /** Creates a device in the calling thread's namespace, which then exists until the device is closed. */
    static TunDevice createPinned(String name, NetworkNamespace namespace, Offloads requested, int queues, TunKind kind)
            throws LinuxException {
        return create(name, name, namespace, requested, queues, kind).pin(false);
    }

    /** Opens a persistent device in the calling thread's namespace, which then exists until the device is closed. */
    static TunDevice reopen(String name, NetworkNamespace namespace, Offloads requested, int queues, TunKind kind)
            throws LinuxException {
        return open(name, 0, name, namespace, requested, queues, kind).pin(true);
    }

    private synchronized TunDevice pin(boolean hasExisted) throws LinuxException {
        try {
            pinned = new PinnedNamespace(namespace);
        } catch (LinuxException e) {
            close();
            throw e;
        }
        isPersistent = hasExisted;
        isResumed = hasExisted;
        return this;
    }

    private static TunDevice open(
            String createAs,
            int flags,
            String name,
            NetworkNamespace namespace,
            Offloads requested,
            int queues,
            TunKind kind)
            throws LinuxException {
        var link = new LinkHeader(kind.isTap());
        var all = new ArrayList<TunDevice>(queues);
        try {
            all.add(openQueue(createAs, flags, name, namespace, requested, kind, link));
            while (all.size() < queues) {
                all.add(openQueue(all.getFirst().createdAs, 0, name, namespace, requested, kind, link));
            }
        } catch (Throwable t) { // No descriptor may leak.
            all.forEach(TunDevice::closeDescriptor);
            throw t;
        }
        all.getFirst().queues = all.toArray(TunDevice[]::new);
        return all.getFirst();
    }

    private static TunDevice openQueue(
            String createAs,
            int flags,
            String name,
            NetworkNamespace namespace,
            Offloads requested,
            TunKind kind,
            LinkHeader link)
            throws LinuxException {
        var state = new CallState();
        int mode = FileCalls.O_RDWR | FileCalls.O_NONBLOCK | FileCalls.O_CLOEXEC;
        int descriptor = LinuxException.check(FileCalls.open(state, CLONE_DEVICE, mode), "open", CLONE_DEVICE);
        try (var arena = Arena.ofConfined()) {
            boolean headers = requested != Offloads.NONE && hasVnetHeaders(state, descriptor);
            var request = arena.allocate(IFREQ_SIZE, 8);
            request.copyFrom(arena.allocateFrom(createAs));
            request.set(JAVA_SHORT, IFREQ_FLAGS, (short) (kind.flags() | flags | (headers ? IFF_VNET_HDR : 0)));
            LinuxException.check(FileCalls.ioctl(state, descriptor, TUNSETIFF, request), "TUNSETIFF", createAs);
            // Before Linux commit ffdf678dd166, any user could attach to a device without an owner (tun_not_capable).
            var user = MemorySegment.ofAddress(FileCalls.effectiveUser());
            LinuxException.check(FileCalls.ioctl(state, descriptor, TUNSETOWNER, user), "TUNSETOWNER", createAs);
            if (!headers) {
                var _ = setOffload(state, descriptor, 0); // A persistent device still has its last owner's offloads.
            }
            Offloads enabled = headers ? enableOffloads(state, descriptor, requested) : Offloads.NONE;
            boolean supportsBigTcp =
                    enabled != Offloads.NONE && KernelRelease.here().isAtLeast(6, 3);
            var writer = new TunWriter(headers, link, supportsBigTcp);
            return new TunDevice(
                    descriptor, request.getString(0), name, namespace, kind, headers, link, enabled, writer);
        } catch (Throwable t) { // No descriptor may leak.
            FileCalls.close(descriptor);
            throw t;
        }
    }

    /**
     * Returns a pair of simulated TUN devices that are connected back to back: each receives what the other sends. They
     * are backed by a socket pair instead of network interfaces, so they need no privileges. They support all offloads,
     * and use the same code paths in this class as real devices: those of TAP in one direction, and of TUN in the other.
     */
    public static List<TunDevice> cable() throws LinuxException {
        return cable(false);
    }

    /**
     * Returns a pair of connected, simulated TUN devices, like {@link #cable()}. BIG TCP can be enabled so that JIT
     * warm-up covers that code path.
     *
     * @param supportsBigTcp whether coalesced packets are merged into packets larger than 64 KiB, as on Linux 6.3 and
     *     later; the receiving batch truncates them
     */
    public static List<TunDevice> cable(boolean supportsBigTcp) throws LinuxException {
        var sockets = new int[2];
        int type = SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_NONBLOCK | SocketCalls.SOCK_CLOEXEC;
        LinuxException.check(
                SocketCalls.socketpair(new CallState(), SocketCalls.AF_UNIX, type, sockets), "socketpair", "cable");
        for (int socket : sockets) {
            UdpDescriptors.enlargeBuffer(new CallState(), socket, SocketCalls.SO_SNDBUFFORCE, SocketCalls.SO_SNDBUF);
        }
        var tap = new LinkHeader(true);
        var tun = new LinkHeader(false);
        return List.of(
                cableEnd(sockets[0], "cable0", tap, new TunWriter(true, tun, supportsBigTcp)),
                cableEnd(sockets[1], "cable1", tun, new TunWriter(true, tap, supportsBigTcp)));
    }

    private static TunDevice cableEnd(int socket, String name, LinkHeader received, TunWriter writer) {
        var kind = new TunKind(false, false);
        return new TunDevice(
                socket, name, name, NetworkNamespace.current(), kind, true, received, Offloads.TCP_AND_UDP, writer);
    }

    private static boolean hasVnetHeaders(CallState state, int descriptor) {
        try (var arena = Arena.ofConfined()) {
            var features = arena.allocate(JAVA_INT);
            return FileCalls.ioctl(state, descriptor, TUNGETFEATURES, features) == 0
                    && (features.get(JAVA_INT, 0) & IFF_VNET_HDR) != 0;
        }
    }

    private static Offloads enableOffloads(CallState state, int descriptor, Offloads requested) {
        if (requested == Offloads.TCP_AND_UDP && setOffload(state, descriptor, TSO | TUN_F_USO4_USO6)) {
            return Offloads.TCP_AND_UDP;
        }
        return setOffload(state, descriptor, TSO) ? Offloads.TCP : Offloads.NONE;
    }

    private static boolean setOffload(CallState state, int descriptor, int features) {
        return FileCalls.ioctl(state, descriptor, TUNSETOFFLOAD, MemorySegment.ofAddress(features)) == 0;
    }

    @Override
    public String name() {
        return name;
    }

    /**
     * Returns the device's current interface name, even if the device has been moved or renamed.
     *
     * @throws LinuxException with EBADFD if the device no longer exists
     */
    public String interfaceName() throws LinuxException {
        try (var arena = Arena.ofConfined()) {
            var request = arena.allocate(IFREQ_SIZE, 8);
            LinuxException.check(
                    FileCalls.ioctl(new CallState(), descriptor, TUNGETIFF, request), "TUNGETIFF", this.toString());
            return request.getString(0);
        }
    }

    /**
     * Reads a {@linkplain TunBuilder#tap TAP} device's MAC address from the kernel. Call this periodically if the workload
     * may change the address: it otherwise receives nothing until it sends a packet. Does nothing for a TUN device.
     * Thread-safe, but can block on the kernel's RTNL lock, so a worker must not call it.
     *
     * @throws LinuxException with EBADFD if the device no longer exists
     * @since 0.8.0
     */
    public synchronized void refreshMacAddress() throws LinuxException {
        if (!kind.isTap() || descriptor == NO_DESCRIPTOR) {
            return;
        }
        try (var arena = Arena.ofConfined()) {
            var request = arena.allocate(IFREQ_SIZE, 8);
            LinuxException.check(
                    FileCalls.ioctl(new CallState(), descriptor, SIOCGIFHWADDR, request), "SIOCGIFHWADDR", toString());
            link.setAddress(Memory.of(request).u48(IFREQ_MAC_ADDRESS));
        }
    }

    /** Returns the name that the device had when it was created. */
    String createdAs() {
        return createdAs;
    }

    /** Returns the offloads that the kernel enabled. */
    public Offloads offloads() {
        return offloads;
    }

    @Override
    public int queues() {
        return queues.length;
    }

    @Override
    public PacketDevice queue(int number) {
        // Avoid a branch here: JIT warm-up uses only single-queue devices, so the first multi-queue device would cause
        // a deoptimization.
        return queues[Math.min(number, queues.length - 1)];
    }

    @Override
    public boolean takesSuperPackets(int protocol) {
        return switch (protocol) {
            case IpProtocol.TCP -> offloads != Offloads.NONE;
            case IpProtocol.UDP -> offloads == Offloads.TCP_AND_UDP;
            default -> false;
        };
    }

    @Override
    public boolean takesPartialChecksums() {
        return offloads != Offloads.NONE;
    }

    /**
     * Returns the device's network namespace.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public NetworkNamespace namespace() {
        return namespace;
    }

    @Override
    public int descriptor() {
        return descriptor;
    }

    /** Never called, because readiness is reported through the descriptor. */
    @Override
    public boolean isReady() {
        return true;
    }

    /** Does nothing, because readiness is reported through the descriptor. */
    @Override
    public void signalTo(Signal signal) {}

    /**
     * {@inheritDoc}
     *
     * <p>The batch's {@linkplain PacketBatch#room() maximum packet size} must be at least the device's MTU. The kernel
     * silently truncates larger packets, which is only detected later from the IP length field.
     *
     * @throws LinuxException with EBADFD if the device no longer exists, for example because the workload deleted it
     */
    @Override
    public int receive(PacketBatch batch) throws IOException {
        receives.enter();
        try {
            return fill(batch);
        } finally {
            receives.exit();
        }
    }

    private int fill(PacketBatch batch) throws IOException {
        int before = (headers ? VirtioNetHeader.LENGTH : 0) + link.length();
        int count = 0;
        while (!batch.isFull()) {
            long address = batch.memory().address() + batch.nextStart() - before;
            int bytes = FileCalls.readUnchecked(descriptor, address, before + batch.room());
            if (bytes < 0) {
                if (count > 0) {
                    // usually the queue is just empty; if this is a real error, the next receive() call reports it
                    break;
                }
                bytes = FileCalls.read(state, descriptor, address, before + batch.room());
            }
            if (bytes >= before) {
                int index = batch.append(bytes - before);
                if (headers) {
                    readHeader(batch, index);
                }
                link.read(batch, index);
                count++;
            } else if (bytes == -Errno.EAGAIN) {
                break;
            } else if (bytes != -Errno.EINTR) {
                throw new LinuxException("read", this.toString(), -bytes);
            }
        }
        return count;
    }

    private void readHeader(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int frame = batch.start(index) - link.length();
        int at = frame - VirtioNetHeader.LENGTH;
        if ((VirtioNetHeader.flags(memory, at) & VirtioNetHeader.NEEDS_CHECKSUM) != 0) {
            int from = frame + VirtioNetHeader.checksumStart(memory, at);
            batch.setChecksumPartial(index, from, from + VirtioNetHeader.checksumOffset(memory, at));
        }
        switch (VirtioNetHeader.gsoType(memory, at) & ~VirtioNetHeader.GSO_ECN) {
            case VirtioNetHeader.GSO_NONE -> {}
            case VirtioNetHeader.GSO_TCPV4, VirtioNetHeader.GSO_TCPV6, VirtioNetHeader.GSO_UDP -> {
                int size = VirtioNetHeader.gsoSize(memory, at);
                if (size == 0) {
                    batch.drop(index, DropReason.OFFLOAD);
                } else {
                    batch.setSegmentSize(index, size);
                }
            }
            default -> batch.drop(index, DropReason.OFFLOAD);
        }
    }

    @Override
    public void send(PacketBatch batch, int from, int to) {
        sends.enter();
        try {
            writer.send(descriptor, batch, from, to);
            traffic.received(batch, from, to);
        } finally {
            sends.exit();
        }
    }

    @Override
    public void countSent(long packets, long bytes, long outsideBytes) {
        traffic.sent(packets, bytes, outsideBytes);
    }

    @Override
    public Traffic traffic() {
        return traffic.snapshot();
    }

    /**
     * Makes the device outlive this process, so that its workload keeps its routes and multicast memberships until
     * another process {@linkplain TunBuilder#resume resumes} it. {@link #close} still deletes the device, unless
     * {@link #keep} is called first. Thread-safe; call it before another program moves the device.
     *
     * @param identity any text that differs between devices that cannot replace each other
     */
    public synchronized void persist(String identity) throws IOException {
        Objects.requireNonNull(identity, "identity");
        TunAlias alias = aliasFor(identity);
        namespace.callBriefly(() -> {
            setAlias(alias);
            return true;
        });
        makePersistent();
    }

    TunAlias aliasFor(String identity) {
        return TunAlias.of(identity, kind);
    }

    /** Keeps the default routes that the alias of a resumed device records. Must run in the device's namespace. */
    void setAlias(TunAlias alias) throws LinuxException {
        try (var netlink = NetlinkSocket.open()) {
            Link link = Link.named(netlink, name);
            link.setAlias(alias.withGateways(TunAlias.gatewaysOf(link)).toString());
        }
    }

    synchronized void makePersistent() throws LinuxException {
        LinuxException.check(setPersistent(true), "TUNSETPERSIST", toString());
        isPersistent = true;
    }

    /** Makes {@link #close} leave the device in place if it is {@linkplain #persist persistent}. Thread-safe. */
    public synchronized void keep() {
        isKept = true;
    }

    /** Returns whether the device is open, and was {@linkplain TunBuilder#resume resumed}. Thread-safe. */
    public synchronized boolean isResumed() {
        return pinned != null && isResumed;
    }

    /**
     * Deletes a device that was resumed or created {@linkplain TunBuilder#inPlace in place} if its namespace's path has gone, or
     * leads to another namespace. The kernel does not, because the device's descriptor keeps the namespace alive.
     * Does nothing for other devices. Thread-safe.
     *
     * @throws LinuxException with EBADFD if an orphaned device no longer exists
     */
    public synchronized void deleteIfOrphaned() throws IOException {
        if (pinned != null && pinned.isDeleted()) {
            pinned.deleteInterface(interfaceName());
        }
    }

    /**
     * Returns whether {@link #deleteIfOrphaned} would delete the device, which takes far longer. Thread-safe.
     *
     * @since 0.8.0
     */
    public synchronized boolean isOrphaned() throws IOException {
        return pinned != null && pinned.isDeleted();
    }

    /** Deletes the persistent devices in the calling thread's network namespace that are down and unused. */
    public static void deleteAbandoned() throws IOException {
        AbandonedTuns.deleteAll();
    }

    /**
     * Deletes the default routes through the unused persistent devices in the calling thread's network namespace.
     *
     * @param except the name of a device whose routes are kept
     * @return the names of the unused persistent devices
     */
    public static List<String> deleteAbandonedDefaultRoutes(String except) throws IOException {
        return AbandonedTuns.deleteDefaultRoutes(except);
    }

    private int setPersistent(boolean isOn) {
        return FileCalls.ioctl(new CallState(), descriptor, TUNSETPERSIST, MemorySegment.ofAddress(isOn ? 1 : 0));
    }

    @Override
    public synchronized void close() {
        if (isPersistent && !isKept) {
            var _ = setPersistent(false); // This fails only if the device has been deleted already.
        }
        isPersistent = false;
        if (pinned != null) {
            pinned.close();
            pinned = null;
        }
        for (TunDevice queue : queues) {
            queue.closeDescriptor();
        }
    }

    private synchronized void closeDescriptor() {
        if (descriptor != NO_DESCRIPTOR) {
            FileCalls.close(descriptor);
            descriptor = NO_DESCRIPTOR;
        }
    }

    @Override
    public String toString() {
        return (kind.isTap() ? "TAP " : "TUN ") + name + " in " + namespace;
    }
}
