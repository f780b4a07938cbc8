package io.dunlin.tcp;

import io.dunlin.tcp.SendTimer.Reason;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/**
 * The send side of a TCP connection. After every write, ACK and timeout, {@link #transmit} sends segments in this order,
 * for as long as the congestion window and the output device have space:
 *
 * <ol>
 *   <li>The segments that {@link Recovery} has marked as lost.
 *   <li>New data, as far as the peer's {@link SendWindow} and {@link Nagle} allow.
 *   <li>The FIN.
 * </ol>
 */
final class Sender {
    /** Few, because these segments bypass the backpressure of the output device. */
    private static final int MAX_FLUSHED_SEGMENTS = 4;

    /** Ordinary loss rarely causes this many consecutive timeouts. */
    private static final int STALLED_RETRIES = 3;

    /** The consecutive timeouts that a connection survives. They take about 15 minutes, as with Linux's tcp_retries2. */
    private static final int MAX_RETRIES = 15;

    // As on Linux, a SYN is first repeated every second, and a connection attempt fails after about two minutes
    // (tcp_syn_linear_timeouts, tcp_syn_retries). A SYN-ACK is given up after about one minute (tcp_synack_retries).
    private static final int LINEAR_SYN_RETRIES = 4;
    private static final int MAX_SYN_RETRIES = LINEAR_SYN_RETRIES + 6;
    private static final int MAX_SYN_ACK_RETRIES = 5;

    private final SegmentOutput output;
    private final Recovery recovery;
    private final Scoreboard scoreboard;
    private final SendBuffer buffer = new SendBuffer(TcpStack.MAX_WINDOW);
    private final SendWindow window = new SendWindow();
    private final SendTimer timer = new SendTimer();
    private final SegmentSize size;
    private final Nagle nagle = new Nagle();

    private int unacknowledged;
    private int next;
    private boolean isActiveOpen;
    private boolean isFinQueued;
    private boolean isFinSent;
    private boolean isAwaitingOutlet;
    private boolean isOverriding;
    private long lastSent;
    private int retries;

    Sender(SegmentOutput output, Recovery recovery) {
        this.output = output;
        this.recovery = recovery;
        this.scoreboard = recovery.scoreboard();
        this.size = recovery.size();
    }

    /** Sends a SYN with the given initial sequence number. */
    void begin(int initial, boolean isActiveOpen, long nowNanos) {
        this.isActiveOpen = isActiveOpen;
        unacknowledged = initial;
        next = initial + 1;
        recovery.begin(initial, nowNanos);
        output.sendSyn(initial);
        arm(true, nowNanos);
    }

    /** Processes the ACK of the SYN, so that data can be sent in segments of the given size. */
    void established(Segment ack, int segment, long nowNanos) {
        recovery.established(ack, segment, retries, nowNanos);
        unacknowledged = next;
        lastSent = nowNanos;
        retries = 0;
        timer.clear();
    }

    SendBuffer buffer() {
        return buffer;
    }

    SendWindow window() {
        return window;
    }

    Recovery recovery() {
        return recovery;
    }

    int unacknowledged() {
        return unacknowledged;
    }

    int next() {
        return next;
    }

    /**
     * Returns the sequence number for a segment without payload. This is SND.NXT, clamped to the right edge of the
     * peer's receive window. The clamp is needed because the peer may shrink its window so that SND.NXT falls outside
     * it (RFC 9293 section 3.8.6). The peer would ignore out-of-window segments, including their ACK fields, and the
     * connection would deadlock.
     */
    int sequenceWithoutData() {
        return next + Math.min(0, usableWindow());
    }

    /** Sets TCP_NODELAY. As on Linux, turning it on also releases the data that is waiting. */
    void setNoDelay(boolean enabled) {
        nagle.setDisabled(enabled);
        if (enabled && unsent() > 0) {
            nagle.flush();
        }
    }

    /** Shuts down the output (half-close). A FIN is sent after the buffered data. */
    void end() {
        isFinQueued = true;
        nagle.flush();
    }

    boolean isFinQueued() {
        return isFinQueued;
    }

    boolean isFinAcknowledged() {
        return isFinSent && unacknowledged == next;
    }

    /** Returns whether nothing is waiting to be sent or acknowledged. */
    boolean isIdle() {
        return scoreboard.isEmpty() && !hasUnsent();
    }

    /** Returns whether data is ready to be sent but the output device is full. */
    boolean isAwaitingOutlet() {
        return isAwaitingOutlet;
    }

    /** Reduces the segment size to fit a smaller path MTU, and retransmits the outstanding data. */
    void shrink(int smaller, long nowNanos) {
        if (smaller < size.bytes()) {
            recovery.onTooBig(smaller, next, nowNanos);
            transmit(nowNanos);
        }
    }

    /** Discards all data, and stops the timer. */
    void clear() {
        buffer.clear();
        scoreboard.clear();
        scoreboard.release();
        timer.clear();
        isAwaitingOutlet = false;
    }

    // ------------------------------------------------------------------ sending

