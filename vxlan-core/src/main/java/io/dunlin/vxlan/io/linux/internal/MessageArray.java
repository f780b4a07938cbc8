package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;

/**
 * An array of {@value #CAPACITY} mmsghdr structures for sendmmsg(2) and recvmmsg(2). Each has its own socket address
 * and space for two control messages; those pointers are set up once. Not thread-safe.
 * <pre>
 * struct mmsghdr, 64-bit   0 msg_name      8 msg_namelen (int)   16 msg_iov     24 msg_iovlen
 *                         32 msg_control  40 msg_controllen      48 msg_flags (int)          56 msg_len (int)
 * struct cmsghdr           0 cmsg_len      8 cmsg_level (int)    12 cmsg_type (int)          16 data
 * </pre>
 */
public final class MessageArray {
    /** The maximum number of messages per call. A few dozen are enough to amortize the system call. */
    public static final int CAPACITY = 64;

    private static final int HEADER_SIZE = 64;
    private static final int NAME = 0;
    private static final int NAME_LENGTH = 8;
    private static final int IOVEC = 16;
    private static final int IOVEC_COUNT = 24;
    private static final int CONTROL = 32;
    private static final int CONTROL_LENGTH = 40;
    private static final int FLAGS = 48;
    private static final int LENGTH = 56;

    private static final int CMSG_LENGTH = 0;
    private static final int CMSG_LEVEL = 8;
    private static final int CMSG_TYPE = 12;
    private static final int CMSG_DATA = 16;
    /** The size of a control message with up to 8 bytes of data. */
    private static final int CONTROL_SIZE = 24;

    private static final int CONTROL_BUFFER_SIZE = 2 * CONTROL_SIZE;

    /** The mask for the ECN bits in the IPv4 type of service or IPv6 traffic class. */
    private static final int ECN = 3;

    private static final int NAMES = CAPACITY * HEADER_SIZE;
    private static final int CONTROLS = NAMES + CAPACITY * Sockaddr.MAX_SIZE;

    private final Memory memory = Memory.allocate(CONTROLS + CAPACITY * CONTROL_BUFFER_SIZE);
    private final int family;
    private final int port;

    /**
     * The number of leading mmsghdr structures that are already initialized for recvmmsg. The next two fields hold the
     * address and size of their receive buffers.
     */
    private int ready;

    private long readyAddress;
    private int readyBufferSize;

    /** The iovecs that the messages refer to. */
    final IovecArray iovecs;

    /**
     * Allocates and initializes the mmsghdr array.
     *
     * @param family the address family of all socket addresses
     * @param port the default port, which {@link #setPeer} can override
     * @param iovecs the number of iovecs to allocate
     */
    public MessageArray(int family, int port, int iovecs) {
        this.family = family;
        this.port = port;
        this.iovecs = new IovecArray(iovecs);
        for (int i = 0; i < CAPACITY; i++) {
            int header = i * HEADER_SIZE;
            memory.hostI64(header + NAME, memory.address() + name(i));
            memory.hostI32(header + NAME_LENGTH, Sockaddr.length(family));
            memory.hostI64(header + CONTROL, memory.address() + control(i));
            Sockaddr.put(memory, name(i), family, port);
        }
    }

    /** Returns the address of the {@code index}-th header, to be passed to a system call. */
    public long address(int index) {
        return memory.address() + (long) index * HEADER_SIZE;
    }

    /** Assigns {@code count} iovecs, starting at index {@code from}, to message {@code index}. */
    void setIovecs(int index, int from, int count) {
        memory.hostI64(index * HEADER_SIZE + IOVEC, iovecs.address(from));
        memory.hostI64(index * HEADER_SIZE + IOVEC_COUNT, count);
    }

    /** Sets the destination of message {@code index}. A port of 0 selects the default port. */
    void setPeer(int index, long high, long low, int otherPort) {
        Sockaddr.put(memory, name(index), family, otherPort == 0 ? port : otherPort);
        Sockaddr.putAddress(memory, name(index), family, high, low);
    }

