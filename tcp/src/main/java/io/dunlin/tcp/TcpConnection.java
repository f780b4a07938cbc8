package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.TcpHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection. It processes incoming segments as specified in RFC 9293 section 3.10.7, and provides non-blocking
 * reads and writes. Not thread-safe: confined to the thread that uses its {@link TcpStack}.
 */
public final class TcpConnection {
    /**
     * The TIME-WAIT duration (RFC 9293 section 3.6.1). As on Linux, it is also the FIN-WAIT-2 timeout once the
     * application has closed the connection.
     */
    private static final long TIME_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long NEVER = Long.MAX_VALUE;
    private static final int MIN_MSS = 88; // As on Linux; a smaller segment would consist mostly of headers.
    private static final int MAX_CHALLENGE_ACKS = 10; // The rate limit, in challenge ACKs per second.

    private final TcpStack stack;
    private final FourTuple tuple;
    private final Sender sender;
    private final Receiver receiver;
    private final NegotiatedOptions negotiatedOptions;
    private final EcnState ecnState = new EcnState();
    private final SegmentOutput output;
    private final ConnectionMemory memory;
    private final KeepAlive keepAlive = new KeepAlive();
    private final RateLimit challenges = new RateLimit(MAX_CHALLENGE_ACKS);

    /** The listener that accepted the connection, or null for an outgoing connection (active open). */
    private final @Nullable TcpListener listener;

    private Runnable changed;
    private TcpState state;
    private @Nullable TcpFailure failure;
    private boolean isFinQueued;
    private boolean isFinReceived;
    private boolean isInputClosed;
    private boolean isAbandoned;
    private boolean hasRepeatedSyn;
    private int segment;

    /** The connection's index in the heap of {@link Timers}, or -1 if it has no timer. */
    int timer = -1;

    /** Whether the connection is queued to wait for space in the output device. */
    boolean isQueuedForOutlet;

    private int finSequence;
    private boolean hasFin;
    private long closeDeadline = NEVER;

    TcpConnection(
            TcpStack stack, FourTuple tuple, @Nullable TcpListener listener, int timestampOffset, Runnable changed) {
        this.stack = stack;
        this.tuple = tuple;
        this.listener = listener;
        this.changed = changed;
        this.negotiatedOptions = new NegotiatedOptions(timestampOffset);
        this.receiver = new Receiver(stack.budget());
        this.output = new SegmentOutput(stack, tuple, negotiatedOptions, receiver, ecnState);
        this.sender = new Sender(output, ecnState, stack.budget());
        this.memory = new ConnectionMemory(stack.budget(), sender, receiver);
        this.state = listener == null ? TcpState.SYN_SENT : TcpState.SYN_RECEIVED;
    }

    // ------------------------------------------------------------------ application calls

    public TcpState state() {
        return state;
    }

    /** Returns why the connection failed, or null if it has not failed. */
    public @Nullable TcpFailure failure() {
        return failure;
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

    /** Returns the oldest unacknowledged sequence number (SND.UNA). */
    int acknowledgedByPeer() {
        return sender.unacknowledged();
    }

    /** Returns the next expected sequence number (RCV.NXT). */
    int nextExpected() {
        return receiver.next();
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
     * Sets the amount of heap memory that the caller uses for this connection, replacing the previous value. The amount
     * is charged to the memory budget until the connection is closed.
     */
    public void chargeOverhead(int bytes) {
        memory.setApplicationOverhead(bytes);
        updateBookkeeping();
    }

    FourTuple tuple() {
        return tuple;
    }

    /** Returns whether the handshake is complete and the connection is not closed. */
    public boolean isConnected() {
        return state != TcpState.SYN_SENT && state != TcpState.SYN_RECEIVED && state != TcpState.CLOSED;
    }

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
        int count = sender.buffer().write(from, isFinQueued ? 0 : room());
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
        int count = canSend() ? sender.write(from, at, bytes) : 0;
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
            sender.transmit(stack.now());
            updateBookkeeping();
        }
    }

