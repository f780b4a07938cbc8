package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection with non-blocking reads and writes. Not thread-safe: confined to the thread that uses its
 * {@link TcpStack}.
 */
public final class TcpConnection {
    // Three kinds of events drive a connection: the application's calls, segments (SegmentInput) and timers (tick).
    // Each ends in updateBookkeeping, which charges the memory and schedules the next timer. That must
    // happen even after an OutOfMemoryError, because a connection without a timer could hang forever.

    private static final long NEVER = Long.MAX_VALUE;

    private final TcpStack stack;
    private final FourTuple tuple;
    private final Lifecycle lifecycle;
    private final Sender sender;
    private final Receiver receiver;
    private final SegmentInput input;
    private final SegmentOutput output;
    private final ConnectionMemory memory;
    private final KeepAlive keepAlive = new KeepAlive();

    /** The listener that accepted the connection, or null for an outgoing connection (active open). */
    private final @Nullable TcpListener listener;

    private Runnable changed;
    private boolean isMuted;
    private boolean keepsCompleteInput;
    private int probesReceived;

    /** The connection's index in the heap of {@link Timers}, or -1 if it has no timer. */
    int timer = -1;

    /** Whether the connection is queued to wait for space in the output device. */
    boolean isQueuedForOutlet;

    /** The next connection in the {@link OutletQueue}. */
    @Nullable
    TcpConnection nextInQueue;

    TcpConnection(
            TcpStack stack, FourTuple tuple, @Nullable TcpListener listener, int timestampOffset, Runnable changed) {
        var options = new NegotiatedOptions(timestampOffset);
        var ecn = new EcnState();
        this.stack = stack;
        this.tuple = tuple;
        this.listener = listener;
        this.changed = changed;
        this.lifecycle = new Lifecycle(listener == null ? TcpState.SYN_SENT : TcpState.SYN_RECEIVED);
        this.receiver = new Receiver(stack.budget());
        this.output = new SegmentOutput(stack, tuple, options, receiver, ecn);
        this.sender = new Sender(output, new Recovery(options, ecn));
        this.memory = new ConnectionMemory(stack.budget(), sender, receiver);
        this.input = new SegmentInput(this, lifecycle, sender, receiver, output, options, ecn);
    }

    // ------------------------------------------------------------------ state and settings

    public TcpState state() {
        return lifecycle.state();
    }

    /** Returns why the connection failed, or null if it has not failed. */
    public @Nullable TcpFailure failure() {
        return lifecycle.failure();
    }

    /** Returns whether this side opened the connection (active open). */
    public boolean isOutgoing() {
        return listener == null;
    }

    public IpAddress localAddress() {
        return tuple.local();
    }

    public int localPort() {
        return tuple.localPort();
    }

    public IpAddress remoteAddress() {
        return tuple.remote();
    }

    public int remotePort() {
        return tuple.remotePort();
    }

    /**
     * Sets the callback that runs whenever the connection's state changes or it may have become readable or writable.
     * Replaces the previous callback.
     */
    public void onChange(Runnable action) {
        changed = action;
    }

    /** Enables or disables keep-alive probes (RFC 9293 section 3.8.4). */
    public void keepAlive(boolean enabled) {
        keepAlive.setEnabled(enabled, stack.now());
        updateBookkeeping();
    }

    /**
     * Enables keep-alive probes after the given idle time. If the peer has aborted the connection and its RST was lost,
     * a probe makes the peer send another RST.
     */
    public void keepAlive(Duration idleTime) {
        keepAlive.setIdleTime(idleTime.toNanos());
        keepAlive(true);
    }

    /** Sets the values of TCP_KEEPIDLE, TCP_KEEPINTVL and TCP_KEEPCNT. It does not turn keep-alive on or off. */
    public void keepAliveTiming(Duration idle, Duration interval, int probes) {
        keepAlive.setIdleTime(idle.toNanos());
        keepAlive.probes(interval.toNanos(), probes);
        updateBookkeeping();
    }

