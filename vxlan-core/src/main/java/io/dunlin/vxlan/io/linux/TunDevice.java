package io.dunlin.vxlan.io.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.dunlin.vxlan.io.KernelRelease;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.io.TrafficCount;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * A TUN device of the Linux kernel: what a workload in the device's network namespace sends is received here, and the other way round.
 * The device lives as long as this object is open.
 *
 * <p>It is created in the caller's namespace, under a name the kernel picks, and moved to its own: an open descriptor keeps the namespace
 * alive that it was opened in, and a workload's must be free to end (docs/adr/0006). When it does, the kernel destroys the device, and
 * {@link #receive} fails.
 *
 * <p><b>Offloads.</b> Where the kernel can ({@link Offloads}), it hands over TCP and UDP super-packets and leaves checksums to the reader, and
 * takes the same. Super-packets and partial checksums are only there where the device says that it {@linkplain #takesSuperPackets
 * takes} them.
 *
 * <p>Built by any thread ({@link #named}), then used by the worker alone. Nothing is allocated after opening.
 */
public final class TunDevice implements PacketDevice {
    static final String CLONE_DEVICE = "/dev/net/tun";

    // linux/if_tun.h
    private static final long TUNSETIFF = 0x400454ca; // _IOW('T', 202, int), the same number on x86-64 and aarch64
    private static final short IFF_TUN = 0x0001;
    /** Several descriptors, each of which gets the flows it sends packets of. */
    private static final short IFF_MULTI_QUEUE = 0x0100;

    private static final short IFF_NO_PI = 0x1000;
    private static final short IFF_VNET_HDR = 0x4000;
    /** Refuse a name that exists: TUNSETIFF would attach to a persistent device of that name without a word. */
    private static final short IFF_TUN_EXCL = (short) 0x8000;

    private static final long TUNGETFEATURES = 0x800454cfL; // _IOR('T', 207, unsigned int)
    private static final long TUNSETOFFLOAD = 0x400454d0; // _IOW('T', 208, unsigned int), its argument not a pointer
    private static final long TUNGETIFF = 0x800454d2L; // _IOR('T', 210, unsigned int)
    private static final int TUN_F_CSUM = 0x01;
    private static final int TUN_F_TSO4 = 0x02;
    private static final int TUN_F_TSO6 = 0x04;
    private static final int TUN_F_TSO_ECN = 0x08;
    /** Since Linux 6.2; the kernel takes both or none. */
    private static final int TUN_F_USO4_USO6 = 0x20 | 0x40;

    private static final int TSO = TUN_F_CSUM | TUN_F_TSO4 | TUN_F_TSO6 | TUN_F_TSO_ECN;

    // struct ifreq, 64-bit: name (16), flags (2), up to 40
    private static final int IFREQ_SIZE = 40;
    private static final int IFREQ_FLAGS = 16;

    /** What a device leaves to its reader, and takes from it. */
    public enum Offloads {
        /** The kernel cuts and sums everything itself. */
        NONE("none"),
        /** TCP super-packets and partial checksums. */
        TCP("checksums, TCP segmentation"),
        /** UDP super-packets too; Linux 6.2. */
        TCP_AND_UDP("checksums, TCP and UDP segmentation");

        private final String description;

        Offloads(String description) {
            this.description = description;
        }

        /** For people. */
        public String description() {
            return description;
        }
    }

    private final CallState state = new CallState();
    private final String createdAs;
    private final String name;
    private final NetworkNamespace namespace;
    /** Whether each packet has a {@link VirtioNetHeader} before it. */
    private final boolean headers;

    private final Offloads offloads;
    private final TunWriter writer;

    private final TrafficCount traffic = new TrafficCount();

    private int descriptor;

    /** Of the first queue: all of them. */
    private TunDevice[] queues = {this};

    private TunDevice(
            int descriptor,
            String createdAs,
            String name,
            NetworkNamespace namespace,
            boolean headers,
            Offloads offloads,
            boolean takesBig) {
        this.descriptor = descriptor;
        this.createdAs = createdAs;
        this.name = name;
        this.namespace = namespace;
        this.headers = headers;
        this.offloads = offloads;
        this.writer = new TunWriter(headers, takesBig);
    }

    /**
     * Begins to describe a device.
     *
     * @param name 1 to 15 printable ASCII characters, no {@code /}, {@code :} or {@code %}
     * @throws IllegalArgumentException it is not such a name
     */
    public static TunBuilder named(String name) {
        return new TunBuilder(name);
    }

    /**
     * Creates the device in the calling thread's namespace, without any configuration, down. Undone by {@link #close}.
     *
     * @param createAs its name there; {@code %d} in it is a number the kernel picks
     * @param name the one it will have
     * @param namespace the one it will be in
     * @param wanted the offloads to ask for; what the kernel lacks is left out
     * @param queues how many; the device that is returned owns them
     */
    static TunDevice create(String createAs, String name, NetworkNamespace namespace, Offloads wanted, int queues)
            throws LinuxException {
        int kind = IFF_TUN | IFF_NO_PI | (queues > 1 ? IFF_MULTI_QUEUE : 0);
        var all = new ArrayList<TunDevice>(queues);
        try {
            all.add(openQueue(createAs, kind | IFF_TUN_EXCL, name, namespace, wanted));
            while (all.size() < queues) {
                all.add(openQueue(all.getFirst().createdAs, kind, name, namespace, wanted));
            }
        } catch (Throwable t) {
            all.forEach(TunDevice::closeDescriptor);
            throw t;
        }
        all.getFirst().queues = all.toArray(TunDevice[]::new);
        return all.getFirst();
    }

    private static TunDevice openQueue(
            String createAs, int kind, String name, NetworkNamespace namespace, Offloads wanted) throws LinuxException {
        var state = new CallState();
        int flags = FileCalls.O_RDWR | FileCalls.O_NONBLOCK | FileCalls.O_CLOEXEC;
        int descriptor = LinuxException.check(FileCalls.open(state, CLONE_DEVICE, flags), "open", CLONE_DEVICE);
        try (var arena = Arena.ofConfined()) {
            boolean headers = wanted != Offloads.NONE && hasVnetHeaders(state, descriptor);
            var request = arena.allocate(IFREQ_SIZE, 8);
            request.setString(0, createAs);
            request.set(JAVA_SHORT, IFREQ_FLAGS, (short) (kind | (headers ? IFF_VNET_HDR : 0)));
            LinuxException.check(FileCalls.ioctl(state, descriptor, TUNSETIFF, request), "TUNSETIFF", createAs);
            Offloads got = headers ? turnOn(state, descriptor, wanted) : Offloads.NONE;
            boolean takesBig = got != Offloads.NONE && KernelRelease.here().isAtLeast(6, 3);
            return new TunDevice(descriptor, request.getString(0), name, namespace, headers, got, takesBig);
        } catch (Throwable t) {
            FileCalls.close(descriptor);
            throw t;
        }
    }

    /**
     * Two devices with all offloads and no interfaces: what one sends, the other receives. They need no privilege, and take the same way
     * through this class as those of the kernel do.
     */
    public static List<TunDevice> cable() throws LinuxException {
        return cable(false);
    }

    /**
     * The same, also for a warm-up.
     *
     * @param takesBig whether super-packets that were joined are written as packets beyond 64 KiB, as to Linux 6.3. A batch receives their beginning alone
     */
    public static List<TunDevice> cable(boolean takesBig) throws LinuxException {
        var sockets = new int[2];
        int type = SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_NONBLOCK | SocketCalls.SOCK_CLOEXEC;
        LinuxException.check(
                SocketCalls.socketpair(new CallState(), SocketCalls.AF_UNIX, type, sockets), "socketpair", "cable");
        for (int socket : sockets) {
            UdpDescriptors.enlarge(new CallState(), socket, SocketCalls.SO_SNDBUFFORCE, SocketCalls.SO_SNDBUF);
        }
        NetworkNamespace here = NetworkNamespace.current();
        return List.of(
                new TunDevice(sockets[0], "cable0", "cable0", here, true, Offloads.TCP_AND_UDP, takesBig),
                new TunDevice(sockets[1], "cable1", "cable1", here, true, Offloads.TCP_AND_UDP, takesBig));
    }

    private static boolean hasVnetHeaders(CallState state, int descriptor) {
        try (var arena = Arena.ofConfined()) {
            var features = arena.allocate(JAVA_INT);
            return FileCalls.ioctl(state, descriptor, TUNGETFEATURES, features) == 0
                    && (features.get(JAVA_INT, 0) & IFF_VNET_HDR) != 0;
        }
    }

    private static Offloads turnOn(CallState state, int descriptor, Offloads wanted) {
        if (wanted == Offloads.TCP_AND_UDP && setOffload(state, descriptor, TSO | TUN_F_USO4_USO6)) {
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
     * Asks the kernel for the name that the device has now, wherever somebody moved it.
     *
     * @throws LinuxException EBADFD: the device is gone
     */
    public String interfaceName() throws LinuxException {
        try (var arena = Arena.ofConfined()) {
            var request = arena.allocate(IFREQ_SIZE, 8);
            LinuxException.check(
                    FileCalls.ioctl(new CallState(), descriptor, TUNGETIFF, request), "TUNGETIFF", this.toString());
            return request.getString(0);
        }
    }

    /** The name it got when it was created. */
    String createdAs() {
        return createdAs;
    }

    /** What the kernel granted. */
    public Offloads offloads() {
        return offloads;
    }

    @Override
    public int queues() {
        return queues.length;
    }

    @Override
    public PacketDevice queue(int number) {
        // No branch: a warm-up has devices with one queue, and the compiler would bet on that.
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

    /** Where the device is. */
    public NetworkNamespace namespace() {
        return namespace;
    }

    @Override
    public int descriptor() {
        return descriptor;
    }

    /** Never asked: the descriptor tells. */
    @Override
    public boolean isReady() {
        return true;
    }

    /** Not needed: the descriptor tells. */
    @Override
    public void signalTo(Signal signal) {}

    /**
     * {@inheritDoc}
     *
     * <p>The batch's {@linkplain PacketBatch#room room} is to be the device's MTU at least: the kernel cuts what does not fit without
     * saying so, and the packet's own length field is what tells later.
     *
     * @throws LinuxException EBADFD: the device is gone, as when the workload deletes it
     */
    @Override
    public int receive(PacketBatch batch) throws IOException {
        int known = batch.count();
        int before = headers ? VirtioNetHeader.LENGTH : 0;
        int count = 0;
        while (!batch.isFull()) {
            long address = batch.memory().address() + batch.nextStart() - before;
            int bytes = FileCalls.readUnchecked(descriptor, address, before + batch.room());
            if (bytes < 0) {
                if (count > 0) {
                    break; // most often there is nothing more; the next call finds out
                }
                bytes = FileCalls.read(state, descriptor, address, before + batch.room());
            }
            if (bytes >= before) {
                int index = batch.append(bytes - before);
                if (headers) {
                    readHeader(batch, index);
                }
                count++;
            } else if (bytes == -Errno.EAGAIN) {
                break;
            } else if (bytes != -Errno.EINTR) {
                throw new LinuxException("read", this.toString(), -bytes);
            }
        }
        traffic.sent(batch, known);
        return count;
    }

    private static void readHeader(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int packet = batch.start(index);
        int at = packet - VirtioNetHeader.LENGTH;
        if ((VirtioNetHeader.flags(memory, at) & VirtioNetHeader.NEEDS_CHECKSUM) != 0) {
            int from = packet + VirtioNetHeader.checksumStart(memory, at);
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
        writer.send(descriptor, batch, from, to);
        traffic.received(batch, from, to);
    }

    @Override
    public Traffic traffic() {
        return traffic.snapshot();
    }

    @Override
    public void close() {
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
        return "TUN " + name + " in " + namespace;
    }
}
