package io.dunlin.tcp;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ecn;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A user-space TCP stack. It demultiplexes packets to connections, and opens connections and listeners. The caller
 * supplies the time, in monotonic nanoseconds that start at 0. Neither the stack nor the objects that it returns are
 * thread-safe.
 */
public final class TcpStack {
    static final int SEND_BUFFER = 1 << 21;
    static final int INITIAL_WINDOW = 1 << 17;
    static final int MAX_WINDOW = 1 << 22;
    static final int MIN_BUFFER = 1 << 12;
    static final SendBuffer NO_DATA = new SendBuffer(1);
    /** A resumption visits every connection, so this limits the time that it can take. */
    private static final long RESUMPTION_INTERVAL_NANOS = 100_000_000;

    private static final GroupAddresses GROUPS = GroupAddresses.withBroadcasts(List.of());

    private final List<IpAddress> addresses;
    private final int mtu;
    private final RandomGenerator random;
    private final InitialSequenceNumbers sequenceNumbers;
    private final Outlet outlet;
    private final BufferBudget budget;
    private final SegmentWriter writer;
    private final Segment segment = new Segment();
    private final FourTupleTable<TcpConnection> connections;

    /** The connection that this stack has opened from each local port, or the oldest open one if they share it. */
    private final Map<Integer, TcpConnection> outgoing = new HashMap<>();

    private final Map<Integer, List<TcpListener>> listeners = new HashMap<>();
    private final Timers timers = new Timers();
    private final OutletQueue outletQueue = new OutletQueue();

    /** The interceptor for transparent proxying, or null if the stack accepts connections only to its own addresses. */
    private @Nullable ConnectionInterceptor standIn;

    private BiPredicate<IpAddress, Integer> admits = (_, _) -> true;

    private long now;
    private long nextResumption;

    /**
     * Creates a TCP stack that passes each packet to a sink.
     *
     * @param addresses the stack's local addresses
     * @param mtu the maximum packet size, in bytes
     * @param random a source of unpredictable numbers
     * @param sink receives the outgoing packets
     */
    public TcpStack(List<IpAddress> addresses, int mtu, RandomGenerator random, PacketSink sink) {
        this(addresses, mtu, random, new SingleOutlet(sink));
    }

    /**
     * Creates a TCP stack that sends data only when the output device has space for it.
     *
     * @param addresses the stack's local addresses
     * @param mtu the maximum packet size in bytes, except for GSO packets
     * @param random a source of unpredictable numbers
     * @param outlet the output device, which receives the outgoing packets
     */
    public TcpStack(List<IpAddress> addresses, int mtu, RandomGenerator random, Outlet outlet) {
        this(addresses, mtu, random, outlet, BufferBudget.ofHeap());
    }

    /**
     * Creates a TCP stack that shares a memory budget with other stacks. The other constructors create a private
     * budget.
     *
     * @param addresses the stack's local addresses
     * @param mtu the maximum packet size in bytes, except for GSO packets
     * @param random a source of unpredictable numbers
     * @param outlet the output device, which receives the outgoing packets
     * @param budget limits the memory of all connections
     */
    public TcpStack(List<IpAddress> addresses, int mtu, RandomGenerator random, Outlet outlet, BufferBudget budget) {
        this.budget = budget;
        this.addresses = new ArrayList<>(addresses);
        this.mtu = mtu;
        this.random = random;
        this.sequenceNumbers = new InitialSequenceNumbers(random);
        this.connections = new FourTupleTable<>(TcpConnection::tuple, random.nextLong());
        this.outlet = outlet;
        this.writer = new SegmentWriter(outlet);
    }

    /** Returns the memory budget that limits the buffers of this stack's connections. */
    public BufferBudget budget() {
        return budget;
    }

    /** Returns a snapshot of all connections, including those in TIME_WAIT. */
    public List<TcpConnection> connections() {
        return connections.all();
    }

    Outlet outlet() {
        return outlet;
    }

    long now() {
        return now;
    }

    SegmentWriter writer() {
        return writer;
    }

    OutletQueue outletQueue() {
        return outletQueue;
    }

    Timers timers() {
        return timers;
    }

    /** Returns the combined length of the IP header and a TCP header without options. */
    int headers(FourTuple tuple) {
        return IpHeader.length(tuple.local()) + TcpHeader.LENGTH;
    }

    /** Returns the maximum payload of a segment without options. */
    int segment(FourTuple tuple) {
        return mtu - headers(tuple);
    }

    // ------------------------------------------------------------------ application calls

