package io.dunlin.tcp;

import io.dunlin.tcp.SendTimer.Reason;
import io.dunlin.vxlan.wire.TcpHeader;
import java.util.concurrent.TimeUnit;

/**
 * The send side of a TCP connection. It transmits data as fast as flow control and congestion control allow, and
 * retransmits lost segments.
 */
final class Sender {
    /**
     * The number of consecutive timeouts after which the connection fails. That takes about 15 minutes, as with Linux's
     * tcp_retries2.
     */
    private static final int MAX_RETRIES = 15;

    /**
     * The number of SYN retransmissions after which a handshake fails. That takes about two minutes, as with Linux's
     * tcp_syn_retries.
     */
    private static final int MAX_SYN_RETRIES = 6;

    /** The longest time for which a receiver is assumed to delay an ACK (RFC 8985 section 7.2). */
    private static final long MAX_ACK_DELAY = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int DUP_THRESHOLD = 3;

    /**
     * The maximum override timeout for silly window syndrome avoidance. This is the upper end of the range recommended
     * by RFC 9293 section 3.8.6.2.1.
     */
    private static final long MAX_OVERRIDE_TIMEOUT = TimeUnit.SECONDS.toNanos(1);

    /**
     * The minimum average size of in-flight segments, in bytes. Under memory pressure, writes are blocked while the
     * average is below this value, because tracking such small segments in the scoreboard would take more memory than
     * the data itself.
     */
    private static final int MIN_AVERAGE_SEGMENT = 32;

    private final SegmentOutput output;
    private final BufferBudget budget;
    private final SendBuffer buffer = new SendBuffer(TcpStack.SEND_BUFFER);
    private final Scoreboard scoreboard = new Scoreboard();
    private final Delivery delivery = new Delivery();
    private final RttEstimator rtt = new RttEstimator();
    private final Cubic cubic = new Cubic();
    private final SendWindow window = new SendWindow();
    private final SendTimer timer = new SendTimer();
    private final SegmentSize size = new SegmentSize();
    private final TailLossProbe probe = new TailLossProbe();
    private final EcnState ecn;

    private int unacknowledged;
    private int next;
    private boolean isNoDelay;
    private boolean isFinQueued;
    private boolean isFinSent;
    private boolean isSackEnabled;

    /**
     * The recovery point: the value of SND.NXT when loss recovery started. Losses detected before this sequence number
     * is acknowledged belong to the same congestion event.
     */
    private int recoveryPoint;

    private boolean isInRound;
    private boolean isRecovering;
    private boolean isCwndLimited;
    private boolean isAwaitingOutlet;
    private boolean isOverriding;
    private long lastSent;

    private int retries;

    Sender(SegmentOutput output, EcnState ecn, BufferBudget budget) {
        this.output = output;
        this.ecn = ecn;
        this.budget = budget;
    }

    // ------------------------------------------------------------------ handshake

    /** Sends a SYN with the given initial sequence number. */
    void begin(int initial, long nowNanos) {
        unacknowledged = initial;
        next = initial + 1;
        delivery.highest = initial;
        scoreboard.add(initial, next, Scoreboard.SYN, nowNanos);
        output.sendSyn(initial);
        arm(nowNanos);
    }

    /**
     * Completes the handshake after the SYN was acknowledged, so that data can be sent.
     *
     * @param segment the maximum segment size, in bytes
     * @param hasSack whether SACK was negotiated
     */
    void established(int segment, boolean hasSack, long nowNanos) {
        size.begin(segment);
        this.isSackEnabled = hasSack;
        cubic.begin(segment);
        scoreboard.acknowledge(next, nowNanos, 0, delivery);
        if (delivery.rttSample > 0) {
            rtt.measure(delivery.rttSample);
        }
        delivery.clear();
        unacknowledged = next;
        retries = 0;
        timer.clear();
    }

    // ------------------------------------------------------------------ application calls