    /**
     * Returns how many keep-alive probes the peer has sent. The number may wrap around.
     *
     * @since 0.7.0
     */
    public int probesReceived() {
        return probesReceived;
    }

    /**
     * Starts or stops ignoring the peer's data and keep-alive probes, as if they were lost. A relay does this while its other
     * peer is silent, so that this peer's own timeouts apply.
     *
     * @since 0.7.0
     */
    public void mute(boolean isMuted) {
        this.isMuted = isMuted;
    }

    /** Returns the seconds of silence after which the peer sends a keep-alive probe, or 0 if it is not known to. */
    public int peerKeepAliveSeconds() {
        return keepAlive.peerIdleSeconds();
    }

    /**
     * Sets the amount of heap memory that the caller uses for this connection, replacing the previous value. The amount
     * is charged to the memory budget until the connection is closed.
     */
    public void chargeOverhead(int bytes) {
        memory.setApplicationOverhead(bytes);
        updateBookkeeping();
    }

    /**
     * Allows the stack to reset this connection if it has been stalled for 10 s while the memory budget is exhausted.
     * Intended for the relays of published ports and the gateway. No other connection is ever reset to free memory.
     *
     * @param onEvicted called after such a reset
     */
    public void allowEviction(Runnable onEvicted) {
        memory.allowEviction(onEvicted);
    }

    /**
     * Sets whether unread data survives an {@linkplain #abort abort} if the peer's FIN has arrived, so that a relay can
     * deliver it after the stack has closed. An eviction still discards it.
     *
     * @since 0.9.0
     */
    public void keepCompleteInput(boolean keeps) {
        keepsCompleteInput = keeps;
    }

    /** Sets TCP_NODELAY, which disables Nagle's algorithm so that small segments are sent immediately. */
    public void immediate(boolean enabled) {
        sender.setNoDelay(enabled);
        if (enabled && unacknowledgedBytes() > 0) {
            transmit();
        }
    }

    /** Returns whether the handshake is complete and the connection is not closed. */
    public boolean isConnected() {
        return lifecycle.isConnected();
    }

    // ------------------------------------------------------------------ writing and reading

    /**
     * Writes as many bytes as fit into the send buffer, starts sending them, and returns the number of bytes written.
     */
    public int write(byte[] from, int at, int bytes) {
        int count = add(from, at, bytes);
        if (count > 0) {
            transmit();
        }
        return count;
    }

    /**
     * Buffers bytes like {@link #write}, but does not send them until {@link #transmit} is called, so that several
     * writes can share a segment.
     */
    public int add(byte[] from, int at, int bytes) {
        return addGranted(from, at, Math.min(bytes, room()));
    }

    /** Buffers bytes like {@link #add(byte[], int, int)} from a heap or direct buffer, and advances its position. */
    public int add(ByteBuffer from) {
        int count = sender.buffer().write(from, room());
        updateBookkeeping();
        return count;
    }

    /**
     * Appends bytes to the send buffer like {@link #add}, but without rechecking the memory budget. The caller must
     * have obtained the free space from an earlier call to {@link #room}. The bytes are accepted even if memory
     * pressure has increased since then, so a proxy never has to buffer data that it has already read from its other
     * socket.
     */
    public int addGranted(byte[] from, int at, int bytes) {
        int count = canSend() ? sender.buffer().write(from, at, bytes) : 0;
        if (count > 0) {
            updateBookkeeping();
        }
        return count;
    }

    /**
     * Appends bytes like {@link #addGranted(byte[], int, int)} from a heap or direct buffer, and advances its position.
     *
     * @since 0.8.0
     */
    public int addGranted(ByteBuffer from) {
        int count = canSend() ? sender.buffer().write(from, from.remaining()) : 0;
        if (count > 0) {
            updateBookkeeping();
        }
        return count;
    }

