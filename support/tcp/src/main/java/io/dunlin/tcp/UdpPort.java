package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A bound UDP port in a user-space network stack. Not thread-safe: confined to the thread that uses its
 * {@link UdpStack}.
 */
public final class UdpPort {
    private static final IpAddress ANY_IPV4 = IpAddress.ofIpv4(0);

    private final UdpStack stack;
    private @Nullable IpAddress address;
    private final int port;
    private final boolean isShared;
    private final Runnable changed;
    private final DatagramQueue queue = new DatagramQueue();
    private boolean isPortUnreachable;
    private MulticastSettings multicast = MulticastSettings.DEFAULT;

    /** The connected peer, or null if datagrams from any sender are accepted. */
    private @Nullable IpAddress peer;

    private int peerPort;

    /** The sender that {@link #nextSender} returned last, so that a run of datagrams from one sender allocates nothing. */
    private IpAddress lastSender = ANY_IPV4;

    /** The next older port with the same number. Maintained by {@link UdpPortTable}. */
    @Nullable
    UdpPort older;

    /**
     * A received datagram.
     *
     * @param address the sender's address
     */
    public record Datagram(IpAddress address, int port, ByteBuffer data) {}

    UdpPort(UdpStack stack, @Nullable IpAddress address, int port, boolean isShared, Runnable changed) {
        this.stack = stack;
        this.address = address;
        this.port = port;
        this.isShared = isShared;
        this.changed = changed;
    }

    public int port() {
        return port;
    }

    void renumber(IpAddress from, IpAddress to) {
        if (from.equals(address)) {
            address = to;
        }
    }

    boolean isAt(long high, long low) {
        return address == null
                || address.high() == high && address.low() == low
                || address.equals(ANY_IPV4) && IpAddress.isIpv4(high, low);
    }

    boolean conflictsWith(UdpPort other) {
        boolean overlaps = address == null
                || other.address == null
                || isAt(other.address.high(), other.address.low())
                || other.isAt(address.high(), address.low());
        return overlaps && !(isShared && other.isShared);
    }

    boolean isConnected() {
        return peer != null;
    }

    InetSocketAddress boundAddress() {
        return new InetSocketAddress((address == null ? new IpAddress(0, 0) : address).toInetAddress(), port);
    }

    /** Ranks the ports that match a datagram: a connected port comes first, then one that is bound to an address. */
    int specificity() {
        return (peer == null ? 0 : 2) + (address == null || address.equals(ANY_IPV4) ? 0 : 1);
    }

    /**
     * Connects the port to one peer. Afterwards, only datagrams from that peer are received, and ICMP port unreachable
     * errors from that peer are reported.
     */
    public void connect(IpAddress remote, int remotePort) {
        peer = remote;
        peerPort = remotePort;
        isPortUnreachable = false;
        queue.clear(); // Like the JDK, discard datagrams that were received before connecting.
    }

    /** Accepts datagrams from any sender again. Queued datagrams are kept. */
    public void disconnect() {
        peer = null;
        isPortUnreachable = false;
    }

    /** Sets the maximum number of unread bytes, beyond which datagrams are dropped. The default is 212,992. */
    public void setReceiveBufferSize(int bytes) {
        queue.setLimit(bytes);
    }

    boolean acceptsFrom(long high, long low, int senderPort) {
        return peer == null || peerPort == senderPort && peer.high() == high && peer.low() == low;
    }

    /** Sets the memberships and multicast options, which are consulted for every datagram to or from a group. */
    public void setMulticast(MulticastSettings settings) {
        multicast = settings;
    }

    /** Returns whether this port receives a datagram that is addressed to a multicast group or is a broadcast. */
    boolean acceptsCopy(long groupHigh, long groupLow, long senderHigh, long senderLow, int senderPort) {
        return isAt(groupHigh, groupLow)
                && acceptsFrom(senderHigh, senderLow, senderPort)
                && (!GroupAddresses.isMulticast(groupHigh, groupLow)
                        || multicast.accepts(groupHigh, groupLow, senderHigh, senderLow));
    }