    /**
     * Appends bytes to the send buffer without checking the memory budget, because the caller has already checked
     * {@link #writableBytes}.
     */
    int write(byte[] from, int at, int bytes) {
        return isFinQueued ? 0 : buffer.write(from, at, bytes);
    }

    /** Returns how many more bytes may be buffered. */
    int writableBytes() {
        return Math.max(0, limit() - buffer.size());
    }

    /**
     * Returns the current send buffer size limit. Under memory pressure, the limit is kept close to the peer's receive
     * window, because data cannot be discarded once the application has written it. The buffer then stays almost empty
     * if the peer stops reading.
     */
    private int limit() {
        int held = buffer.capacity();
        int share = Math.clamp(budget.share(held), TcpStack.MIN_BUFFER, TcpStack.SEND_BUFFER);
        if (!budget.isUnderPressure()) {
            return share;
        }
        if (scoreboard.count() > MIN_AVERAGE_SEGMENT + buffer.size() / MIN_AVERAGE_SEGMENT) {
            return 0;
        }
        int desired = Math.clamp(window.bytes(), Rings.MIN_CAPACITY, share);
        return desired <= held || budget.hasBasic(Rings.capacityFor(desired) - held) ? desired : held;
    }

    SendBuffer buffer() {
        return buffer;
    }

    int scoreboardMemory() {
        return scoreboard.memory();
    }

    /** Shrinks the send buffer to fit its contents, and releases unused memory. */
    void trim() {
        buffer.shrinkTo(0);
        releaseMemory();
    }

    boolean hasReleasableMemory() {
        return buffer.isReleasable() || scoreboard.isReleasable();
    }

    void releaseMemory() {
        if (buffer.isReleasable()) {
            buffer.clear();
        }
        if (scoreboard.isReleasable()) {
            scoreboard.release();
        }
    }

    /** Sets whether Nagle's algorithm is disabled (TCP_NODELAY). */
    void setNoDelay(boolean enabled) {
        isNoDelay = enabled;
    }

    /** Shuts down the output (half-close). A FIN is sent after the buffered data. */
    void end() {
        isFinQueued = true;
    }

    boolean isFinAcknowledged() {
        return isFinSent && unacknowledged == next;
    }

    int unacknowledged() {
        return unacknowledged;
    }

    int next() {
        return next;
    }

    SendWindow window() {
        return window;
    }

    /** Returns whether data is ready to be sent but the output device is full. */
    boolean isAwaitingOutlet() {
        return isAwaitingOutlet;
    }

    /** Reduces the segment size to fit a smaller path MTU, and retransmits the outstanding data. */
    void shrink(int smaller, long nowNanos) {
        if (size.reduce(smaller, nowNanos)) {
            resegment(nowNanos);
            transmit(nowNanos);
        }
    }

    private void resegment(long nowNanos) {
        cubic.segment(size.bytes());
        scoreboard.resegment(next, size.bytes(), nowNanos);
    }

    // ------------------------------------------------------------------ sending

    /** Sends as much data as the receive window, the congestion window and the output device currently allow. */
    void transmit(long nowNanos) {
        if (scoreboard.isEmpty() && lastSent > 0 && nowNanos - lastSent > rtt.timeout()) {
            cubic.onIdle();
        }
        if (size.restore(nowNanos)) {
            cubic.segment(size.bytes());
        }
        isAwaitingOutlet = false;
        while (sendOne(nowNanos)) {
            lastSent = nowNanos;
        }
        arm(nowNanos);
    }

    private boolean sendOne(long nowNanos) {
        int lost = scoreboard.firstLost();
        int bytes = lost >= 0 ? scoreboard.end(lost) - scoreboard.start(lost) : nextBytes();
        boolean isFin = lost < 0 && bytes == 0 && maySendFin();
        if (bytes == 0 && !isFin) {
            isCwndLimited = false;
            return false;
        }
        if (scoreboard.inFlight() > 0 && scoreboard.inFlight() + bytes > cubic.window()) {
            isCwndLimited = true;
            return false;
        }
        int segments = output.segments();
        if (segments == 0) {
            isAwaitingOutlet = true;
            return false;
        }
        if (lost >= 0) {
            retransmit(lost, nowNanos);
        } else if (isFin) {
            sendFin(nowNanos);
        } else {
            sendNew(bytes == size.bytes() ? fullSegmentBytes(segments) : bytes, nowNanos);
        }
        return true;
    }