    /** Returns the number of written bytes that the peer has not yet acknowledged. */
    public int unacknowledgedBytes() {
        return sender.buffer().size();
    }

    /** Sends as much of the buffered data as the peer's receive window and the congestion window allow. */
    public void transmit() {
        if (isConnected()) {
            try {
                sender.transmit(stack.now());
            } finally {
                updateBookkeeping();
            }
        }
    }

    private boolean canSend() {
        return !sender.isFinQueued() && !lifecycle.is(TcpState.CLOSED);
    }

    /** Reads received data without blocking. Returns the number of bytes read, or -1 at the end of the stream. */
    public int read(byte[] into, int at, int bytes) {
        int count = peek(into, at, bytes);
        if (count > 0) {
            skip(count);
        }
        return count;
    }

    /** Reads like {@link #read(byte[], int, int)} into a heap or direct buffer, and advances its position. */
    public int read(ByteBuffer into) {
        int count = orEndOfStream(receiver.buffer().peek(into));
        if (count > 0) {
            skip(count);
        }
        return count;
    }

    /**
     * Copies received data like {@link #read}, but leaves it in the receive buffer. If any data was returned, the
     * caller must call {@link #skip} promptly, with a count of 0 if it consumed nothing.
     */
    public int peek(byte[] into, int at, int bytes) {
        return orEndOfStream(receiver.peek(into, at, bytes));
    }

    /**
     * Copies data like {@link #peek(byte[], int, int)} into a heap or direct buffer, and advances its position.
     *
     * @since 0.8.0
     */
    public int peek(ByteBuffer into) {
        return orEndOfStream(receiver.peek(into));
    }

    private int orEndOfStream(int copied) {
        return isEnded() && receiver.available() == 0 && !lifecycle.isAbandoned() ? -1 : copied;
    }

    /** Consumes bytes that {@link #peek} has returned, removing them from the receive buffer. */
    public void skip(int bytes) {
        receiver.skip(bytes, stack.now());
        try {
            acknowledgeIfDue();
        } catch (OutOfMemoryError _) {
            // The bytes are consumed, so the caller must learn their number. The timer sends the ACK instead.
        }
        updateBookkeeping();
    }

    /**
     * Returns a lower bound on the number of readable bytes. Under memory pressure, {@link #read} may return more bytes
     * than this. A result of 0 always means that no data is readable.
     */
    public int available() {
        return receiver.available();
    }

    /** Returns whether the peer's FIN has been received. */
    public boolean isEnded() {
        return lifecycle.isFinReceived();
    }

    /** Returns the free space in the send buffer, which is the number of bytes that {@link #write} would accept. */
    public int room() {
        if (!canSend()) {
            return 0;
        }
        int room = SendAllowance.writableBytes(sender, stack.budget());
        if (room == 0 && unacknowledgedBytes() == 0) {
            memory.onWriterStarved(stack.now());
            updateBookkeeping();
        }
        return room;
    }

    /**
     * Returns whether at least a quarter of the send buffer is free, which is the threshold for waking a blocked
     * writer.
     */
    public boolean isWritable() {
        int room = room();
        return room > 0 && room >= unacknowledgedBytes() / 3;
    }

    // ------------------------------------------------------------------ closing

    /** Shuts down the output (half-close). Buffered data is still sent, followed by a FIN. */
    public void end() {
        if (lifecycle.is(TcpState.SYN_SENT)) {
            finish();
        } else if (canSend()) {
            sender.end();
            lifecycle.onOutputShutdown();
            transmit();
        }
    }

    /**
     * Closes both directions. The connection is reset if it has unread data or more data arrives (RFC 2525 section
     * 2.17).
     */
    public void close() {
        memory.setApplicationOverhead(0);
        if (receiver.available() > 0) {
            abort();
            return;
        }
        lifecycle.onInputClosed(stack.now());
        end();
        updateBookkeeping();
    }

