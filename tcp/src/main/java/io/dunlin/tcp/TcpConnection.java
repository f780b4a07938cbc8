package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.TcpHeader;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection. It processes incoming segments as specified in RFC 9293 section 3.10.7, and provides non-blocking
 * reads and writes. Not thread-safe: confined to the thread that uses its {@link TcpStack}.
 */
public final class TcpConnection {
    /** The duration of TIME-WAIT (RFC 9293 section 3.6.1), and of FIN-WAIT-2 after a close, as on Linux. */
    private static final long AFTERWARDS = TimeUnit.SECONDS.toNanos(60);

    /** The idle time after which a connection releases its empty buffers. */
    private static final long IDLE = TimeUnit.SECONDS.toNanos(1);

    private static final long IDLE_UNDER_PRESSURE = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long NEVER = Long.MAX_VALUE;
    private static final int NO_SEGMENT_SIZE = 536; // RFC 9293 section 3.7.1
    private static final int LEAST_SEGMENT = 88; // As on Linux; a smaller segment would consist mostly of headers.
    private static final int MOST_CHALLENGES = 10; // Per second.

    private final TcpStack stack;
    private final Ends ends;
    private final Sender sender;
    private final Receiver receiver;
    private final Extensions extensions;
    private final CongestionMarks marks = new CongestionMarks();
    private final Output output;
    private final ConnectionMemory memory;
    private final KeepAlive keepAlive = new KeepAlive();
    private final RateLimit challenges = new RateLimit(MOST_CHALLENGES);

    /** The listener that accepted the connection, or null after an active open. */
    private final @Nullable TcpListener listener;

    private Runnable changed;
    private TcpState state;
    private @Nullable TcpFailure failure;
    private boolean isEnding;
    private boolean isEndRead;
    private boolean isReadingOver;
    private int segment;

    /** The connection's index in the heap of {@link Timers}, or -1 if it has no timer. */
    int timer = -1;

    /** Whether the connection is queued for space in the outlet. */
    boolean isInLine;

    private int endSequence;
    private boolean hasEnd;
    private long afterwards = NEVER;

