package io.dunlin.vxlan.io.linux.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Builds one rtnetlink request, in host byte order with 4-byte alignment (netlink(7), rtnetlink(7)).
 * <pre>
 * nlmsghdr   0 length (4)   4 type (2)   6 flags (2)   8 sequence (4)   12 port id (4)
 * then       a fixed header per kind of request, then attributes
 * rtattr     0 length (2)   2 type (2)   4 value
 * </pre>
 */
public final class NetlinkRequest {
    public static final int HEADER_SIZE = 16;

    // Message types
    public static final short RTM_NEWLINK = 16;
    public static final short RTM_DELLINK = 17;
    public static final short RTM_GETLINK = 18;
    public static final short RTM_NEWADDR = 20;
    public static final short RTM_NEWROUTE = 24;
    public static final short RTM_DELROUTE = 25;
    public static final short RTM_GETROUTE = 26;
    public static final short RTM_NEWRULE = 32;
    public static final short RTM_DELRULE = 33;
    public static final short RTM_NEWQDISC = 36;

    // Message flags
    public static final short NLM_F_REQUEST = 0x1;
    public static final short NLM_F_ACK = 0x4;
    public static final short NLM_F_EXCL = 0x200;
    public static final short NLM_F_CREATE = 0x400;
    public static final short NLM_F_DUMP = 0x300;

    private static final int LENGTH = 0;
    private static final int SEQUENCE = 8;

    private final ByteBuffer buffer;