    /**
     * Opens a connection from one of the stack's local addresses.
     *
     * @param ownPort the local port, or 0 for an ephemeral port
     * @param changed called whenever the connection's state changes or it may have become readable or writable
     * @return the connection, or null if the stack has no address of that IP version, the port is in use, or the memory
     *     budget {@linkplain BufferBudget#isFull is exhausted}
     */
    public @Nullable TcpConnection connect(IpAddress remote, int port, int ownPort, Runnable changed) {
        for (IpAddress local : addresses) {
            if (local.isIpv4() == remote.isIpv4()) {
                return connectFrom(local, ownPort, remote, port, changed);
            }
        }
        return null;
    }

    /**
     * Opens a connection from any source address, such as that of a proxied client.
     *
     * @param ownPort the local port, or 0 for an ephemeral port
     * @param changed called whenever the connection's state changes or it may have become readable or writable
     * @return the connection, or null if the port is in use or the memory budget {@linkplain BufferBudget#isFull is
     *     exhausted}
     */
    public @Nullable TcpConnection connectFrom(
            IpAddress local, int ownPort, IpAddress remote, int port, Runnable changed) {
        FourTuple tuple =
                ownPort == 0 ? findFreePort(local, remote, port) : new FourTuple(local, ownPort, remote, port);
        if (tuple == null || !isFree(tuple) || !budget.admitsConnection()) {
            return null;
        }
        endTimeWait(local, tuple.localPort(), remote, port);
        var connection = new TcpConnection(this, tuple, null, sequenceNumbers.timestampOffset(tuple), changed);
        if (!isDialingFrom(tuple.localPort())) {
            outgoing.put(tuple.localPort(), connection);
        }
        connections.add(connection);
        connection.open(null, sequenceNumbers.next(tuple, now));
        return connection;
    }

    /**
     * Removes the connection with this four-tuple if it is in TIME-WAIT, so that a proxied client can reuse its port.
     * The next connection has later timestamps, by which the peer recognizes old segments (RFC 6191).
     */
    public void endTimeWait(IpAddress local, int ownPort, IpAddress remote, int port) {
        TcpConnection previous = connections.get(new FourTuple(local, ownPort, remote, port));
        if (previous != null && previous.state() == TcpState.TIME_WAIT) {
            previous.finish();
        }
    }

    /** Returns whether a connection with this four-tuple exists, in any state. Thread-safe. */
    public boolean hasConnection(IpAddress local, int ownPort, IpAddress remote, int port) {
        return connections.contains(new FourTuple(local, ownPort, remote, port));
    }

    /** Returns whether an open connection that this stack has begun uses the local port. */
    public boolean isDialingFrom(int ownPort) {
        TcpConnection user = outgoing.get(ownPort);
        return user != null && user.state() != TcpState.TIME_WAIT;
    }

    /** A client would otherwise be limited to one connection per port and minute, which is 470 per second to one server. */
    private boolean isFree(FourTuple tuple) {
        TcpConnection previous = connections.get(tuple);
        return previous == null || previous.mayReopen();
    }

    /** Returns a four-tuple with a free, randomized ephemeral port (RFC 6056), or null if no port is free. */
    private @Nullable FourTuple findFreePort(IpAddress local, IpAddress remote, int port) {
        int first = random.nextInt(EphemeralPorts.COUNT);
        for (int i = 0; i < EphemeralPorts.COUNT; i++) {
            int localPort = EphemeralPorts.FIRST + (first + i) % EphemeralPorts.COUNT;
            var tuple = new FourTuple(local, localPort, remote, port);
            if (isFree(tuple) && !listeners.containsKey(localPort)) {
                return tuple;
            }
        }
        return null;
    }

    /**
     * Starts listening for connections.
     *
     * @param address the local address, or null for all addresses
     * @param port the local port, or 0 for any free port
     * @param changed called when a connection can be accepted and when the listener is closed
     * @return the listener, or null if the address and port are in use
     */
    public @Nullable TcpListener listen(@Nullable IpAddress address, int port, int backlog, Runnable changed) {
        int localPort = port;
        while (localPort == 0 || port == 0 && listeners.containsKey(localPort)) {
            localPort = EphemeralPorts.any(random);
        }
        List<TcpListener> onPort = listeners.computeIfAbsent(localPort, _ -> new ArrayList<>());
        if (onPort.stream().anyMatch(other -> address == null || other.isAt(address))) {
            return null;
        }
        var listener = new TcpListener(this, address, localPort, Math.max(1, backlog), changed);
        onPort.add(listener);
        return listener;
    }

    /**
     * Refuses each further connection to a listener, as if its port were closed, unless a test admits it.
     *
     * @param test receives the client's address and the listener's port, and must not block
     */
    public void admitOnly(BiPredicate<IpAddress, Integer> test) {
        admits = Objects.requireNonNull(test, "test");
    }

    /**
     * Intercepts connection attempts to all addresses, as a transparent proxy does. The callback decides whether each
     * is accepted, refused or ignored.
     *
     * @param requests receives each new connection attempt
     */
    public void standIn(Consumer<TcpRequest> requests) {
        standIn = new ConnectionInterceptor(this, requests);
    }