    TcpConnection(TcpStack stack, Ends ends, @Nullable TcpListener listener, int timestampOffset, Runnable changed) {
        this.stack = stack;
        this.ends = ends;
        this.listener = listener;
        this.changed = changed;
        this.extensions = new Extensions(timestampOffset);
        this.receiver = new Receiver(stack.budget());
        this.output = new Output(stack, ends, extensions, receiver, marks);
        this.sender = new Sender(output, marks, stack.budget());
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

    public IpAddress localAddress() {
        return ends.local();
    }

    public int localPort() {
        return ends.localPort();
    }

    public IpAddress remoteAddress() {
        return ends.remote();
    }

    public int remotePort() {
        return ends.remotePort();
    }

    /** Returns the oldest unacknowledged sequence number (SND.UNA). */
    int acknowledgedByPeer() {
        return sender.unacknowledged();
    }

    /** Returns the next expected sequence number (RCV.NXT). */
    int awaited() {
        return receiver.next();
    }

    /** Sets the callback that runs whenever the connection changes, replacing the previous one. */
    public void onChange(Runnable action) {
        changed = action;
    }

    /** Enables or disables keep-alive probes (RFC 9293 section 3.8.4). */
    public void keepAlive(boolean isSo) {
        keepAlive.turn(isSo, stack.now());
        settle();
    }

    /**
     * Enables keep-alive probes after the given idle time. A peer that no longer has the connection responds with a
     * RST, which covers the case that its earlier RST was lost.
     */
    public void keepAlive(Duration silence) {
        keepAlive.after(silence.toNanos());
        keepAlive(true);
    }

    /** Sets the values of TCP_KEEPIDLE, TCP_KEEPINTVL and TCP_KEEPCNT. It does not turn keep-alive on or off. */
    public void keepAliveTiming(Duration idle, Duration interval, int probes) {
        keepAlive.after(idle.toNanos());
        keepAlive.probes(interval.toNanos(), probes);
        settle();
    }

    /**
     * Charges the heap that the caller holds for this connection to the budget until the connection is closed. The
     * amount replaces the previous one.
     */
    public void chargeOverhead(int bytes) {
        memory.ownerHolds(bytes);
        settle();
    }

    Ends ends() {
        return ends;
    }

    /** Returns whether the handshake is complete and the connection is not closed. */
    public boolean isConnected() {
        return state != TcpState.SYN_SENT && state != TcpState.SYN_RECEIVED && state != TcpState.CLOSED;
    }

    /** Writes as many bytes as fit into the send buffer, starts sending them, and returns their number. */
    public int write(byte[] from, int at, int bytes) {
        int taken = add(from, at, bytes);
        if (taken > 0) {
            transmit();
        }
        return taken;
    }

    /**
     * Buffers bytes like {@link #write}, but does not send them until {@link #transmit} is called, so that several
     * writes can share a segment.
     */
    public int add(byte[] from, int at, int bytes) {
        return addGranted(from, at, Math.min(bytes, room()));
    }

    /**
     * Buffers bytes like {@link #add}, using space that an earlier call of {@link #room} reported. The bytes are
     * accepted even if the budget has tightened since then, so a relay never has to hold data that it has already read.
     */
    public int addGranted(byte[] from, int at, int bytes) {
        int taken = canSend() ? sender.write(from, at, bytes) : 0;
        if (taken > 0) {
            settle();
        }
        return taken;
    }

    /** Returns the number of bytes that were written and that the peer has not acknowledged yet. */
    public int unacknowledgedBytes() {
        return sender.buffer().size();
    }

    /** Sends as much of the buffered data as the windows allow. */
    public void transmit() {
        if (isConnected()) {
            sender.transmit(stack.now());
            settle();
        }
    }

    private boolean canSend() {
        return switch (state) {
            case SYN_SENT, SYN_RECEIVED, ESTABLISHED, CLOSE_WAIT -> true;
            default -> false;
        };
    }

    /** Reads received bytes without blocking, and returns their number, or -1 at the end of the stream. */
    public int read(byte[] into, int at, int bytes) {
        int taken = peek(into, at, bytes);
        if (taken > 0) {
            skip(taken);
        }
        return taken;
    }

    /** Copies bytes as {@link #read} does, but leaves them in the buffer. If there were any, call {@link #skip} soon, even if none of them could be used. */
    public int peek(byte[] into, int at, int bytes) {
        int copied = receiver.peek(into, at, bytes);
        return isEndRead && receiver.available() == 0 ? -1 : copied;
    }

    /** Removes bytes that {@link #peek} has returned. */
    public void skip(int bytes) {
        receiver.skip(bytes, stack.now());
        acknowledgeIfDue();
        settle();
    }

    /**
     * Returns a lower bound on the number of readable bytes. Under memory pressure {@link #read} may return more, but
     * the result is 0 only if nothing is readable.
     */
    public int available() {
        return receiver.available();
    }

    /** Returns whether the peer's FIN has been received. */
    public boolean isEnded() {
        return isEndRead;
    }

    /** Returns the free space in the send buffer, which is the number of bytes that {@link #write} would accept. */
    public int room() {
        if (!canSend()) {
            return 0;
        }
        int room = sender.room();
        if (room == 0 && unacknowledgedBytes() == 0) {
            memory.writerStarves(stack.now());
            settle();
        }
        return room;
    }

    /**
     * Returns whether the send buffer has enough free space to be worth waking a writer: a quarter of its current
     * limit.
     */
    public boolean isWritable() {
        int room = room();
        return room > 0 && room >= unacknowledgedBytes() / 3;
    }

    /** Sets TCP_NODELAY, which disables Nagle's algorithm so that small segments are sent immediately. */
    public void immediate(boolean isSo) {
        sender.immediate(isSo);
    }

    /** Shuts down the output (half-close). Buffered data is still sent, followed by a FIN. */
    public void end() {
        if (canSend()) {
            boolean isAnswer = state == TcpState.CLOSE_WAIT;
            boolean isEstablished = state == TcpState.ESTABLISHED;
            sender.end();
            isEnding = true;
            if (isAnswer || isEstablished) {
                state = isAnswer ? TcpState.LAST_ACK : TcpState.FIN_WAIT_1;
                sender.transmit(stack.now());
                settle();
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
        memory.ownerHolds(0);
        if (receiver.available() > 0) {
            abort();
            return;
        }
        isReadingOver = true;
        end();
        if (state == TcpState.FIN_WAIT_2) {
            afterwards = stack.now() + AFTERWARDS; // The peer may never send its FIN.
        }
        settle();
    }

    /** Aborts the connection: sends a RST to the peer and discards unread data. */
    public void abort() {
        if (state != TcpState.CLOSED && state != TcpState.TIME_WAIT && state != TcpState.SYN_SENT) {
            stack.reset(ends, sequenceWithoutData(), receiver.committed());
        }
        if (receiver.available() > 0) {
            isEndRead = false; // a truncated stream must not look complete
            hasEnd = false;
            receiver.discard();
        }
        finish();
        changed.run();
    }

    // ------------------------------------------------------------------ handshake

    void connect(int initial) {
        sender.begin(initial, stack.now());
        settle();
    }

    /** Responds to a SYN that a listener received. */
    void accept(Segment syn, int initial) {
        takeSyn(syn);
        sender.begin(initial, stack.now());
        settle();
    }

    private void takeSyn(Segment syn) {
        SegmentOptions options = syn.options;
        extensions.begin(options, stack.now());
        marks.begin(syn);
        int offered = options.maximumSegment == 0 ? NO_SEGMENT_SIZE : options.maximumSegment;
        segment = Math.max(LEAST_SEGMENT, Math.min(offered, stack.segment(ends))) - extensions.bytes();
        receiver.begin(syn.sequence + 1, extensions.windowShift(), segment);
        sender.window().begin(syn);
    }

    private void established() {
        state = isEnding ? TcpState.FIN_WAIT_1 : TcpState.ESTABLISHED;
        sender.established(segment, extensions.isSelective(), stack.now());
        if (listener != null) {
            listener.established(this);
        }
    }

    // ------------------------------------------------------------------ incoming segments

    void take(Segment segment) {
        keepAlive.heard(stack.now());
        if (state == TcpState.SYN_SENT) {
            takeFirst(segment);
        } else if (state != TcpState.CLOSED) {
            takeNext(segment);
        }
        conclude();
        changed.run();
    }

    /** Processes a segment in the SYN-SENT state (RFC 9293 section 3.10.7.3). */
    private void takeFirst(Segment answer) {
        boolean isAcknowledgment = answer.has(TcpHeader.FLAG_ACK);
        if (isAcknowledgment && answer.acknowledgment != sender.next()) {
            if (!answer.has(TcpHeader.FLAG_RST)) {
                stack.reset(ends, answer.acknowledgment, 0);
            }
            return;
        }
        if (answer.has(TcpHeader.FLAG_RST)) {
            if (isAcknowledgment) {
                fail(TcpFailure.REFUSED);
            }
            return;
        }
        if (!answer.has(TcpHeader.FLAG_SYN)) {
            return;
        }
        takeSyn(answer);
        if (isAcknowledgment) {
            established();
            receiver.acknowledgeAtOnce();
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
     * Processes a segment in the states after SYN-SENT (RFC 9293 section 3.10.7.4), with the checks of RFC 7323 section
     * 5 and RFC 5961.
     */
    private void takeNext(Segment segment) {
        if (state == TcpState.SYN_RECEIVED
                && segment.has(TcpHeader.FLAG_SYN)
                && segment.sequence + 1 == receiver.next()) {
            output.sendSyn(sender.unacknowledged()); // The SYN-ACK was lost.
            return;
        }
        if (extensions.isOutdated(segment, stack.now())) {
            challenge(); // Rate-limited, or two endpoints that reject each other's timestamps would loop forever.
            return;
        }
        if (!receiver.isInWindow(segment) && !isResetBehindEnd(segment)) {
            takeOutsideWindow(segment);
            return;
        }
        if (segment.has(TcpHeader.FLAG_RST)) {
            takeReset(segment);
            return;
        }
        if (segment.has(TcpHeader.FLAG_SYN)) {
            challenge();
            return;
        }
        if (!segment.has(TcpHeader.FLAG_ACK)) {
            return;
        }
        extensions.take(segment, receiver.next(), stack.now());
        marks.take(segment);
        if (takeAcknowledgment(segment)) {
            takeData(segment);
        }
    }

    private void takeOutsideWindow(Segment segment) {
        if (segment.has(TcpHeader.FLAG_RST)) {
            return;
        }
        if (segment.length() == 0) {
            challenge(); // Rate-limited, because the ACK may be outside the peer's window too.
            if (receiver.isBehindStaleEdge(segment) && segment.has(TcpHeader.FLAG_ACK) && isConnected()) {
                var _ = takeAcknowledgment(segment);
            }
            return;
        }
        receiver.acknowledgeAtOnce();
        if (segment.dataLength > 0 && Sequence.isBefore(segment.sequence, receiver.next())) {
            receiver.take(segment, stack.now()); // Records the duplicate for D-SACK.
        }
    }

    /** Returns whether a segment is a RST that follows a FIN which was received but not yet acknowledged. */
    private boolean isResetBehindEnd(Segment segment) {
        return segment.has(TcpHeader.FLAG_RST) && isEndNext() && segment.sequence == endSequence + 1;
    }

    private void takeReset(Segment reset) {
        boolean isExact =
                reset.sequence == receiver.next() || reset.sequence == receiver.committed() || isResetBehindEnd(reset);
        if (!isExact) {
            challenge();
            return;
        }
        receiver.commitAll(stack.now()); // Data received before the RST stays readable.
        if (isEndDue()) {
            takeEnd();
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
            receiver.acknowledgeAtOnce();
        }
    }

    /** Processes the acknowledgment field, and returns whether to process the rest of the segment. */
    private boolean takeAcknowledgment(Segment segment) {
        int acknowledgment = segment.acknowledgment;
        boolean isNewer = Sequence.isAfter(acknowledgment, sender.next());
        if (state == TcpState.SYN_RECEIVED) {
            if (acknowledgment != sender.next()) {
                stack.reset(ends, acknowledgment, 0);
                return false;
            }
            established();
        }
        if (isNewer
                || Sequence.isBefore(
                        acknowledgment,
                        sender.unacknowledged() - Math.max(1, sender.window().widest()))) {
            challenge(); // RFC 5961 section 5
            return false;
        }
        sender.heard();
        if (receiver.isRetracted()) {
            sender.window().rewind(segment.sequence);
        }
        sender.window().take(segment);
        if (!Sequence.isBefore(acknowledgment, sender.unacknowledged())) {
            var _ = sender.acknowledge(segment, stack.now());
        }
        if (sender.isEndAcknowledged()) {
            takeOwnEnd();
        }
        return state != TcpState.CLOSED;
    }

    private void takeOwnEnd() {
        switch (state) {
            case FIN_WAIT_1 -> {
                state = TcpState.FIN_WAIT_2;
                if (isReadingOver) {
                    afterwards = stack.now() + AFTERWARDS;
                }
            }
            case CLOSING -> waitAfterwards();
            case LAST_ACK -> finish();
            default -> {}
        }
    }

    private void takeData(Segment segment) {
        boolean isOpen = state == TcpState.ESTABLISHED || state == TcpState.FIN_WAIT_1 || state == TcpState.FIN_WAIT_2;
        if (segment.dataLength > 0 && isOpen) {
            if (isReadingOver) {
                abort(); // The application has closed the connection and will not read the data.
                return;
            }
            receiver.take(segment, stack.now());
        }
        if (segment.has(TcpHeader.FLAG_FIN)) {
            hasEnd = true;
            endSequence = segment.sequence + segment.dataLength;
            receiver.acknowledgeAtOnce();
        }
        if (isEndDue()) {
            takeEnd();
        } else if (state == TcpState.TIME_WAIT) {
            waitAfterwards();
        }
    }

    private boolean isEndNext() {
        return hasEnd && !isEndRead && endSequence == receiver.next();
    }

    /**
     * Returns whether the peer's FIN can be consumed. Acknowledging a FIN acknowledges all data, so it must wait while
     * any data is provisional.
     */
    private boolean isEndDue() {
        return isEndNext() && !receiver.isWithholding();
    }

    private void takeEnd() {
        isEndRead = true;
        receiver.takeEnd();
        switch (state) {
            case SYN_RECEIVED, ESTABLISHED -> state = TcpState.CLOSE_WAIT;
            case FIN_WAIT_1 -> state = TcpState.CLOSING;
            case FIN_WAIT_2 -> waitAfterwards();
            default -> {}
        }
    }

    private void waitAfterwards() {
        state = TcpState.TIME_WAIT;
        afterwards = stack.now() + AFTERWARDS;
        sender.clear();
    }

    /** Processes an ICMP error which reports that a packet was too big or the destination is unreachable. */
    void takeError(int sequence, @Nullable TcpFailure reason, int mtu) {
        boolean isOwn =
                !Sequence.isBefore(sequence, sender.unacknowledged()) && Sequence.isBefore(sequence, sender.next());
        if (!isOwn) {
            return; // The error quotes no outstanding data and may be forged (RFC 5927).
        }
        if (reason == null) {
            int headers = stack.headers(ends) + extensions.bytes();
            sender.shrink(Math.max(LEAST_SEGMENT, mtu - headers), stack.now());
            settle();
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
        if (isEndDue()) {
            return 0;
        }
        long housekeeping = Math.min(Math.min(afterwards, questionDue()), Math.min(spareDue(), memory.due()));
        return Math.min(housekeeping, Math.min(sender.due(), receiver.due()));
    }

    private long spareDue() {
        boolean hasSpare = sender.hasSpareMemory() || receiver.buffer().isSpare();
        return hasSpare ? keepAlive.lastHeard() + (memory.isScarce() ? IDLE_UNDER_PRESSURE : IDLE) : NEVER;
    }

    private void releaseSpare() {
        if (sender.hasSpareMemory()) {
            sender.releaseMemory();
        }
        if (receiver.buffer().isSpare()) {
            receiver.buffer().truncate(0);
        }
    }

    private long questionDue() {
        boolean isAsked = state == TcpState.ESTABLISHED || state == TcpState.CLOSE_WAIT;
        return isAsked ? keepAlive.due() : NEVER;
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
            settle();
            return;
        }
        if (now >= afterwards) {
            finish();
            changed.run();
            return;
        }
        if (now >= spareDue()) {
            releaseSpare();
        }
        if (now >= questionDue()) {
            keepAlive.ask();
            output.send(TcpHeader.FLAG_ACK, sender.unacknowledged() - 1);
        }
        if (!sender.tick(now) || keepAlive.isHopeless()) {
            fail(TcpFailure.TIMED_OUT);
            changed.run();
            return;
        }
        boolean isEndNew = isEndDue();
        if (isEndNew) {
            takeEnd();
        }
        conclude();
        if (isEndNew || isWriterDue) {
            changed.run();
        }
    }

    /** Sends a pending acknowledgment and updates the bookkeeping, after a segment or a timer was processed. */
    private void conclude() {
        acknowledgeIfDue();
        if (state == TcpState.TIME_WAIT && !memory.admitsTimeWait()) {
            finish();
        } else {
            settle();
        }
    }

    /** Updates the connection's memory charge, its place in the outlet queue and its timer. */
    private void settle() {
        memory.update(state == TcpState.CLOSED, stack.now());
        if (sender.isAwaitingOutlet()) {
            stack.awaitRoom(this);
        }
        stack.timers().set(this);
    }

    /** Resumes sending, because the outlet has space again. */
    void resume() {
        sender.transmit(stack.now());
        settle();
    }

    private void acknowledgeIfDue() {
        if (state != TcpState.CLOSED && state != TcpState.SYN_SENT && receiver.isAcknowledgmentDue(stack.now())) {
            output.send(TcpHeader.FLAG_ACK, sequenceWithoutData());
        }
    }

    /**
     * Returns the sequence number for a segment without data, clamped to the peer's window. A window may shrink below
     * the data in flight (RFC 9293 section 3.8.6). The peer ignores segments beyond it, including their
     * acknowledgments, which would cause a deadlock.
     */
    private int sequenceWithoutData() {
        int end = sender.unacknowledged() + sender.window().bytes();
        return Sequence.isAfter(sender.next(), end) ? end : sender.next();
    }

    private void fail(TcpFailure reason) {
        failure = reason;
        finish();
    }

    /** Closes the connection without sending anything. Unread data stays readable. */
    void finish() {
        state = TcpState.CLOSED;
        afterwards = NEVER;
        sender.clear();
        receiver.commitAll(stack.now());
        stack.forget(this);
        settle();
        if (listener != null) {
            listener.ended(this);
        }
    }
}
