package io.dunlin.tcp;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Ecn;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.TcpHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The TCP of a host with some addresses: hands packets to the connections that they are of, and begins connections. It is given the time with each call, in nanoseconds that never go
 * back, from 0 on. One thread at a time calls it and all that it gives.
 */
public final class TcpStack {
    static final int SEND_BUFFER = 1 << 20;
    static final int FIRST_WINDOW = 1 << 17;
    static final int MOST_WINDOW = 1 << 22;
    static final int MIN_BUFFER = 1 << 12;
    static final SendBuffer NO_DATA = new SendBuffer(1);

    private final List<IpAddress> addresses;
    private final int mtu;
    private final RandomGenerator random;
    private final InitialNumbers numbers;
    private final Outlet outlet;
    private final BufferBudget budget;
    private final SegmentWriter writer;
    private final Segment segment = new Segment();
    private final EndsTable<TcpConnection> connections;
    private final Map<Integer, List<TcpListener>> listeners = new HashMap<>();
    private final Timers timers = new Timers();

    /** Connections with data that finds no room, in the order in which they are to send. */
    private final Queue<TcpConnection> line = new ArrayDeque<>();

    /** Null: it answers at its own addresses alone. */
    private @Nullable StandIn standIn;

    private long now;

    /**
     * Makes the TCP of a host.
     *
     * @param addresses its own
     * @param mtu the largest packet that it sends, in bytes
     * @param random nobody else can guess its numbers
     * @param sink takes packets
     */
    public TcpStack(List<IpAddress> addresses, int mtu, RandomGenerator random, PacketSink sink) {
        this(addresses, mtu, random, new SingleOutlet(sink));
    }

    /**
     * Makes the TCP of a host that sends data when there is room for it.
     *
     * @param addresses its own
     * @param mtu the largest packet that it sends, in bytes, but for those that the outlet has cut
     * @param random nobody else can guess its numbers
     * @param outlet takes packets
     */
    public TcpStack(List<IpAddress> addresses, int mtu, RandomGenerator random, Outlet outlet) {
        this(addresses, mtu, random, outlet, BufferBudget.ofHeap());
    }

    /**
     * Creates a TCP stack that shares its memory with others. The other constructors give the stack a budget of its own.
     *
     * @param addresses the host's own addresses
     * @param mtu the largest packet that it sends, in bytes, except for those that the outlet segments
     * @param random a source of unpredictable numbers
     * @param outlet takes packets
     * @param budget limits the memory of all connections
     */
    public TcpStack(List<IpAddress> addresses, int mtu, RandomGenerator random, Outlet outlet, BufferBudget budget) {
        this.budget = budget;
        this.addresses = List.copyOf(addresses);
        this.mtu = mtu;
        this.random = random;
        this.numbers = new InitialNumbers(random);
        this.connections = new EndsTable<>(TcpConnection::ends, random.nextLong());
        this.outlet = outlet;
        this.writer = new SegmentWriter(outlet);
    }

    /** Returns the budget that its connections are charged to. */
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

    Timers timers() {
        return timers;
    }

    /** Bytes of the IP header and a TCP header without options. */
    int headers(Ends ends) {
        return IpHeader.length(ends.local()) + TcpHeader.LENGTH;
    }

    /** The most data of a segment without options. */
    int segment(Ends ends) {
        return mtu - headers(ends);
    }

    // ------------------------------------------------------------------ what the program does

    /**
     * Begins a connection.
     *
     * @param ownPort 0: any that is free
     * @param changed runs whenever something about it has changed
     * @return null if the host has no address of that IP version, the port is not free, or the budget {@linkplain BufferBudget#isFull is full}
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
     * Begins a connection from any address, such as that of somebody whom this host speaks for.
     *
     * @param ownPort 0: any that is free
     * @param changed runs whenever something about it has changed
     * @return null if the port is not free, or the budget {@linkplain BufferBudget#isFull is full}
     */
    public @Nullable TcpConnection connectFrom(
            IpAddress local, int ownPort, IpAddress remote, int port, Runnable changed) {
        Ends ends = ownPort == 0 ? free(local, remote, port) : new Ends(local, ownPort, remote, port);
        if (ends == null || connections.get(ends) != null || !budget.admitsConnection()) {
            return null;
        }
        var connection = new TcpConnection(this, ends, null, numbers.timestampOffset(ends), changed);
        connections.add(connection);
        connection.connect(numbers.next(ends, now));
        return connection;
    }

