package io.dunlin.links;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.protocol.FrameReader;
import io.dunlin.links.protocol.FrameWriter;
import io.dunlin.links.protocol.Frames;
import io.dunlin.links.protocol.Handshake;
import io.dunlin.links.protocol.Keepalive;
import io.dunlin.links.protocol.KeyProofs;
import io.dunlin.links.streams.SocketStream;
import io.dunlin.links.streams.TcpStream;
import io.dunlin.links.streams.TlsStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A link on a non-blocking socket. The methods of {@link Link} are thread-safe; all others run on the event loop. */
final class SocketLink implements Link {
    /** The kinds of connection, indexed by their code in the handshake. */
    static final List<Kind> KINDS = List.of(Kind.TCP, Kind.TLS, Kind.PROXY);

    private static final PrintableLog LOG = PrintableLog.of(SocketLink.class);
    private static final long UNAUTHENTICATED_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The time for the peer's proof of a new key to arrive after the last common key has been removed. */
    private static final long KEY_GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A peer that sends but does not read must not hold shared memory forever. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final OpenLinks owner;
    private final SocketStream stream;
    private final String peer;
    private final Kind kind;
    private final @Nullable HostPort dialedAddress;
    private final InetSocketAddress remoteAddress;
    private final InetSocketAddress localAddress;
    private final KeyProofs proofs;
    private final FrameReader reader;
    private final FrameWriter writer;
    private final Keepalive keepalive;
    private final long openedNanos;
    private final AtomicBoolean isOpen = new AtomicBoolean(true);
    private volatile @Nullable SelectionKey key;

    private long receivedBytes;
    private boolean hasReceivedPackets;
    private boolean isInBatch;
    private long commonKeyNanos;
    private long writableNanos;
    private boolean isLingering;
    private boolean isReportedClosed;

    SocketLink(OpenLinks owner, SocketStream stream, Handshake.Session session, @Nullable HostPort dialedAddress)
            throws IOException {
        this.owner = owner;
        this.stream = stream;
        this.peer = session.peer();
        this.kind = session.kind() < KINDS.size() ? KINDS.get(session.kind()) : Kind.TCP;
        this.dialedAddress = dialedAddress;
        this.remoteAddress = (InetSocketAddress) stream.channel().getRemoteAddress();
        this.localAddress = (InetSocketAddress) stream.channel().getLocalAddress();
        this.proofs = session.proofs();
        this.reader = new FrameReader(session, owner.memory, new Delivery());
        this.writer = new FrameWriter(stream, session, owner.memory, owner.loop::nanoTime);
        this.openedNanos = owner.loop.nanoTime();
        this.keepalive = new Keepalive(openedNanos);
        this.commonKeyNanos = openedNanos;
        this.writableNanos = openedNanos;
        if (stream instanceof TlsStream tls && proofs.isAuthenticated()) {
            tls.enlargeBuffers();
        }
    }