    /**
     * Sets the control messages for sending message {@code index}.
     *
     * @param segment the UDP_SEGMENT size in bytes, or 0 to send a single datagram
     * @param ecn the two ECN bits for the IP header
     */
    void setControl(int index, int segment, int ecn) {
        int control = control(index);
        int bytes = 0;
        if (segment != 0) {
            putControl(control, SocketCalls.IPPROTO_UDP, SocketCalls.UDP_SEGMENT, Short.BYTES);
            memory.hostU16(control + CMSG_DATA, segment);
            bytes = CONTROL_SIZE;
        }
        if (ecn != 0) {
            boolean ipv4 = family == SocketCalls.AF_INET;
            putControl(
                    control + bytes,
                    ipv4 ? SocketCalls.IPPROTO_IP : SocketCalls.IPPROTO_IPV6,
                    ipv4 ? SocketCalls.IP_TOS : SocketCalls.IPV6_TCLASS,
                    Integer.BYTES);
            memory.hostI32(control + bytes + CMSG_DATA, ecn);
            bytes += CONTROL_SIZE;
        }
        memory.hostI64(index * HEADER_SIZE + CONTROL_LENGTH, bytes);
    }

    private void putControl(int control, int level, int type, int bytes) {
        memory.hostI64(control + CMSG_LENGTH, CMSG_DATA + bytes);
        memory.hostI32(control + CMSG_LEVEL, level);
        memory.hostI32(control + CMSG_TYPE, type);
    }

    /**
     * Assigns consecutive receive buffers from {@code batch} to the first {@code messages} mmsghdr structures, starting
     * with buffer {@code slot}. Structures that are already initialized are skipped, which is the usual case.
     * Reinitializing them on every call would add one second of JIT compilation during a node's first five seconds.
     */
    public void setReceiving(PacketBatch batch, int slot, int messages) {
        long address = batch.memory().address() + batch.slotStart(slot);
        if (address != readyAddress || batch.room() != readyBufferSize) {
            readyAddress = address;
            readyBufferSize = batch.room();
            ready = 0;
        }
        while (ready < messages) {
            iovecs.set(ready, batch.memory().address() + batch.slotStart(slot + ready), batch.room());
            setIovecs(ready, ready, 1);
            resetLengths(ready++);
        }
    }

    /**
     * Restores the length fields of message {@code index}, which recvmmsg overwrites. Call this after reading all
     * results of the message.
     */
    public void resetLengths(int index) {
        int header = index * HEADER_SIZE;
        memory.hostI32(header + NAME_LENGTH, Sockaddr.length(family));
        memory.hostI64(header + CONTROL_LENGTH, CONTROL_BUFFER_SIZE);
    }

    public long peerHigh(int index) {
        return Sockaddr.high(memory, name(index), family);
    }

    public long peerLow(int index) {
        return Sockaddr.low(memory, name(index), family);
    }

    public int peerPort(int index) {
        return Sockaddr.port(memory, name(index));
    }

    /** Returns the number of bytes received into message {@code index}, at most the size of its buffer. */
    public int received(int index) {
        return memory.hostI32(index * HEADER_SIZE + LENGTH);
    }

    /**
     * Returns the UDP_GRO segment size of message {@code index} in bytes, or 0 if the kernel did not coalesce datagrams
     * into the message.
     */
    public int receivedSegmentSize(int index) {
        int control = control(index);
        boolean present = memory.hostI64(index * HEADER_SIZE + CONTROL_LENGTH) >= CMSG_DATA + Integer.BYTES
                && memory.hostI32(control + CMSG_LEVEL) == SocketCalls.IPPROTO_UDP
                && memory.hostI32(control + CMSG_TYPE) == SocketCalls.UDP_GRO;
        return present ? memory.hostI32(control + CMSG_DATA) : 0;
    }

    /** Returns the ECN bits received with message {@code index}, or 0 if the kernel did not report them. */
    public int receivedEcn(int index) {
        int control = control(index);
        long left = memory.hostI64(index * HEADER_SIZE + CONTROL_LENGTH);
        if (left > CONTROL_SIZE) {
            control += CONTROL_SIZE; // skip the UDP_GRO control message
            left -= CONTROL_SIZE;
        }
        if (left <= CMSG_DATA) {
            return 0;
        }
        return switch (memory.hostI32(control + CMSG_LEVEL)) {
            case SocketCalls.IPPROTO_IP -> memory.u8(control + CMSG_DATA) & ECN;
            case SocketCalls.IPPROTO_IPV6 -> memory.hostI32(control + CMSG_DATA) & ECN;
            default -> 0;
        };
    }

    /** Returns whether message {@code index} was larger than its buffer. */
    public boolean isTruncated(int index) {
        return (memory.hostI32(index * HEADER_SIZE + FLAGS) & SocketCalls.MSG_TRUNC) != 0;
    }

    private static int name(int index) {
        return NAMES + index * Sockaddr.MAX_SIZE;
    }

    private static int control(int index) {
        return CONTROLS + index * CONTROL_BUFFER_SIZE;
    }
}