    /** A port that nobody can foresee (RFC 6056). */
    private @Nullable Ends free(IpAddress local, IpAddress remote, int port) {
        int first = random.nextInt(Ports.COUNT);
        for (int i = 0; i < Ports.COUNT; i++) {
            int own = Ports.FIRST + (first + i) % Ports.COUNT;
            var ends = new Ends(local, own, remote, port);
            if (connections.get(ends) == null && !listeners.containsKey(own)) {
                return ends;
            }
        }
        return null;
    }

    /**
     * Begins to take connections.
     *
     * @param address null: at all addresses
     * @param port 0: any that is free
     * @param changed runs whenever there is a connection to accept, and at the end
     * @return null if somebody listens there already
     */
    public @Nullable TcpListener listen(@Nullable IpAddress address, int port, int backlog, Runnable changed) {
        int own = port;
        while (own == 0 || port == 0 && listeners.containsKey(own)) {
            own = Ports.any(random);
        }
        List<TcpListener> there = listeners.computeIfAbsent(own, _ -> new ArrayList<>());
        if (there.stream().anyMatch(other -> address == null || other.isAt(address))) {
            return null;
        }
        var listener = new TcpListener(this, address, own, Math.max(1, backlog), changed);
        there.add(listener);
        return listener;
    }

    /**
     * Stands in for all other hosts from now on: whoever wants a connection to one gets it here, or what is said in its place.
     *
     * @param requests takes each SYN that begins one
     */
    public void standIn(Consumer<TcpRequest> requests) {
        standIn = new StandIn(this, requests);
    }

    void forget(TcpListener listener) {
        listeners.computeIfPresent(listener.port(), (_, there) -> {
            there.remove(listener);
            return there.isEmpty() ? null : there;
        });
    }

    void forget(TcpConnection connection) {
        timers.remove(connection);
        if (connection.isInLine) {
            connection.isInLine = false;
            line.remove(connection);
        }
        connections.remove(connection);
    }

    // ------------------------------------------------------------------ packets

    void awaitRoom(TcpConnection connection) {
        if (!connection.isInLine) {
            connection.isInLine = true;
            line.add(connection);
        }
    }

    /** Whether data waits for room in the {@link Outlet}. */
    public boolean isWaiting() {
        return !line.isEmpty();
    }

    /** The outlet has room: connections send in turns. */
    public void resume(long nowNanos) {
        now = nowNanos;
        for (int i = line.size(); i > 0 && outlet.segments() > 0; i--) {
            TcpConnection next = line.remove();
            next.isInLine = false;
            next.resume();
        }
    }

    /**
     * Takes a packet of a batch that is checked, joined or not. One that is damaged, or for somebody else, is passed over.
     *
     * @return false if it does not carry TCP
     */
    public boolean take(PacketBatch batch, int index, long nowNanos) {
        int transport = Transport.ofTcp(batch, index);
        if (transport == 0) {
            return false;
        }
        now = nowNanos;
        if (segment.read(batch, index, transport)) {
            takeTcp(batch.memory(), batch.start(index));
        }
        return true;
    }

    /** Takes a packet. One that is damaged, or for somebody else, is passed over. */
    public void take(Memory packet, int bytes, long nowNanos) {
        now = nowNanos;
        int ip = Transport.at(packet, bytes);
        int protocol = ip == 0 ? 0 : Transport.protocol(packet, 0);
        if (protocol == IpProtocol.TCP) {
            if (segment.read(packet, ip, bytes - ip) && Segment.isChecksumRight(packet, 0, ip, bytes - ip)) {
                takeTcp(packet, 0);
            }
        } else if (protocol == IpProtocol.ICMP || protocol == IpProtocol.ICMPV6) {
            takeError(packet, IcmpNews.read(packet, ip, bytes));
        }
    }

    private void takeError(Memory packet, @Nullable IcmpNews news) {
        TcpConnection sender = news == null || news.protocol() != IpProtocol.TCP ? null : connections.get(news.ends());
        if (news != null && sender != null) {
            sender.takeError(TcpHeader.sequence(packet, news.transport()), news.reason(), news.mtu());
        }
    }