    void remove(TcpListener listener) {
        listeners.computeIfPresent(listener.port(), (_, onPort) -> {
            onPort.remove(listener);
            return onPort.isEmpty() ? null : onPort;
        });
    }

    void remove(TcpConnection connection) {
        timers.remove(connection);
        outletQueue.remove(connection);
        connections.remove(connection);
        outgoing.remove(connection.localPort(), connection);
    }

    // ------------------------------------------------------------------ packets

    /**
     * Returns whether any connection has data to send and is waiting for space in the {@linkplain Outlet output
     * device}.
     */
    public boolean isWaiting() {
        return outletQueue.size() > 0;
    }

    /**
     * Resumes sending on the blocked connections, in round-robin order. Call this method when the output device has
     * space again, and repeat it while a connection {@linkplain #isWaiting is waiting}.
     */
    public void resume(long nowNanos) {
        now = nowNanos;
        outletQueue.serve(outlet);
    }

    /**
     * Processes one packet from a batch. The packet has already been validated, and may be a coalesced (GRO) packet. It
     * is ignored if it is corrupt or addressed to another host.
     *
     * @return false if the packet is not TCP
     */
    public boolean take(PacketBatch batch, int index, long nowNanos) {
        int transport = Transport.ofTcp(batch, index);
        if (transport == 0) {
            return false;
        }
        now = nowNanos;
        if (segment.read(batch, index, transport)) {
            dispatch(batch.memory(), batch.start(index));
        }
        return true;
    }

    /** Processes a received packet. A packet that is corrupt or addressed to another host is ignored. */
    public void take(Memory packet, int bytes, long nowNanos) {
        now = nowNanos;
        int ip = Transport.headerOffset(packet, bytes);
        int protocol = ip == 0 ? 0 : Transport.protocol(packet, 0);
        if (protocol == IpProtocol.TCP) {
            if (segment.read(packet, ip, bytes - ip) && Segment.isChecksumValid(packet, 0, ip, bytes - ip)) {
                dispatch(packet, 0);
            }
        } else if (protocol == IpProtocol.ICMP || protocol == IpProtocol.ICMPV6) {
            onIcmpError(packet, IcmpError.read(packet, ip, bytes));
        }
    }

    private void onIcmpError(Memory packet, @Nullable IcmpError error) {
        TcpConnection sender =
                error == null || error.protocol() != IpProtocol.TCP ? null : connections.get(error.tuple());
        if (error != null && sender != null) {
            sender.onIcmpError(TcpHeader.sequence(packet, error.transport()), error.reason(), error.mtu());
        }
    }

    /**
     * Dispatches the parsed segment to its connection or listener.
     *
     * @param ip the offset of the IP header of the segment's packet
     */
    private void dispatch(Memory packet, int ip) {
        segment.isMarked = Ecn.of(packet, ip) == Ecn.CE;
        TcpConnection connection = connections.get(packet, ip, segment.sourcePort, segment.destinationPort);
        if (connection != null && !connection.isReopenedBy(segment)) {
            boolean wasStalled = connection.isStalled();
            connection.onSegment(segment);
            if (wasStalled && !connection.isStalled() && connection.failure() == null) {
                resumeConnectionsTo(connection.remoteAddress());
            }
            return;
        }
        if (connection != null) {
            connection.finish();
        }
        var tuple = new FourTuple(
                IpHeader.destination(packet, ip),
                segment.destinationPort,
                IpHeader.source(packet, ip),
                segment.sourcePort);
        if (standIn != null || addresses.contains(tuple.local()) || Loopback.isBetween(tuple.local(), tuple.remote())) {
            onUnmatchedSegment(tuple);
        }
    }

    /**
     * Ends the backoff of the connections to a peer that answers again. A paused peer loses most of their segments, because
     * they share its one UDP buffer, and each would otherwise stay silent for up to as long again.
     */
    private void resumeConnectionsTo(IpAddress peer) {
        if (now < nextResumption) {
            return;
        }
        nextResumption = now + RESUMPTION_INTERVAL_NANOS;
        for (TcpConnection each : connections.all()) {
            if (each.isStalled() && each.remoteAddress().equals(peer)) {
                each.endBackoff();
            }
        }
    }

    /** Processes a segment that does not match an existing connection (RFC 9293 sections 3.10.7.1 and 3.10.7.2). */
    private void onUnmatchedSegment(FourTuple tuple) {
        if (segment.has(TcpHeader.FLAG_RST) || !isUnicast(tuple.local()) || !isUnicast(tuple.remote())) {
            return;
        }
        TcpListener listener = listenerAt(tuple);
        boolean isInitialSyn = segment.has(TcpHeader.FLAG_SYN) && !segment.has(TcpHeader.FLAG_ACK);
        if (isInitialSyn && standIn != null) {
            standIn.onSyn(tuple, segment);
        } else if (listener == null
                || listener.isRefusing()
                || !isInitialSyn
                || !admits.test(tuple.remote(), tuple.localPort())
                || !budget.admitsConnection()) {
            refuse(tuple, segment);
        } else if (listener.hasCapacity()) {
            var _ = acceptSyn(tuple, listener, segment);
        }
    }