    /**
     * Creates a request builder.
     *
     * @param buffer the buffer to write to; overflowing it is a caller bug and throws BufferOverflowException
     */
    NetlinkRequest(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    /** Starts a request. An acknowledgement is always requested. */
    NetlinkRequest begin(short type, int flags) {
        buffer.clear()
                .putInt(0)
                .putShort(type)
                .putShort((short) (NLM_F_REQUEST | NLM_F_ACK | flags))
                .putInt(0)
                .putInt(0);
        return this;
    }

    /**
     * Writes a {@code struct ifinfomsg}: family (1), padding (1), type (2), index (4), flags (4), change (4).
     *
     * @param change the mask of the flags to change
     */
    NetlinkRequest link(int index, int flags, int change) {
        buffer.putInt(0).putInt(index).putInt(flags).putInt(change);
        return this;
    }

    /** Writes a {@code struct tcmsg}: family and padding, interface, handle (any), parent, info. */
    NetlinkRequest trafficControl(int index, int parent) {
        buffer.putInt(0).putInt(index).putInt(0).putInt(parent).putInt(0);
        return this;
    }

    /** Writes a {@code struct ifaddrmsg}: family (1), prefix length (1), flags (1), scope (1), index (4). */
    NetlinkRequest address(int family, int prefixLength, int index) {
        buffer.put((byte) family).put((byte) prefixLength).putShort((short) 0).putInt(index);
        return this;
    }

    /**
     * Writes a {@code struct rtmsg}: family (1), destination prefix length (1), source prefix length (1), TOS (1),
     * table (1), protocol (1), scope (1), type (1), flags (4).
     */
    NetlinkRequest route(int family, int prefixLength, int table, int protocol, int scope, int type) {
        buffer.put((byte) family).put((byte) prefixLength).putShort((short) 0);
        buffer.put((byte) table).put((byte) protocol).put((byte) scope).put((byte) type);
        buffer.putInt(0);
        return this;
    }

    /** Sets the flags of the {@link #route} that has just been written. */
    NetlinkRequest routeFlags(int flags) {
        buffer.putInt(buffer.position() - Integer.BYTES, flags);
        return this;
    }

    /**
     * Writes a {@code struct fib_rule_hdr} with the table lookup action: family (1), destination prefix length (1),
     * source prefix length (1), TOS (1), table (1), reserved (2), action (1), flags (4).
     */
    NetlinkRequest rule(int family, int sourcePrefixLength, int destinationPrefixLength) {
        byte lookUp = 1;
        buffer.put((byte) family)
                .put((byte) destinationPrefixLength)
                .put((byte) sourcePrefixLength)
                .put((byte) 0);
        buffer.putShort((short) 0).put((byte) 0).put(lookUp);
        buffer.putInt(0);
        return this;
    }

    /** Writes a {@code struct nfgenmsg}: family (1), version (1), resource id (2, big-endian). */
    NetlinkRequest netfilter(int family, int resource) {
        buffer.put((byte) family)
                .put((byte) 0)
                .put((byte) (resource >> Byte.SIZE))
                .put((byte) resource);
        return this;
    }

    /**
     * Writes a {@code struct inet_diag_req_v2} that names one socket: family (1), protocol (1), extensions and padding (2),
     * states (4), both ports (2 each, big-endian), both addresses (16 each), interface (4), cookie (8).
     */
    NetlinkRequest socket(int protocol, InetSocketAddress local, InetSocketAddress remote) {
        int any = -1;
        int family = Sockaddr.family(IpAddress.of(remote.getAddress()));
        buffer.put((byte) family).put((byte) protocol).putShort((short) 0).putInt(any);
        buffer.put((byte) (local.getPort() >> Byte.SIZE)).put((byte) local.getPort());
        buffer.put((byte) (remote.getPort() >> Byte.SIZE)).put((byte) remote.getPort());
        buffer.put(Arrays.copyOf(local.getAddress().getAddress(), 16));
        buffer.put(Arrays.copyOf(remote.getAddress().getAddress(), 16));
        buffer.putInt(0).putLong(any);
        return this;
    }

    /** Like {@link #socket}, for a dump of all sockets of a family whose state is in a bit set. */
    NetlinkRequest sockets(int family, int protocol, int states) {
        buffer.put((byte) family).put((byte) protocol).putShort((short) 0).putInt(states);
        buffer.put(new byte[48]);
        return this;
    }

    /** Adds a 32-bit attribute in network byte order, which netfilter uses for all numbers. */
    NetlinkRequest bigEndian(int type, int value) {
        return attribute(type, buffer.order() == ByteOrder.BIG_ENDIAN ? value : Integer.reverseBytes(value));
    }

    NetlinkRequest attribute(int type, byte[] value) {
        attributeHeader(type, value.length);
        buffer.put(value);
        return pad();
    }

    NetlinkRequest attribute(int type, byte value) {
        attributeHeader(type, 1);
        buffer.put(value);
        return pad();
    }

    NetlinkRequest attribute(int type, int value) {
        attributeHeader(type, 4);
        buffer.putInt(value);
        return this;
    }

    NetlinkRequest attribute(int type, String value) {
        byte[] bytes = value.getBytes(UTF_8);
        attributeHeader(type, bytes.length + 1);
        buffer.put(bytes).put((byte) 0);
        return pad();
    }

    NetlinkRequest attribute(int type, IpAddress value) {
        byte[] bytes = value.toInetAddress().getAddress();
        attributeHeader(type, bytes.length);
        buffer.put(bytes);
        return this;
    }

    /** Starts a nested attribute and returns its position, to be passed to {@link #endNested}. */
    int beginNested(int type) {
        int at = buffer.position();
        attributeHeader(type, 0);
        return at;
    }

    NetlinkRequest endNested(int at) {
        buffer.putShort(at, (short) (buffer.position() - at));
        return this;
    }

    /** Completes the request and returns its length in bytes. */
    int end(int sequence) {
        int length = buffer.position();
        buffer.putInt(LENGTH, length).putInt(SEQUENCE, sequence);
        return length;
    }

    private void attributeHeader(int type, int bytes) {
        buffer.putShort((short) (4 + bytes)).putShort((short) type);
    }

    private NetlinkRequest pad() {
        while (buffer.position() % 4 != 0) {
            buffer.put((byte) 0);
        }
        return this;
    }
}