    /** @param ip where the packet begins that the segment came in */
    private void takeTcp(Memory packet, int ip) {
        segment.isMarked = Ecn.of(packet, ip) == Ecn.CE;
        TcpConnection connection = connections.get(packet, ip, segment.sourcePort, segment.destinationPort);
        if (connection != null && !isNewOne(connection)) {
            connection.take(segment);
            return;
        }
        if (connection != null) {
            connection.finish();
        }
        var ends = new Ends(
                IpHeader.destination(packet, ip),
                segment.destinationPort,
                IpHeader.source(packet, ip),
                segment.sourcePort);
        if (standIn != null || addresses.contains(ends.local()) || Loopback.isBetween(ends.local(), ends.remote())) {
            takeFirst(ends);
        }
    }

    /** Whether a SYN begins the next connection between two ends of which one waits for stragglers of the last (RFC 9293 section 3.6.1). */
    private boolean isNewOne(TcpConnection connection) {
        return connection.state() == TcpState.TIME_WAIT
                && (segment.flags & (TcpHeader.FLAG_SYN | TcpHeader.FLAG_ACK | TcpHeader.FLAG_RST))
                        == TcpHeader.FLAG_SYN
                && Sequence.isAfter(segment.sequence, connection.awaited());
    }

    /** RFC 9293 sections 3.10.7.1 and 3.10.7.2. */
    private void takeFirst(Ends ends) {
        if (segment.has(TcpHeader.FLAG_RST)) {
            return;
        }
        TcpListener listener = listenerAt(ends);
        boolean isBeginning = segment.has(TcpHeader.FLAG_SYN) && !segment.has(TcpHeader.FLAG_ACK);
        if (isBeginning && standIn != null) {
            standIn.take(ends, segment);
        } else if (listener == null || !isBeginning || !budget.admitsConnection()) {
            refuse(ends, segment);
        } else if (listener.hasRoom()) {
            var _ = answer(ends, listener, segment);
        }
    }

    /** Begins a connection that another host asks for. */
    TcpConnection answer(Ends ends, TcpListener listener, Segment syn) {
        var connection = new TcpConnection(this, ends, listener, numbers.timestampOffset(ends), () -> {});
        connections.add(connection);
        listener.begin(connection);
        connection.accept(syn, numbers.next(ends, now));
        return connection;
    }

    private @Nullable TcpListener listenerAt(Ends ends) {
        for (TcpListener each : listeners.getOrDefault(ends.localPort(), List.of())) {
            if (each.isAt(ends.local())) {
                return each;
            }
        }
        return null;
    }

    /** Says that nobody listens there. */
    void refuse(Ends ends, Segment refused) {
        if (refused.has(TcpHeader.FLAG_ACK)) {
            reset(ends, refused.acknowledgment, 0);
        } else {
            writer.begin(ends)
                    .send(
                            ends,
                            TcpHeader.FLAG_RST | TcpHeader.FLAG_ACK,
                            0,
                            refused.sequence + refused.length(),
                            0,
                            NO_DATA,
                            0,
                            0);
        }
    }

    /** Says that there is no such connection, or none any more. */
    void reset(Ends ends, int sequence, int acknowledgment) {
        int flags = TcpHeader.FLAG_RST | (acknowledgment == 0 ? 0 : TcpHeader.FLAG_ACK);
        writer.begin(ends).send(ends, flags, sequence, acknowledgment, 0, NO_DATA, 0, 0);
    }

    // ------------------------------------------------------------------ time

    /** Says when {@link #tick} is to be called next; {@link Long#MAX_VALUE}: no time soon. */
    public long due() {
        return timers.first();
    }

    /** Does what is due. */
    public void tick(long nowNanos) {
        now = nowNanos;
        for (TcpConnection next = timers.take(now); next != null; next = timers.take(now)) {
            next.tick();
        }
    }

    /** Gives what the program does next the right time. */
    public void at(long nowNanos) {
        now = nowNanos;
    }

    /** Ends everything at once. */
    public void closeAll() {
        if (standIn != null) {
            standIn.close();
        }
        listeners.values().stream().flatMap(List::stream).toList().forEach(TcpListener::close);
        connections.all().forEach(TcpConnection::abort);
        timers.all().forEach(TcpConnection::abort); // closed ones whose data was never read
    }
}