    /**
     * Returns how many bytes may be sent now as full-sized segments. The result is a multiple of the MSS, and at least
     * one MSS.
     */
    private int fullSegmentBytes(int maxSegments) {
        int open = Math.min(unsent(), unacknowledged + window.bytes() - next);
        int free = cubic.window() - scoreboard.inFlight();
        return size.bytes() * Math.clamp(Math.min(open, free) / size.bytes(), 1, maxSegments);
    }

    private int unsent() {
        return isFinSent ? 0 : buffer.size() - (next - unacknowledged);
    }

    /**
     * Returns the payload length of the next new segment, or 0 if there is no data to send or sending must be deferred.
     */
    private int nextBytes() {
        int unsent = unsent();
        int open = unacknowledged + window.bytes() - next;
        int bytes = Math.min(size.bytes(), Math.min(unsent, open));
        if (bytes <= 0) {
            return 0;
        }
        // Nagle's algorithm and silly window avoidance delay small segments (RFC 9293 sections 3.7.4 and 3.8.6.2.1).
        boolean shouldSend = bytes == size.bytes()
                || bytes == unsent && (isNoDelay || isFinQueued || scoreboard.isEmpty())
                || 2 * bytes >= window.maxWindow()
                || isOverriding;
        return shouldSend ? bytes : 0;
    }

    private boolean maySendFin() {
        return isFinQueued && !isFinSent && unsent() == 0 && unacknowledged + window.bytes() - next >= 0;
    }

    private void sendNew(int bytes, long nowNanos) {
        isOverriding = false;
        int push = bytes == unsent() ? TcpHeader.FLAG_PSH : 0;
        output.sendNew(TcpHeader.FLAG_ACK | push, next, buffer, next - unacknowledged, bytes, size.bytes());
        int end = next + bytes;
        while (next != end) {
            int to = next + Math.min(size.bytes(), end - next);
            scoreboard.add(next, to, 0, nowNanos);
            next = to;
        }
    }

    private void sendFin(long nowNanos) {
        output.send(TcpHeader.FLAG_ACK | TcpHeader.FLAG_FIN, next);
        scoreboard.add(next, next + 1, Scoreboard.FIN, nowNanos);
        next++;
        isFinSent = true;
    }

    private void retransmit(int index, long nowNanos) {
        int start = scoreboard.start(index);
        switch (scoreboard.kind(index)) {
            case Scoreboard.SYN -> output.sendSyn(start);
            case Scoreboard.FIN -> output.send(TcpHeader.FLAG_ACK | TcpHeader.FLAG_FIN, start);
            default ->
                output.send(
                        TcpHeader.FLAG_ACK | TcpHeader.FLAG_PSH,
                        start,
                        buffer,
                        start - unacknowledged,
                        scoreboard.end(index) - start);
        }
        scoreboard.markRetransmitted(index, nowNanos);
    }

    // ------------------------------------------------------------------ incoming acknowledgments