    /** Queues the payload of the IP packet that starts at offset 0, or drops it if the queue is full. */
    void enqueue(Memory packet, int senderPort, int payload, int length) {
        if (queue.add(packet, senderPort, payload, length)) {
            changed.run();
        }
    }

    /** Records an ICMP port unreachable error for a datagram that this port accepts replies to. */
    void onPortUnreachable() {
        if (peer != null) {
            isPortUnreachable = true;
            changed.run();
        }
    }

    /** Returns the next received datagram, or null if there is none. */
    public @Nullable Datagram poll() {
        IpAddress sender = nextSender();
        if (sender == null) {
            return null;
        }
        var next = new Datagram(sender, queue.senderPort(), ByteBuffer.allocate(queue.length()));
        queue.copyTo(next.data(), 0);
        queue.remove();
        next.data().flip();
        return next;
    }

    /** Returns whether a datagram is queued. */
    public boolean hasDatagram() {
        return !queue.isEmpty();
    }

    /** Returns the address of the next datagram's sender, or null if no datagram is queued. */
    public @Nullable IpAddress nextSender() {
        if (queue.isEmpty()) {
            return null;
        }
        if (lastSender.high() != queue.senderHigh() || lastSender.low() != queue.senderLow()) {
            lastSender = new IpAddress(queue.senderHigh(), queue.senderLow());
        }
        return lastSender;
    }

    /** Returns the port of the next datagram's sender, or 0 if no datagram is queued. */
    public int nextSenderPort() {
        return queue.isEmpty() ? 0 : queue.senderPort();
    }

    /**
     * Moves the next datagram into a sequence of buffers, and discards the bytes that do not fit.
     *
     * @return the number of bytes copied, or -1 if no datagram is queued
     */
    public int receive(ByteBuffer[] targets, int offset, int length) {
        if (queue.isEmpty()) {
            return -1;
        }
        int copied = 0;
        for (int i = offset; i < offset + length; i++) {
            copied += queue.copyTo(targets[i], copied);
        }
        queue.remove();
        return copied;
    }

    /** Returns whether {@link #takeRefusal} would return true. */
    public boolean hasRefusal() {
        return isPortUnreachable;
    }

    /** Returns whether an ICMP port unreachable error for the connected peer has arrived since the last call. */
    public boolean takeRefusal() {
        boolean was = isPortUnreachable;
        isPortUnreachable = false;
        return was;
    }

    /**
     * Sends a datagram. Returns false if the stack has no local address of the destination's IP version, or if the
     * datagram is longer than {@link UdpStack#maxDatagram}.
     */
    public boolean send(IpAddress to, int toPort, byte[] data) {
        return send(to, toPort, ByteBuffer.wrap(data));
    }

    /**
     * Sends the remaining bytes of a buffer like {@link #send(IpAddress, int, byte[])}, without changing its position.
     * Allocates only if the datagram must be fragmented.
     */
    public boolean send(IpAddress to, int toPort, ByteBuffer data) {
        IpAddress source = source(to);
        return source != null && stack.send(source, port, to, toPort, data, multicast);
    }

    /** Returns the source address of datagrams to a destination, or null if this port has no suitable address. */
    public @Nullable IpAddress source(IpAddress to) {
        if (Loopback.is(to)) {
            return canSendFrom(to) ? to : null;
        }
        for (int i = 0; i < stack.addresses.size(); i++) {
            IpAddress local = stack.addresses.get(i);
            if (local.isIpv4() == to.isIpv4() && canSendFrom(local)) {
                return local;
            }
        }
        return null;
    }

    /** Binding a group's address only selects what is received, so such a port sends like one on the wildcard address. */
    private boolean canSendFrom(IpAddress local) {
        return isAt(local.high(), local.low())
                || address != null && stack.groups().contains(address);
    }

    /** Closes the port and discards unread datagrams. */
    public void close() {
        queue.clear();
        stack.remove(this);
        changed.run();
    }
}