    /** Sends the buffered data and a FIN, and discards all input. To the application, the connection has failed. */
    void abandon() {
        lifecycle.onAbandoned();
        skip(Integer.MAX_VALUE);
        end();
        changed.run();
    }

    /** Aborts the connection: sends a RST to the peer and discards unread data. */
    public void abort() {
        if (!lifecycle.is(TcpState.CLOSED) && !lifecycle.is(TcpState.TIME_WAIT) && !lifecycle.is(TcpState.SYN_SENT)) {
            try {
                sender.flushLastMessage(stack.now());
            } catch (OutOfMemoryError _) {
                // An abort may discard data, but must free the connection.
            }
            output.sendReset(sender.sequenceWithoutData());
        }
        if (receiver.available() > 0 && !(keepsCompleteInput && isEnded())) {
            lifecycle.discardFin();
            receiver.discard();
        }
        finish();
        changed.run();
    }

    /** Returns how long the peer has been idle, in nanoseconds, or {@link Long#MAX_VALUE} unless it is connected. */
    public long peerSilenceNanos() {
        return isConnected() ? stack.now() - keepAlive.peerIdleSince() : Long.MAX_VALUE;
    }

    /**
     * Sends one probe like that of keep-alive. A peer that has lost the connection in a restart responds with a RST
     * (RFC 9293 section 3.5.1). A segment that has timed out is repeated too, so that a peer that is back from a long
     * pause does not have to wait for the backoff.
     */
    public void probePeer() {
        if (isConnected() || lifecycle.is(TcpState.SYN_SENT)) {
            sender.repeatOverdue(stack.now());
        }
        if (isConnected()) {
            sender.probePeer();
        }
    }

    /**
     * Ends the connection as if a RST had arrived, because the peer's TCP stack is known to no longer exist. An attempt
     * to connect fails as unreachable.
     */
    public void onPeerGone() {
        if (lifecycle.is(TcpState.SYN_SENT)) {
            fail(TcpFailure.UNREACHABLE);
            changed.run();
        } else if (!lifecycle.is(TcpState.CLOSED)) {
            input.onReset(stack.now());
            changed.run();
        }
    }

    void fail(TcpFailure reason) {
        lifecycle.setFailure(reason);
        finish();
    }

    /** Closes the connection without sending anything. Unread data stays readable. */
    void finish() {
        lifecycle.onClosed();
        sender.clear();
        receiver.commitAll(stack.now());
        stack.remove(this);
        updateBookkeeping();
        if (listener != null) {
            listener.onClosed(this);
        }
    }

    // ------------------------------------------------------------------ events from the stack

    FourTuple tuple() {
        return tuple;
    }

    /** Returns the oldest unacknowledged sequence number (SND.UNA). */
    public int acknowledgedByPeer() {
        return sender.unacknowledged();
    }

    /** Returns the next expected sequence number (RCV.NXT). */
    int nextExpected() {
        return receiver.next();
    }

    /** Starts the handshake, in response to the peer's SYN if there is one. */
    void open(@Nullable Segment syn, int initial) {
        if (syn != null) {
            input.onSyn(syn, stack.now());
        }
        sender.begin(initial, syn == null, stack.now());
        updateBookkeeping();
    }

    void onEstablished() {
        if (listener != null) {
            listener.established(this);
        }
    }

    boolean isReopenedBy(Segment segment) {
        return input.reopens(segment);
    }

    boolean mayReopen() {
        return input.mayReopen(stack.now());
    }

    void onSegment(Segment segment) {
        boolean isProbe = isConnected() && receiver.isKeepAliveProbe(segment);
        if (isProbe) {
            probesReceived++;
        }
        if (isMuted && (isProbe || segment.length() > 0) && !segment.has(TcpHeader.FLAG_RST)) {
            changed.run();
            return;
        }
        if (isProbe) {
            keepAlive.onPeerProbe(stack.now());
        } else {
            keepAlive.onSegment(segment.length() == 0, stack.now());
        }
        try {
            input.onSegment(segment, stack.now());
            finishEvent();
        } finally {
            updateBookkeeping();
            changed.run();
        }
    }

