package io.dunlin.gossip.sockets;

import io.dunlin.gossip.hooks.PortGuest;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import io.dunlin.gossip.transport.internal.Clock.Timer;
import io.dunlin.gossip.transport.internal.Transport.Receiver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * A stream opened by a peer. It carries one request and at most one response, and is then closed. The whole exchange
 * has a fixed deadline, which incoming data does not extend. A connection that starts with the preamble of another protocol
 * is handed over to the {@link PortGuest} instead. Confined to the event loop.
 */
final class InboundStream implements PeerStreams.Stream, StreamMemory {
    private final Shared shared;
    private final Connection connection;
    private final InetSocketAddress peer;
    private final long openedNanos;
    private final MessageCollector collector;
    private @Nullable Timer deadline;
    private byte @Nullable [] response;
    private @Nullable SelectionKey key;
    private boolean hasReceived;
    private boolean isComplete;
    private boolean isRejected;
    private boolean isClosed;

    /**
     * What the inbound streams of a transport have in common.
     *
     * @param streams the registry that admits streams and provides memory for their requests
     * @param responseBudget the memory budget for responses
     * @param guest the server that takes over guest, or null if the member accepts none
     */
    record Shared(
            EventLoop loop,
            Receiver receiver,
            PeerStreams streams,
            StreamBudget responseBudget,
            TransportCounters counters,
            Faults faults,
            long timeoutNanos,
            @Nullable PortGuest guest) {}

    private InboundStream(Shared shared, SocketChannel channel, InetSocketAddress peer) {
        this.shared = shared;
        this.connection = new Connection(shared.loop(), channel, shared.counters());
        this.peer = peer;
        this.openedNanos = shared.loop().nanoTime();
        this.collector = new MessageCollector(shared.receiver().newFramer(), this);
    }

    /** Serves an accepted connection, or closes it if {@link PeerStreams} does not admit it. */
    static void serve(Shared shared, SocketChannel channel) {
        boolean isAdmitted = false;
        try {
            var stream = new InboundStream(shared, channel, (InetSocketAddress) channel.getRemoteAddress());
            isAdmitted = shared.streams().add(stream, stream.openedNanos);
            shared.counters()
                    .increment(
                            isAdmitted ? TransportCounter.STREAMS_ACCEPTED : TransportCounter.STREAMS_REFUSED_TOO_MANY);
            if (isAdmitted) {
                stream.start();
            }
        } catch (IOException e) { // the peer has already disconnected
            shared.counters().increment(TransportCounter.STREAMS_BROKEN);
        } finally {
            if (!isAdmitted) {
                shared.faults().close(channel);
            }
        }
    }

    private void start() {
        deadline = shared.loop().schedule(shared.timeoutNanos(), () -> reject(TransportCounter.STREAMS_REFUSED_LATE));
        try {
            key = connection.register(SelectionKey.OP_READ, this::ready);
        } catch (IOException e) { // the peer has already disconnected
            close();
        }
    }

    @Override
    public InetAddress peer() {
        return peer.getAddress();
    }

    @Override
    public long openedNanos() {
        return openedNanos;
    }

    @Override
    public long reservedBytes() {
        return collector.reserved();
    }

    @Override
    public long requiredBytes() {
        return collector.needed();
    }

    @Override
    public void evict(boolean forMemory) {
        reject(forMemory ? TransportCounter.STREAMS_REFUSED_NO_MEMORY : TransportCounter.STREAMS_REFUSED_TOO_MANY);
    }

    @Override
    public boolean canEverHold(long bytes) {
        return shared.streams().canEverHold(bytes);
    }

    @Override
    public boolean reserve(long bytes) {
        return shared.streams().reserve(this, bytes, shared.loop().nanoTime());
    }

    @Override
    public void release(long bytes) {
        shared.streams().release(bytes);
    }

    private void ready(SelectionKey key) {
        try {
            if (!isComplete && !connection.read(this::consume)) {
                close();
            }
            if (response != null) {
                if (connection.write(response)) {
                    close();
                } else {
                    key.interestOps(SelectionKey.OP_WRITE);
                }
            }
        } catch (IOException e) { // caused by the peer, so not reported as a bug
            close();
        } catch (RuntimeException | Error e) {
            // A message may be half read, so the stream must end and return its memory.
            close();
            shared.faults().report(e);
        }
    }

    private boolean consume(ByteBuffer input) {
        PortGuest guest = shared.guest();
        if (!hasReceived && guest != null && guest.claims(input.get(input.position()))) {
            handOver(guest, input);
            return false;
        }
        hasReceived = true;
        switch (collector.add(input)) {
            case INCOMPLETE -> {}
            case WHOLE -> answer();
            case MALFORMED -> reject(TransportCounter.STREAMS_REFUSED_MALFORMED);
            case TOO_LONG -> reject(TransportCounter.STREAMS_REFUSED_TOO_LONG);
            case NO_MEMORY -> reject(TransportCounter.STREAMS_REFUSED_NO_MEMORY);
        }
        return !isComplete && !isClosed;
    }

    private void handOver(PortGuest guest, ByteBuffer input) {
        byte[] alreadyRead = new byte[input.remaining()];
        input.get(alreadyRead);
        release();
        if (key != null) {
            key.cancel();
        }
        guest.accept(connection.channel(), alreadyRead);
    }

    private void answer() {
        isComplete = true;
        byte[] message = collector.message();
        collector.release();
        byte[] answer = shared.receiver().call(peer, message);
        if (answer == null || isClosed) { // the receiver may have closed the transport
            close();
        } else if (shared.responseBudget().reserve(answer.length)) {
            // Responses are charged to a memory budget, because a peer that never reads would pin the response in
            // memory until the deadline.
            response = answer;
        } else {
            reject(TransportCounter.STREAMS_REFUSED_NO_MEMORY);
        }
    }

    private void reject(TransportCounter reason) {
        isRejected = true;
        shared.counters().increment(reason);
        close();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        release();
        if (!isComplete && !isRejected) {
            shared.counters().increment(TransportCounter.STREAMS_BROKEN);
        }
        shared.faults().close(connection.channel());
    }

    /** Gives up everything but the connection itself. */
    private void release() {
        isClosed = true;
        if (deadline != null) {
            deadline.cancel();
        }
        shared.streams().remove(this);
        collector.release();
        if (response != null) {
            shared.responseBudget().release(response.length);
            response = null;
        }
    }
}