    /**
     * Processes an ACK. The caller must have checked that it does not acknowledge unsent data.
     *
     * @return whether the ACK acknowledges new data
     */
    boolean acknowledge(Segment ack, long nowNanos) {
        int acknowledged = ack.acknowledgment;
        boolean isNew = Sequence.isAfter(acknowledged, unacknowledged);
        delivery.clear();
        scoreboard.acknowledge(acknowledged, nowNanos, rtt.minRtt(), delivery);
        if (isNew) {
            buffer.drop(Math.min(acknowledged - unacknowledged, buffer.size()));
            unacknowledged = acknowledged;
            shrinkToShare();
            rtt.resetBackoff();
            retries = 0;
        }
        boolean isDuplicate = isSackEnabled
                && scoreboard.acknowledge(ack.options, unacknowledged, next, nowNanos, rtt.minRtt(), delivery);
        if (isDuplicate) {
            rtt.widenReorderingWindow(); // The retransmission was spurious: the segment was only reordered.
        }
        if (delivery.rttSample > 0) {
            rtt.measure(delivery.rttSample);
        }
        if (probe.hasRepairedLoss(acknowledged, isNew, isDuplicate, ack.options.blocks) && !isInRound) {
            cubic.onCongestion();
        }
        if (isInRound && !Sequence.isBefore(acknowledged, recoveryPoint)) {
            isInRound = false;
            isRecovering = false;
        }
        if (ecn.isCongested(ack, next) && !isInRound) {
            cubic.onCongestion();
        }
        long wait = findLost(nowNanos);
        if (delivery.bytes > 0 && !isRecovering && isCwndLimited) {
            cubic.onAck(delivery.bytes, acknowledged, next, delivery.rttSample, nowNanos, rtt);
        }
        if (isNew || delivery.bytes > 0 || timer.isFor(Reason.PERSIST)) {
            timer.clear();
        }
        transmit(nowNanos);
        if (wait > 0 && !scoreboard.isEmpty()) {
            timer.set(Reason.REORDERING, nowNanos + wait);
        }
        return isNew;
    }

    /**
     * Shrinks the send buffer if its capacity far exceeds the connection's share of the memory budget. Up to twice the
     * share is tolerated as hysteresis, to avoid repeated resizing.
     */
    private void shrinkToShare() {
        int held = buffer.capacity();
        if (held > TcpStack.MIN_BUFFER && buffer.size() <= held / 4 && budget.share(held) <= held / 4) {
            buffer.shrinkTo(held / 4);
        }
    }

    /**
     * Runs RACK loss detection. Returns the reordering timeout for segments that cannot be declared lost yet, or 0 if
     * there are no such segments.
     */
    private long findLost(long nowNanos) {
        if (delivery.newestSent < 0 || scoreboard.isEmpty()) {
            return 0;
        }
        long latest = delivery.rttSample > 0 ? delivery.rttSample : rtt.smoothed();
        boolean skipsReorderingWindow =
                !delivery.isReordered && (isRecovering || scoreboard.sackedCount() >= DUP_THRESHOLD);
        long wait =
                scoreboard.findLost(delivery, latest + (skipsReorderingWindow ? 0 : rtt.reorderingWindow()), nowNanos);
        if (scoreboard.hasLost() && !isInRound) {
            if (!ecn.isInRound()) {
                cubic.onCongestion();
            }
            beginRound();
            isRecovering = true;
        }
        return wait;
    }

    private void beginRound() {
        isInRound = true;
        recoveryPoint = next;
    }

    // ------------------------------------------------------------------ timers

    long due() {
        return timer.due();
    }

    private void arm(long nowNanos) {
        if (scoreboard.isEmpty()) {
            boolean isStuck = !isAwaitingOutlet && (unsent() > 0 || isFinQueued && !isFinSent);
            if (!isStuck) {
                timer.clear();
            } else if (window.bytes() > 0) {
                if (!timer.isFor(Reason.OVERRIDE)) {
                    timer.set(Reason.OVERRIDE, nowNanos + Math.min(rtt.timeout(), MAX_OVERRIDE_TIMEOUT));
                }
            } else if (!timer.isFor(Reason.PERSIST)) {
                timer.set(Reason.PERSIST, nowNanos + rtt.timeout());
            }
            return;
        }
        if (!timer.isFor(Reason.NOTHING) && !timer.isForWindow()) {
            return;
        }
        long timeout = rtt.timeout();
        long probeTimeout = 2 * rtt.smoothed() + (scoreboard.end(0) == next ? MAX_ACK_DELAY : HeldAcks.MAX_DELAY);
        boolean isProbe = isSackEnabled && !isInRound && !probe.isInFlight() && rtt.isKnown() && probeTimeout < timeout;
        timer.set(isProbe ? Reason.PROBE : Reason.TIMEOUT, nowNanos + (isProbe ? probeTimeout : timeout));
    }