    /** Sends as much data as the receive window, the congestion window and the output device currently allow. */
    void transmit(long nowNanos) {
        if (size.restore(nowNanos)) {
            recovery.cubic().segment(size.bytes());
        }
        isAwaitingOutlet = false;
        boolean hasSent = false;
        try {
            while (sendOne(0, nowNanos)) {
                lastSent = nowNanos;
                hasSent = true;
            }
        } finally {
            arm(hasSent, nowNanos); // If the heap was full, the timer tries again.
        }
    }

    /**
     * Sends a short message that waits only for the output device, because a RST is about to discard it. A kernel would
     * have sent it when it was written, and it often tells the peer the reason for the RST.
     */
    void flushLastMessage(long nowNanos) {
        boolean hasMore = isAwaitingOutlet && unsent() <= MAX_FLUSHED_SEGMENTS * size.bytes();
        for (int i = 0; i < MAX_FLUSHED_SEGMENTS && hasMore && unsent() > 0; i++) {
            hasMore = sendOne(1, nowNanos);
        }
    }

    private boolean sendOne(int minSegments, long nowNanos) {
        int lost = scoreboard.firstLost();
        int bytes = lost >= 0 ? scoreboard.end(lost) - scoreboard.start(lost) : nextBytes(1);
        boolean isFin = bytes == 0 && isFinQueued && !isFinSent && unsent() == 0 && usableWindow() >= 0;
        if (bytes == 0 && !isFin) {
            return false;
        }
        Cubic cubic = recovery.cubic();
        if (!recovery.allows(bytes, lost >= 0)) {
            cubic.onWindowFull(recovery.inFlight(), next);
            return false;
        }
        int segments = Math.max(minSegments, output.segments());
        if (segments == 0) {
            isAwaitingOutlet = true;
            return false;
        }
        if (lost >= 0) {
            retransmit(lost, nowNanos);
        } else if (isFin) {
            sendFin(nowNanos);
        } else {
            if (scoreboard.isEmpty()) {
                cubic.onRestart(nowNanos - lastSent, recovery.rtt().timeout());
            }
            int free = (cubic.window() - recovery.inFlight()) / size.bytes();
            sendNew(nextBytes(Math.clamp(free, 1, segments)), nowNanos);
        }
        cubic.onSent(recovery.inFlight(), unacknowledged, next);
        return true;
    }

    private int unsent() {
        return isFinSent ? 0 : buffer.size() - (next - unacknowledged);
    }

    private boolean hasUnsent() {
        return unsent() > 0 || isFinQueued && !isFinSent;
    }

    private int usableWindow() {
        return unacknowledged + window.bytes() - next;
    }

    /** Returns how many new bytes may be sent in up to the given number of segments. */
    private int nextBytes(int maxSegments) {
        int unsent = unsent();
        int bytes = Math.max(0, Math.min(maxSegments * size.bytes(), Math.min(unsent, usableWindow())));
        if (bytes == unsent && nagle.allowsSmall()) {
            return bytes;
        }
        if (bytes >= size.bytes()) {
            return bytes - bytes % size.bytes();
        }
        // Avoid the silly window syndrome (RFC 9293 section 3.8.6.2.1).
        return 2 * bytes >= window.maxWindow() || isOverriding ? bytes : 0;
    }

    private void sendNew(int bytes, long nowNanos) {
        scoreboard.reserve(Math.ceilDiv(bytes, size.bytes()));
        isOverriding = false;
        boolean isLast = bytes == unsent();
        int flags = TcpHeader.FLAG_ACK | (isLast ? TcpHeader.FLAG_PSH : 0);
        output.sendNew(flags, next, buffer, next - unacknowledged, bytes, size.bytes());
        int end = next + bytes;
        while (next != end) {
            int to = next + Math.min(size.bytes(), end - next);
            scoreboard.add(next, to, 0, nowNanos);
            next = to;
        }
        if (isLast) {
            nagle.onDrained(bytes % size.bytes() != 0, next);
        }
    }

    private void sendFin(long nowNanos) {
        scoreboard.reserve(1);
        output.send(TcpHeader.FLAG_ACK | TcpHeader.FLAG_FIN, next);
        scoreboard.add(next, next + 1, Scoreboard.FIN, nowNanos);
        next++;
        isFinSent = true;
    }

    private void retransmit(int index, long nowNanos) {
        int start = scoreboard.start(index);
        int flags = TcpHeader.FLAG_ACK | TcpHeader.FLAG_PSH;
        switch (scoreboard.kind(index)) {
            case Scoreboard.SYN -> output.sendSyn(start);
            case Scoreboard.FIN -> output.send(TcpHeader.FLAG_ACK | TcpHeader.FLAG_FIN, start);
            default -> output.send(flags, start, buffer, start - unacknowledged, scoreboard.end(index) - start);
        }
        recovery.onRetransmitted(index, nowNanos);
    }

    // ------------------------------------------------------------------ acknowledgments