    /** Returns whether an address can be one end of a connection (RFC 9293 section 3.9.2.3). */
    private static boolean isUnicast(IpAddress address) {
        boolean isUnspecified = address.high() == 0 && (address.low() == 0 || address.low() == IpAddress.IPV4_PREFIX);
        return !isUnspecified && !GROUPS.contains(address);
    }

    /** Creates a connection for an incoming SYN, and sends the SYN-ACK. */
    TcpConnection acceptSyn(FourTuple tuple, TcpListener listener, Segment syn) {
        var connection = new TcpConnection(this, tuple, listener, sequenceNumbers.timestampOffset(tuple), () -> {});
        connections.add(connection);
        listener.begin(connection);
        connection.open(syn, sequenceNumbers.next(tuple, now));
        return connection;
    }

    private @Nullable TcpListener listenerAt(FourTuple tuple) {
        for (TcpListener each : listeners.getOrDefault(tuple.localPort(), List.of())) {
            if (each.isAt(tuple.local())) {
                return each;
            }
        }
        return null;
    }

    /** Sends a RST in response to a segment that belongs to no connection. */
    void refuse(FourTuple tuple, Segment refused) {
        if (refused.has(TcpHeader.FLAG_ACK)) {
            writer.begin(tuple).send(tuple, TcpHeader.FLAG_RST, refused.acknowledgment, 0, 0, NO_DATA, 0, 0);
        } else {
            reset(tuple, 0, refused.sequence + refused.length());
        }
    }

    /** Sends a RST that also acknowledges what was received. */
    void reset(FourTuple tuple, int sequence, int acknowledgment) {
        int flags = TcpHeader.FLAG_RST | TcpHeader.FLAG_ACK;
        writer.begin(tuple).send(tuple, flags, sequence, acknowledgment, 0, NO_DATA, 0, 0);
    }

    // ------------------------------------------------------------------ timers

    /** Returns the time at which {@link #tick} is next due, or {@link Long#MAX_VALUE} if no timer is pending. */
    public long due() {
        return timers.first();
    }

    /** Runs all expired timers. */
    public void tick(long nowNanos) {
        now = nowNanos;
        for (TcpConnection next = timers.pollExpired(now); next != null; next = timers.pollExpired(now)) {
            next.tick();
        }
    }

    /** Updates the stack's clock for subsequent operations, without running timers. */
    public void at(long nowNanos) {
        now = nowNanos;
    }

    /** Replaces a local address. Its listeners follow, and its connections end without sending anything. */
    public void renumber(IpAddress from, IpAddress to) {
        addresses.replaceAll(each -> each.equals(from) ? to : each);
        listeners.values().forEach(onPort -> onPort.forEach(listener -> listener.renumber(from, to)));
        connections().stream().filter(each -> each.localAddress().equals(from)).forEach(TcpConnection::onPeerGone);
    }

    /** Closes all listeners and aborts all connections. */
    public void closeAll() {
        if (standIn != null) {
            standIn.close();
        }
        closeListeners();
        connections.all().forEach(TcpConnection::abort);
        // The connections that still have a timer at this point are closed but hold unread data.
        timers.all().forEach(TcpConnection::abort);
    }

    /**
     * Closes all listeners, and makes every connection send its buffered data and a FIN. Unread and later input is
     * acknowledged and discarded, because a RST would discard the buffered data too.
     */
    public void abandonAll() {
        closeListeners();
        connections.all().forEach(TcpConnection::abandon);
    }

    private void closeListeners() {
        listeners.values().stream().flatMap(List::stream).toList().forEach(TcpListener::close);
    }

    /** Returns whether a port has a listener, on any address. */
    public boolean isListening(int port) {
        return listeners.containsKey(port);
    }

    /** Returns the local addresses of the listeners. The wildcard address is {@code ::}. */
    public List<InetSocketAddress> listeners() {
        return listeners.values().stream()
                .flatMap(List::stream)
                .map(TcpListener::localAddress)
                .toList();
    }

    /** Returns whether any port has a listener. */
    public boolean hasListeners() {
        return !listeners.isEmpty();
    }

    /** Returns whether closing the listeners would reset a connection that the application has not accepted. */
    public boolean hasUnaccepted() {
        return listeners.values().stream().flatMap(List::stream).anyMatch(TcpListener::hasUnaccepted);
    }
}