    boolean isStalled() {
        return sender.isStalled() && isConnected();
    }

    void endBackoff() {
        sender.endBackoff(stack.now());
        updateBookkeeping();
    }

    void onIcmpError(int sequence, @Nullable TcpFailure reason, int mtu) {
        input.onIcmpError(sequence, reason, mtu, stack.now());
        updateBookkeeping();
        changed.run();
    }

    // ------------------------------------------------------------------ timers

    long due() {
        if (lifecycle.is(TcpState.CLOSED)) {
            return memory.due(); // A closed connection may still hold unread data.
        }
        if (input.isFinDue()) {
            return 0;
        }
        long housekeeping = Math.min(
                Math.min(lifecycle.closeDeadline(), keepAliveDue()),
                Math.min(memory.idleReleaseDue(keepAlive.idleSince()), memory.due()));
        return Math.min(housekeeping, Math.min(sender.due(), receiver.acks().due()));
    }

    /** Only an idle connection is probed. Otherwise, retransmissions and window probes detect a dead peer. */
    private long keepAliveDue() {
        return isConnected() && !lifecycle.is(TcpState.TIME_WAIT) && sender.isIdle() ? keepAlive.due() : NEVER;
    }

    void tick() {
        long now = stack.now();
        try {
            boolean isWriterDue = now >= memory.due() && memory.takeStarvedWriter();
            if (now >= memory.due() && !memory.check(now)) {
                lifecycle.setFailure(TcpFailure.RESET);
                keepsCompleteInput = false;
                abort();
                memory.onEvicted();
            } else if (!lifecycle.is(TcpState.CLOSED) && (runTimers(now) || isWriterDue)) {
                changed.run();
            }
        } finally {
            updateBookkeeping();
        }
    }

    /** Runs the protocol's timers, and returns whether the application must be notified. */
    private boolean runTimers(long now) {
        if (now >= lifecycle.closeDeadline()) {
            finish();
            return true;
        }
        if (now >= memory.idleReleaseDue(keepAlive.idleSince())) {
            memory.releaseIdleBuffers();
        }
        if (!probeIfIdle(now) || !sender.tick(now)) {
            fail(TcpFailure.TIMED_OUT);
            return true;
        }
        boolean isFinNew = input.processFin(now);
        finishEvent();
        return isFinNew;
    }

    /** Sends a keep-alive probe if one is due. Returns false if the peer is dead. */
    private boolean probeIfIdle(long now) {
        if (now < keepAliveDue()) {
            return true;
        }
        boolean isAlive = keepAlive.tryProbe(now);
        if (isAlive) {
            sender.probePeer();
        } else {
            output.sendReset(sender.sequenceWithoutData()); // Perhaps only the answers are lost.
        }
        return isAlive;
    }

    /** Sends any pending ACK after a segment or a timer has been processed, and trims TIME-WAIT. */
    private void finishEvent() {
        acknowledgeIfDue();
        if (lifecycle.is(TcpState.TIME_WAIT)) {
            sender.clear();
            if (!memory.admitsTimeWait()) {
                finish();
            }
        }
    }

    /** Charges the connection's memory, queues it if it is waiting for the output device, and reschedules its timer. */
    private void updateBookkeeping() {
        memory.update(lifecycle.is(TcpState.CLOSED), stack.now());
        if (sender.isAwaitingOutlet()) {
            stack.outletQueue().add(this);
        }
        stack.timers().set(this);
    }

    private void acknowledgeIfDue() {
        boolean isSynchronized = !lifecycle.is(TcpState.CLOSED) && !lifecycle.is(TcpState.SYN_SENT);
        if (isSynchronized && receiver.acks().poll(stack.now())) {
            output.send(TcpHeader.FLAG_ACK, sender.sequenceWithoutData());
        }
    }
}