    /**
     * Handles the timer if it has expired.
     *
     * @return false if the retransmission limit is exceeded, so that the connection must fail
     */
    boolean tick(long nowNanos) {
        switch (timer.poll(nowNanos)) {
            case NOTHING -> {}
            case TIMEOUT -> {
                return timeOut(nowNanos);
            }
            case PROBE -> {
                probe(nowNanos);
                timer.set(Reason.TIMEOUT, nowNanos + rtt.timeout());
            }
            case REORDERING -> {
                long wait = findLost(nowNanos);
                transmit(nowNanos);
                if (wait > 0) {
                    timer.set(Reason.REORDERING, nowNanos + wait);
                }
            }
            case OVERRIDE -> {
                isOverriding = true;
                transmit(nowNanos);
            }
            case PERSIST -> {
                if (++retries > MAX_RETRIES) {
                    return false;
                }
                // A zero window probe uses an old sequence number, which the peer must acknowledge (RFC 9293 section
                // 3.10.7.4).
                output.send(TcpHeader.FLAG_ACK, unacknowledged - 1);
                rtt.backOff();
                timer.set(Reason.PERSIST, nowNanos + rtt.timeout());
            }
        }
        return true;
    }

    private boolean timeOut(long nowNanos) {
        boolean isSyn = scoreboard.kind(0) == Scoreboard.SYN;
        if (++retries > (isSyn ? MAX_SYN_RETRIES : MAX_RETRIES)) {
            return false;
        }
        rtt.backOff();
        if (isSyn) {
            retransmit(0, nowNanos);
            arm(nowNanos);
            return true;
        }
        if (scoreboard.hasReneged()) {
            scoreboard.clearSacked();
        }
        if (!isInRound || retries == 1) {
            cubic.onTimeout(scoreboard.inFlight());
        }
        if (size.timedOut(retries, nowNanos)) {
            resegment(nowNanos);
        }
        scoreboard.markAllLost();
        beginRound();
        isRecovering = false;
        probe.reset();
        transmit(nowNanos);
        return true;
    }

    private void probe(long nowNanos) {
        int bytes = nextBytes();
        if (bytes > 0) {
            sendNew(bytes, nowNanos);
        } else if (scoreboard.last() >= 0) {
            retransmit(scoreboard.last(), nowNanos);
        }
        probe.sent(bytes == 0, next);
    }

    /**
     * Records that the peer is alive, so that the connection does not time out while waiting for the peer's receive
     * window to open.
     */
    void onPeerAlive() {
        // The peer may have shrunk its receive window so that data in flight is now outside it (RFC 9293 section
        // 3.8.6).
        boolean isBeyondWindow =
                !scoreboard.isEmpty() && Sequence.isAfter(scoreboard.end(0), unacknowledged + window.bytes());
        if (timer.isForWindow() || isBeyondWindow) {
            retries = 0;
        }
    }

    void clear() {
        buffer.clear();
        scoreboard.clear();
        scoreboard.release();
        timer.clear();
        isAwaitingOutlet = false;
    }

    /**
     * Returns the sequence number for a segment without payload. This is SND.NXT, clamped to the right edge of the
     * peer's receive window. The clamp is needed because the peer may shrink its window so that SND.NXT falls outside
     * it (RFC 9293 section 3.8.6). The peer would ignore out-of-window segments, including their ACK fields, and the
     * connection would deadlock.
     */
    int sequenceWithoutData() {
        int end = unacknowledged() + window().bytes();
        return Sequence.isAfter(next(), end) ? end : next();
    }
}
