package io.dunlin.gossip.sockets;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.hooks.PortGuest;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import io.dunlin.gossip.transport.internal.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transport that carries packets over UDP and streams over TCP on one address and port. It runs on a single event
 * loop, which serves as the protocol thread.
 *
 * <p>Resource use is bounded regardless of what peers do. At most {@value #MAX_INBOUND_STREAMS} inbound streams are
 * open, and at most {@value #MAX_STREAMS_PER_ADDRESS} per IP address. Streams may use only a small share of the heap
 * ({@link StreamLimits}). No stream outlives its deadline, and every rejection is counted. {@link PeerStreams} decides
 * which streams are evicted.
 */
public final class SocketTransport implements Transport {
    /** The maximum number of inbound streams, equal to memberlist's limit on concurrent push/pull exchanges. */
    static final int MAX_INBOUND_STREAMS = 128;

    /** The maximum number of inbound streams per IP address, so that a single host cannot lock out the others. */
    static final int MAX_STREAMS_PER_ADDRESS = 48;

    static final int MAX_OUTBOUND_CALLS = 128;

    private static final PrintableLog LOG = PrintableLog.of(SocketTransport.class);

    private final EventLoop loop;
    private final InetSocketAddress listen;
    private final long streamTimeoutNanos;
    private final TransportCounters counters;
    private final Faults faults;
    private final PeerStreams inbound;
    private final StreamBudget responseBudget;
    private final NameLookup names;
    private final Set<OutboundCall> calls = new HashSet<>();
    private @Nullable PacketSocket packets;
    private @Nullable ServerSocketChannel listener;
    private @Nullable Receiver receiver;
    private volatile @Nullable PortGuest guest;
    private boolean isClosed;

    /**
     * Creates a transport that is not yet bound.
     *
     * @param loop the protocol's event loop, which must outlive this transport
     * @param listen the resolved address to bind; port 0 selects a port that is free for both UDP and TCP
     * @param streamTimeout the maximum total duration of an inbound stream
     * @param counters the counters to update, which must not be shared with another transport
     * @param maxHeap the maximum heap size of the process in bytes, which determines the memory limits for streams
     */
    public SocketTransport(
            EventLoop loop,
            InetSocketAddress listen,
            Duration streamTimeout,
            TransportCounters counters,
            long maxHeap) {
        this.loop = loop;
        this.listen = listen;
        this.streamTimeoutNanos = streamTimeout.toNanos();
        this.counters = counters;
        this.names = new NameLookup(listen.getAddress());
        this.faults = new Faults(counters, loop);
        StreamLimits limits = StreamLimits.ofHeap(maxHeap);
        this.inbound = new PeerStreams(MAX_INBOUND_STREAMS, MAX_STREAMS_PER_ADDRESS, limits.unfinished());
        this.responseBudget = new StreamBudget(limits.calls());
    }

    /** Hands the connections that {@code server} claims over to it. Call it before {@link #start}. */
    public void sharePort(PortGuest server) {
        guest = server;
    }

    @Override
    public InetSocketAddress start(Receiver receiver) throws IOException {
        BoundPorts ports = BoundPorts.open(loop.provider(), listen);
        var shared = new InboundStream.Shared(
                loop, receiver, inbound, responseBudget, counters, faults, streamTimeoutNanos, guest);
        try {
            new Acceptor(loop, ports.streams(), counters, channel -> InboundStream.serve(shared, channel)).start();
            this.packets = new PacketSocket(loop, ports.packets(), receiver, counters, faults);
        } catch (IOException | RuntimeException e) {
            faults.close(ports.streams());
            faults.close(ports.packets());
            throw e;
        }
        this.listener = ports.streams();
        this.receiver = receiver;
        return ports.address();
    }

    @Override
    public void send(InetSocketAddress to, byte[] packet) {
        if (packets != null && !isClosed) {
            packets.send(to, packet);
        }
    }

    @Override
    public void call(
            InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        counters.increment(TransportCounter.CALLS);
        Receiver receiver = this.receiver;
        if (receiver == null || isClosed) {
            counters.increment(TransportCounter.CALLS_FAILED);
            done.accept(new CallResult.Failed("closed"));
            return;
        }
        var reply = wantsReply ? new MessageCollector(receiver.newFramer(), responseBudget) : null;
        var call = new OutboundCall(loop, request, reply, counters, faults, (finished, result) -> {
            calls.remove(finished);
            done.accept(result);
        });
        calls.add(call);
        // Deferred, so that the callback never runs before call() has returned. If the loop is shutting down, close()
        // fails the call.
        var _ = loop.offer(
                calls.size() > MAX_OUTBOUND_CALLS
                        ? () -> call.fail(
                                "too many concurrent calls: " + MAX_OUTBOUND_CALLS + " are already in progress")
                        : () -> call.start(to, names, timeoutNanos));
    }

    @Override
    public void resolve(InetSocketAddress name, Consumer<List<InetSocketAddress>> done) {
        names.find(name, loop, found -> {
            if (!isClosed) {
                done.accept(found);
            }
        });
    }

    /** Closes the sockets and fails all pending calls. Must be called on the event loop. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (packets != null) {
            packets.close();
        }
        if (listener != null) {
            faults.close(listener);
        }
        inbound.closeAll();
        new ArrayList<>(calls).forEach(call -> call.fail("closed"));
        try {
            loop.releaseClosedChannels();
        } catch (IOException e) {
            LOG.warn("gossip could not release the port of {}", listen, e);
        }
    }

    /** Returns the memory currently reserved by streams, in bytes. Must be called on the event loop. */
    long bytesHeld() {
        return inbound.bytes() + responseBudget.reserved();
    }

    /** Returns the number of open inbound and outbound streams. Must be called on the event loop. */
    int openStreams() {
        return inbound.size() + calls.size();
    }
}