    @Override
    public String peer() {
        return peer;
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public Optional<HostPort> dialedAddress() {
        return Optional.ofNullable(dialedAddress);
    }

    @Override
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    public boolean isDialed() {
        return dialedAddress != null;
    }

    @Override
    public boolean isAuthenticated() {
        return proofs.isAuthenticated();
    }

    @Override
    public boolean isOpen() {
        return isOpen.get();
    }

    @Override
    public boolean send(byte[] message) {
        if (!isOpen()) {
            return false;
        }
        if (!writer.offerMessage(message)) {
            owner.counters.increment(LinkCounter.MESSAGES_DROPPED);
            return false;
        }
        requestWrite();
        return true;
    }

    @Override
    public boolean offerPacket(MemorySegment segment, long offset, int length) {

        if (length == 0 || length > Frames.MAX_PACKET || !isOpen() || !isAuthenticated()) {
            return false;
        }
        if (writer.offerPacket(segment, offset, length)) {
            return true;
        }
        flushPackets(); // A batch may be larger than the queue.
        return writer.offerPacket(segment, offset, length);
    }

    @Override
    public void flushPackets() {
        // The JDK's TLS engine allocates for each record, so it runs only on the event loop.
        if (writer.flushPackets(stream instanceof TcpStream)) {
            requestWrite();
        }
    }

    @Override
    public void close() {
        if (isOpen.getAndSet(false)) {
            var _ = owner.loop.offer(this::linger); // A loop that has been shut down has closed its links.
        }
    }

    /** Makes the event loop call {@link #write} as soon as the socket has room. Thread-safe. */
    private void requestWrite() {
        SelectionKey current = key;
        try {
            if (current != null
                    && (current.interestOpsOr(SelectionKey.OP_WRITE) & SelectionKey.OP_WRITE) == 0
                    && !owner.loop.inEventLoop()) {
                current.selector().wakeup();
            }
        } catch (CancelledKeyException _) {
            // The link has just been closed, which its listener is told.
        }
    }

    void start() {
        owner.counters.increment(LinkCounter.OPENED);
        try {
            try {
                key = owner.loop.register(stream.channel(), SelectionKey.OP_READ, this::ready);
            } finally {
                owner.listener.opened(this);
            }
            read(); // TLS may have buffered frames that arrived with the end of the handshake.
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
    }

    private void ready(SelectionKey ready) {
        try {
            if (ready.isReadable()) {
                read();
            }
            if (ready.isValid() && ready.isWritable()) {
                write(ready);
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
    }

    private void read() throws IOException {
        int count;
        try {
            count = reader.read(stream, owner.receiveBuffer());
        } finally {
            if (isInBatch) {
                isInBatch = false;
                hasReceivedPackets = true;
                owner.listener.packetsDone(this);
            }
        }
        if (count < 0 || (stream instanceof TlsStream tls && tls.isAtEnd())) {
            abort("the peer closed the connection");
        } else {
            receivedBytes += count;
        }
    }

    private void write(SelectionKey ready) throws IOException {
        writableNanos = owner.loop.nanoTime();
        // The interest is cleared first, so that a request made by another thread during the write is not lost.
        ready.interestOpsAnd(~SelectionKey.OP_WRITE);
        if (!writer.write()) {
            ready.interestOpsOr(SelectionKey.OP_WRITE);
        } else if (isLingering) {
            writer.release();
            stream.channel().shutdownOutput();
        }
    }

    void tick(long now) {
        SelectionKey current = key;
        if (!isOpen() || current == null) {
            return;
        }
        proofs.refresh().ifPresent(latest -> {
            writer.proofs(latest);
            requestWrite();
        });
        if (proofs.hasCommonKey()) {
            commonKeyNanos = now;
        }
        if ((current.interestOps() & SelectionKey.OP_WRITE) == 0) {
            writableNanos = now;
        }
        if (!proofs.hasCommonKey() && now - commonKeyNanos > KEY_GRACE_NANOS) {
            abort("the peer has none of the current gossip keys");
        } else if (!isAuthenticated() && now - openedNanos > UNAUTHENTICATED_LIFETIME_NANOS) {
            abort("a link without a gossip key has expired");
        } else if (now - writableNanos > STALL_NANOS) {
            abort("the peer has stopped reading");
        } else {
            keepAlive(now);
        }
    }

    private void keepAlive(long now) {
        boolean hasOfferedPackets = writer.pollOfferedPackets();
        Keepalive.Action action = keepalive.tick(now, receivedBytes, hasOfferedPackets || hasReceivedPackets);
        receivedBytes = 0;
        hasReceivedPackets = false;
        switch (action) {
            case NONE -> {}
            case PING -> {
                writer.ping();
                requestWrite();
            }
            case PONG -> {
                writer.pong();
                requestWrite();
            }
            case CLOSE -> abort("the peer does not answer keepalives");
        }
    }

    /**
     * Sends what is queued, and waits for the peer to close its end. Closing a socket that has unread data would reset
     * the connection, and could discard the last messages.
     */
    private void linger() {
        if (stream.channel().isOpen()) {
            isLingering = true;
            requestWrite();
            owner.loop.schedule(LINGER_NANOS, () -> abort("closed by this node"));
            reportClosed("closed by this node");
        }
    }

    /** Closes the link after one attempt to send what is queued. */
    void shutDown() {
        try {
            var _ = writer.write();
        } catch (IOException e) {
            LOG.debug("could not send the last messages on the {}", this, e);
        }
        abort("this node is shutting down");
    }

    /** Closes the link after any failure, because a frame may be half read or half written. */
    private void fail(Throwable failure) {
        if (failure instanceof IOException) {
            abort(Objects.requireNonNullElse(failure.getMessage(), "the connection was closed"));
        } else {
            abort("internal error: " + failure);
            String remedy = Supervisor.isOutOfMemory(failure) ? "the heap is full" : "please report this bug";
            LOG.error("the {} has failed: {}", this, remedy, failure);
        }
    }

    private void abort(String reason) {
        isOpen.set(false);
        writer.release();
        reader.release();
        stream.close();
        owner.remove(this);
        reportClosed(reason);
    }

    private void reportClosed(String reason) {
        if (isReportedClosed) {
            return;
        }
        isReportedClosed = true;
        owner.counters.increment(LinkCounter.CLOSED);
        try {
            owner.listener.closed(this, reason);
        } catch (RuntimeException e) {
            LOG.error("the listener of the {} has failed: please report this bug", this, e);
        }
    }

    @Override
    public String toString() {
        return "link with " + peer + " at " + HostPort.text(remoteAddress) + " ("
                + kind.name().toLowerCase(Locale.ROOT) + ")";
    }

    /** Passes received frames to the listener while the link is open. */
    private final class Delivery implements FrameReader.Receiver {
        @Override
        public void packet(MemorySegment segment, long offset, int length) {
            if (isOpen()) {
                isInBatch = true;
                owner.listener.packet(SocketLink.this, segment, offset, length);
            }
        }

        @Override
        public void message(byte[] message) {
            if (isOpen()) {
                owner.listener.message(SocketLink.this, message);
            }
        }

        @Override
        public void messageDropped() {
            owner.counters.increment(LinkCounter.MESSAGES_DROPPED);
        }

        @Override
        public void ping() {
            if (isOpen()) {
                writer.pong();
                requestWrite();
            }
        }

        @Override
        public void proofs(byte[] latest) throws ProtocolException {
            proofs.received(latest);
        }
    }
}