    private boolean canSend() {
        return switch (state) {
            case SYN_SENT, SYN_RECEIVED, ESTABLISHED, CLOSE_WAIT -> true;
            default -> false;
        };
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

    private int orEndOfStream(int copied) {
        return isFinReceived && receiver.available() == 0 && !isAbandoned ? -1 : copied;
    }

    /** Consumes bytes that {@link #peek} has returned, removing them from the receive buffer. */
    public void skip(int bytes) {
        receiver.skip(bytes, stack.now());
        acknowledgeIfDue();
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
        return isFinReceived;
    }

    /** Returns the free space in the send buffer, which is the number of bytes that {@link #write} would accept. */
    public int room() {
        if (!canSend()) {
            return 0;
        }
        int room = sender.writableBytes();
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

    /** Sets TCP_NODELAY, which disables Nagle's algorithm so that small segments are sent immediately. */
    public void immediate(boolean enabled) {
        sender.setNoDelay(enabled);
    }

    /** Shuts down the output (half-close). Buffered data is still sent, followed by a FIN. */
    public void end() {
        if (canSend()) {
            boolean isPassiveClose = state == TcpState.CLOSE_WAIT;
            boolean isEstablished = state == TcpState.ESTABLISHED;
            sender.end();
            isFinQueued = true;
            if (isPassiveClose || isEstablished) {
                state = isPassiveClose ? TcpState.LAST_ACK : TcpState.FIN_WAIT_1;
                sender.transmit(stack.now());
                updateBookkeeping();
            } else if (state == TcpState.SYN_SENT) {
                finish();
            }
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
        isInputClosed = true;
        end();
        if (state == TcpState.FIN_WAIT_2) {
            closeDeadline = stack.now() + TIME_WAIT_NANOS; // The peer may never send its FIN.
        }
        updateBookkeeping();
    }

    /** Sends the buffered data and a FIN, and discards all input. To the application, the connection has failed. */
    void abandon() {
        isAbandoned = true;
        failure = TcpFailure.RESET;
        skip(Integer.MAX_VALUE);
        end();
        changed.run();
    }

    /** Aborts the connection: sends a RST to the peer and discards unread data. */
    public void abort() {
        if (state != TcpState.CLOSED && state != TcpState.TIME_WAIT && state != TcpState.SYN_SENT) {
            stack.reset(tuple, sender.sequenceWithoutData(), receiver.committed());
        }
        if (receiver.available() > 0) {
            // Discard the FIN too, so that the application does not mistake the truncated stream for a complete one.
            isFinReceived = false;
            hasFin = false;
            receiver.discard();
        }
        finish();
        changed.run();
    }

    // ------------------------------------------------------------------ handshake

    void connect(int initial) {
        sender.begin(initial, stack.now());
        updateBookkeeping();
    }

    /** Responds to a SYN that a listener received. */
    void accept(Segment syn, int initial) {
        onSyn(syn);
        sender.begin(initial, stack.now());
        updateBookkeeping();
    }

    private void onSyn(Segment syn) {
        negotiatedOptions.onSyn(syn.options, stack.now());
        ecnState.onSyn(syn);
        int offered = syn.options.maximumSegmentOrDefault();
        segment = Math.max(MIN_MSS, Math.min(offered, stack.segment(tuple))) - negotiatedOptions.bytes();
        receiver.begin(syn.sequence + 1, negotiatedOptions.windowShift(), segment);
        sender.window().begin(syn);
    }

    private void established() {
        state = isFinQueued ? TcpState.FIN_WAIT_1 : TcpState.ESTABLISHED;
        sender.established(segment, negotiatedOptions.isSackEnabled(), stack.now());
        if (listener != null) {
            listener.established(this);
        }
    }

    // ------------------------------------------------------------------ incoming segments

    void onSegment(Segment segment) {
        keepAlive.onSegment(stack.now());
        if (state == TcpState.SYN_SENT) {
            onSegmentInSynSent(segment);
        } else if (state != TcpState.CLOSED) {
            onSegmentAfterSyn(segment);
        }
        finishEvent();
        changed.run();
    }

    /** Processes a segment in the SYN-SENT state (RFC 9293 section 3.10.7.3). */
    private void onSegmentInSynSent(Segment reply) {
        boolean isAcknowledgment = reply.has(TcpHeader.FLAG_ACK);
        if (isAcknowledgment && reply.acknowledgment != sender.next()) {
            if (!reply.has(TcpHeader.FLAG_RST)) {
                stack.reset(tuple, reply.acknowledgment, 0);
                repeatSynOnce();
            }
            return;
        }
        if (reply.has(TcpHeader.FLAG_RST)) {
            if (isAcknowledgment) {
                fail(TcpFailure.REFUSED);
            }
            return;
        }
        if (!reply.has(TcpHeader.FLAG_SYN)) {
            return;
        }
        onSyn(reply);
        if (isAcknowledgment) {
            established();
            receiver.acknowledgeImmediately();
            sender.transmit(stack.now());
            if (sender.isAwaitingOutlet()) {
                receiver.acknowledgeWithData(stack.now());
            }
        } else { // Simultaneous open.
            state = TcpState.SYN_RECEIVED;
            output.sendSyn(sender.unacknowledged());
        }
    }

    /**
     * Sends the SYN again without waiting for the retransmission timeout. The peer answered for an earlier connection,
     * usually one in TIME-WAIT, which the preceding RST removes. A peer that ignores the RST must not cause a loop.
     */
    private void repeatSynOnce() {
        if (!hasRepeatedSyn) {
            hasRepeatedSyn = true;
            output.sendSyn(sender.unacknowledged());
        }
    }

    /**
     * Processes a segment in the states after SYN-SENT (RFC 9293 section 3.10.7.4), with the checks of RFC 7323 section
     * 5 and RFC 5961.
     */
    private void onSegmentAfterSyn(Segment segment) {
        if (state == TcpState.SYN_RECEIVED
                && segment.has(TcpHeader.FLAG_SYN)
                && segment.sequence + 1 == receiver.next()) {
            // The peer retransmitted its SYN, so the SYN-ACK was probably lost.
            output.sendSyn(sender.unacknowledged());
            return;
        }
        if (negotiatedOptions.isOutdated(segment, stack.now())) {
            // The ACK is rate-limited; otherwise two peers that reject each other's timestamps would exchange ACKs
            // forever.
            challenge();
            return;
        }
        if (!receiver.isInWindow(segment) && !isResetAfterFin(segment)) {
            onSegmentOutsideWindow(segment);
            return;
        }
        if (segment.has(TcpHeader.FLAG_RST)) {
            onReset(segment);
            return;
        }
        if (segment.has(TcpHeader.FLAG_SYN)) {
            challenge();
            return;
        }
        if (!segment.has(TcpHeader.FLAG_ACK)) {
            return;
        }
        negotiatedOptions.updateTimestamp(segment, receiver.next(), stack.now());
        ecnState.onSegment(segment);
        if (onAcknowledgment(segment)) {
            onData(segment);
        }
    }

    private void onSegmentOutsideWindow(Segment segment) {
        if (segment.has(TcpHeader.FLAG_RST)) {
            return;
        }
        if (segment.length() == 0) {
            // The ACK is rate-limited to prevent an ACK loop, because it may be outside the peer's window too.
            challenge();
            if (receiver.isBehindStaleEdge(segment) && segment.has(TcpHeader.FLAG_ACK) && isConnected()) {
                var _ = onAcknowledgment(segment);
            }
            return;
        }
        receiver.acknowledgeImmediately();
        if (segment.dataLength > 0 && Sequence.isBefore(segment.sequence, receiver.next())) {
            receiver.receive(segment, stack.now()); // Records the duplicate for D-SACK.
        }
    }

    /** Returns whether the segment is a RST that directly follows a received but still unacknowledged FIN. */
    private boolean isResetAfterFin(Segment segment) {
        return segment.has(TcpHeader.FLAG_RST) && isFinNext() && segment.sequence == finSequence + 1;
    }

    private void onReset(Segment reset) {
        boolean isExact =
                reset.sequence == receiver.next() || reset.sequence == receiver.committed() || isResetAfterFin(reset);
        if (!isExact) {
            challenge();
            return;
        }
        receiver.commitAll(stack.now()); // Data received before the RST stays readable.
        if (isFinDue()) {
            onFin();
        }
        if (state == TcpState.TIME_WAIT || state == TcpState.CLOSING || state == TcpState.LAST_ACK) {
            finish();
        } else {
            fail(state == TcpState.SYN_RECEIVED && listener == null ? TcpFailure.REFUSED : TcpFailure.RESET);
        }
    }

    /** Sends a rate-limited challenge ACK (RFC 5961 sections 3 and 4). */
    private void challenge() {
        if (challenges.allows(stack.now())) {
            receiver.acknowledgeImmediately();
        }
    }

    /** Processes the acknowledgment field, and returns whether to process the rest of the segment. */
    private boolean onAcknowledgment(Segment segment) {
        int acknowledgment = segment.acknowledgment;
        boolean isNewer = Sequence.isAfter(acknowledgment, sender.next());
        if (state == TcpState.SYN_RECEIVED) {
            if (acknowledgment != sender.next()) {
                stack.reset(tuple, acknowledgment, 0);
                return false;
            }
            established();
        }
        if (isNewer
                || Sequence.isBefore(
                        acknowledgment,
                        sender.unacknowledged() - Math.max(1, sender.window().maxWindow()))) {
            challenge(); // The acknowledgment number is outside the acceptable range (RFC 5961 section 5).
            return false;
        }
        sender.onPeerAlive();
        if (receiver.isRetracted()) {
            sender.window().rewind(segment.sequence);
        }
        sender.window().update(segment);
        if (!Sequence.isBefore(acknowledgment, sender.unacknowledged())) {
            var _ = sender.acknowledge(segment, stack.now());
        }
        if (sender.isFinAcknowledged()) {
            onFinAcknowledged();
        }
        return state != TcpState.CLOSED;
    }

    private void onFinAcknowledged() {
        switch (state) {
            case FIN_WAIT_1 -> {
                state = TcpState.FIN_WAIT_2;
                if (isInputClosed) {
                    closeDeadline = stack.now() + TIME_WAIT_NANOS;
                }
            }
            case CLOSING -> enterTimeWait();
            case LAST_ACK -> finish();
            default -> {}
        }
    }

    private void onData(Segment segment) {
        boolean isOpen = state == TcpState.ESTABLISHED || state == TcpState.FIN_WAIT_1 || state == TcpState.FIN_WAIT_2;
        if (segment.dataLength > 0 && isOpen) {
            if (isInputClosed && !isAbandoned) {
                abort(); // The application has closed the connection and will not read the data.
                return;
            }
            receiver.receive(segment, stack.now());
            if (isAbandoned) {
                receiver.skip(Integer.MAX_VALUE, stack.now());
            }
        }
        if (segment.has(TcpHeader.FLAG_FIN)) {
            hasFin = true;
            finSequence = segment.sequence + segment.dataLength;
            receiver.acknowledgeImmediately();
        }
        if (isFinDue()) {
            onFin();
        } else if (state == TcpState.TIME_WAIT) {
            enterTimeWait();
        }
    }

    private boolean isFinNext() {
        return hasFin && !isFinReceived && finSequence == receiver.next();
    }

    /**
     * Returns whether the peer's FIN can be processed. Acknowledging a FIN also acknowledges all preceding data. The
     * FIN must therefore wait as long as memory pressure is deferring the ACK for any of that data.
     */
    private boolean isFinDue() {
        return isFinNext() && !receiver.isDeferringAck();
    }

    private void onFin() {
        isFinReceived = true;
        receiver.receiveFin();
        switch (state) {
            case SYN_RECEIVED, ESTABLISHED -> state = TcpState.CLOSE_WAIT;
            case FIN_WAIT_1 -> state = TcpState.CLOSING;
            case FIN_WAIT_2 -> enterTimeWait();
            default -> {}
        }
    }

    private void enterTimeWait() {
        state = TcpState.TIME_WAIT;
        closeDeadline = stack.now() + TIME_WAIT_NANOS;
        sender.clear();
    }

    /** Processes an ICMP "packet too big" or "destination unreachable" error. */
    void onIcmpError(int sequence, @Nullable TcpFailure reason, int mtu) {
        boolean isInFlight =
                !Sequence.isBefore(sequence, sender.unacknowledged()) && Sequence.isBefore(sequence, sender.next());
        if (!isInFlight) {
            // The ICMP error refers to a sequence number that is not in flight, so it may be spoofed (RFC 5927).
            return;
        }
        if (reason == null) {
            int headers = stack.headers(tuple) + negotiatedOptions.bytes();
            sender.shrink(Math.max(MIN_MSS, mtu - headers), stack.now());
            updateBookkeeping();
        } else if (state == TcpState.SYN_SENT) {
            fail(reason);
            changed.run();
        }
    }

    // ------------------------------------------------------------------ timers and teardown

    long due() {
        if (state == TcpState.CLOSED) {
            return memory.due(); // A closed connection may still hold unread data.
        }
        if (isFinDue()) {
            return 0;
        }
        long housekeeping = Math.min(
                Math.min(closeDeadline, keepAliveDue()),
                Math.min(memory.idleReleaseDue(keepAlive.lastReceived()), memory.due()));
        return Math.min(housekeeping, Math.min(sender.due(), receiver.due()));
    }

    private long keepAliveDue() {
        return state == TcpState.ESTABLISHED || state == TcpState.CLOSE_WAIT ? keepAlive.due() : NEVER;
    }

    void tick() {
        long now = stack.now();
        boolean isWriterDue = now >= memory.due() && memory.takeStarvedWriter();
        if (now >= memory.due() && !memory.check(now)) {
            failure = TcpFailure.RESET;
            abort();
            return;
        }
        if (state == TcpState.CLOSED) {
            updateBookkeeping();
            return;
        }
        if (now >= closeDeadline) {
            finish();
            changed.run();
            return;
        }
        if (now >= memory.idleReleaseDue(keepAlive.lastReceived())) {
            memory.releaseIdleBuffers();
        }
        if (now >= keepAliveDue()) {
            keepAlive.onProbeSent();
            output.send(TcpHeader.FLAG_ACK, sender.unacknowledged() - 1);
        }
        if (!sender.tick(now) || keepAlive.isExhausted()) {
            fail(TcpFailure.TIMED_OUT);
            changed.run();
            return;
        }
        boolean isFinNew = isFinDue();
        if (isFinNew) {
            onFin();
        }
        finishEvent();
        if (isFinNew || isWriterDue) {
            changed.run();
        }
    }

    /**
     * Sends any pending ACK and updates the connection's memory accounting and timer. Called after a segment or a timer
     * has been processed.
     */
    private void finishEvent() {
        acknowledgeIfDue();
        if (state == TcpState.TIME_WAIT && !memory.admitsTimeWait()) {
            finish();
        } else {
            updateBookkeeping();
        }
    }

    /**
     * Updates the connection's memory accounting, queues the connection if it is waiting for the output device, and
     * reschedules its timer.
     */
    private void updateBookkeeping() {
        memory.update(state == TcpState.CLOSED, stack.now());
        if (sender.isAwaitingOutlet()) {
            stack.awaitOutlet(this);
        }
        stack.timers().set(this);
    }

    /** Resumes sending when the output device has space again. */
    void resume() {
        sender.transmit(stack.now());
        updateBookkeeping();
    }

    private void acknowledgeIfDue() {
        if (state != TcpState.CLOSED && state != TcpState.SYN_SENT && receiver.pollAcknowledgment(stack.now())) {
            output.send(TcpHeader.FLAG_ACK, sender.sequenceWithoutData());
        }
    }

    private void fail(TcpFailure reason) {
        failure = reason;
        finish();
    }

    /** Closes the connection without sending anything. Unread data stays readable. */
    void finish() {
        state = TcpState.CLOSED;
        closeDeadline = NEVER;
        sender.clear();
        receiver.commitAll(stack.now());
        stack.remove(this);
        updateBookkeeping();
        if (listener != null) {
            listener.onClosed(this);
        }
    }
}