    /** Processes the ACK and window of a segment. The caller must have checked that it acknowledges no unsent data. */
    void acknowledge(Segment ack, long nowNanos) {
        int windowBefore = window.bytes();
        window.update(ack);
        if (timer.isForWindow() || windowBefore == 0 || isFirstBeyondWindow()) {
            retries = 0; // A peer may keep its window closed for as long as it answers (RFC 9293 section 3.8.6.1).
        }
        if (windowBefore == 0 && window.bytes() > 0) {
            recovery.rtt().resetBackoff();
        }
        if (Sequence.isBefore(ack.acknowledgment, unacknowledged)) {
            return;
        }
        boolean isNew = ack.acknowledgment != unacknowledged;
        boolean isDuplicate = !isNew && ack.length() == 0 && window.bytes() == windowBefore;
        if (isNew) {
            buffer.drop(Math.min(ack.acknowledgment - unacknowledged, buffer.size()));
            unacknowledged = ack.acknowledgment;
            nagle.onAck(unacknowledged);
            retries = 0;
        }
        long wait = recovery.onAck(ack, isNew, isDuplicate, next, nowNanos);
        if (isNew || recovery.hasDelivered() || timer.isFor(Reason.PERSIST)) {
            timer.clear();
        }
        transmit(nowNanos);
        timer.awaitReordered(wait, nowNanos);
    }

    /** Returns whether the peer has shrunk its window so that it cannot accept the oldest segment in flight. */
    private boolean isFirstBeyondWindow() {
        return !scoreboard.isEmpty() && Sequence.isAfter(scoreboard.end(0), unacknowledged + window.bytes());
    }

    // ------------------------------------------------------------------ timers

    long due() {
        return timer.due();
    }

    private void arm(boolean hasSent, long nowNanos) {
        if (!scoreboard.isEmpty()) {
            timer.awaitAck(recovery, hasSent, nowNanos);
        } else if (hasUnsent() && !isAwaitingOutlet) {
            timer.awaitWindow(window.bytes() == 0, recovery.rtt().timeout(), nowNanos);
        } else {
            timer.clear();
        }
    }

    /** Handles the timer if it has expired. Returns false if the peer has been silent for too long. */
    boolean tick(long nowNanos) {
        Reason reason = timer.poll(nowNanos);
        if ((reason == Reason.TIMEOUT || reason == Reason.PERSIST) && ++retries > maxRetries()) {
            return false;
        }
        if (reason != Reason.NOTHING) {
            try {
                onTimer(reason, nowNanos);
            } finally {
                arm(false, nowNanos);
            }
        }
        return true;
    }

    private void onTimer(Reason reason, long nowNanos) {
        switch (reason) {
            case NOTHING -> {}
            case TIMEOUT -> timeOut(nowNanos);
            case PROBE -> probeTail(nowNanos);
            case REORDERING -> {
                long wait = recovery.detectLosses(next, nowNanos);
                transmit(nowNanos);
                timer.awaitReordered(wait, nowNanos);
            }
            case OVERRIDE -> {
                isOverriding = true;
                transmit(nowNanos);
            }
            case PERSIST -> {
                recovery.rtt().backOff();
                probePeer();
            }
        }
    }

    private boolean isSynInFlight() {
        return !scoreboard.isEmpty() && scoreboard.kind(0) == Scoreboard.SYN;
    }

    private int maxRetries() {
        if (!isSynInFlight()) {
            return MAX_RETRIES;
        }
        return isActiveOpen ? MAX_SYN_RETRIES : MAX_SYN_ACK_RETRIES;
    }

    private void timeOut(long nowNanos) {
        if (isSynInFlight()) {
            if (!isActiveOpen || retries > LINEAR_SYN_RETRIES) {
                recovery.rtt().backOff();
            }
            retransmit(0, nowNanos);
            return;
        }
        recovery.onTimeout(retries, next, nowNanos);
        transmit(nowNanos);
    }

    /** Sends a tail loss probe, which is a new segment if possible (RFC 8985 section 7.3). */
    private void probeTail(long nowNanos) {
        int bytes = nextBytes(1);
        if (bytes > 0) {
            sendNew(bytes, nowNanos);
        } else if (scoreboard.last() >= 0) {
            retransmit(scoreboard.last(), nowNanos);
        }
        recovery.onProbeSent(bytes == 0, next);
    }

    /** Repeats the segment that has timed out, if there is one, without changing the timer. */
    void repeatOverdue(long nowNanos) {
        if (retries > 0 && !scoreboard.isEmpty()) {
            retransmit(0, nowNanos);
        }
    }

    /** Returns whether the peer has been silent for so long that it was probably paused or cut off. */
    boolean isStalled() {
        return retries >= STALLED_RETRIES && !scoreboard.isEmpty();
    }

    /** Repeats the segment that has timed out, and restarts the timer without its backoff. */
    void endBackoff(long nowNanos) {
        retries = 1;
        recovery.rtt().resetBackoff();
        retransmit(0, nowNanos);
        timer.clear();
        arm(true, nowNanos);
    }

    /** Sends a segment with an old sequence number, which the peer must acknowledge (RFC 9293 section 3.10.7.4). */
    void probePeer() {
        output.send(TcpHeader.FLAG_ACK, unacknowledged - 1);
    }
}
