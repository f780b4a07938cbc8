package io.dunlin.tcp;

import io.dunlin.tcp.SendTimer.Reason;
import io.dunlin.vxlan.wire.TcpHeader;
import java.util.concurrent.TimeUnit;

/**
 * The sending direction of a connection: transmits data as fast as flow control and congestion control allow, and
 * retransmits lost segments.
 */
final class Sender {
    /**
     * The number of consecutive timeouts after which the connection fails. That takes about 15 minutes, as with Linux's
     * tcp_retries2.
     */
    private static final int MOST_RETRIES = 15;

    /**
     * The number of SYN retransmissions after which a handshake fails. That takes about two minutes, as with Linux's
     * tcp_syn_retries.
     */
    private static final int MOST_SYN_RETRIES = 6;

    /** The longest time for which a receiver is assumed to delay an ACK (RFC 8985 section 7.2). */
    private static final long LONGEST_DELAY = TimeUnit.MILLISECONDS.toNanos(200);

    private static final int ENOUGH_BEHIND_GAP = 3;

    /** The upper end of the range that RFC 9293 section 3.8.6.2.1 recommends. */
    private static final long MAX_OVERRIDE_TIMEOUT = TimeUnit.SECONDS.toNanos(1);

    /**
     * The minimum average size of the segments in flight. Under pressure, writing pauses below it, because tracking the
     * segments takes more memory than their data.
     */
    private static final int MIN_AVERAGE_SEGMENT = 32;

    private final Output output;
    private final BufferBudget budget;
    private final SendBuffer buffer = new SendBuffer(TcpStack.SEND_BUFFER);
    private final Flight flight = new Flight();
    private final Delivery delivery = new Delivery();
    private final RoundTrip trip = new RoundTrip();
    private final Cubic cubic = new Cubic();
    private final SendWindow window = new SendWindow();
    private final SendTimer timer = new SendTimer();
    private final SegmentSize size = new SegmentSize();
    private final TailProbe probe = new TailProbe();
    private final CongestionMarks marks;

    private int unacknowledged;
    private int next;
    private boolean isImmediate;
    private boolean isEnding;
    private boolean isEndSent;
    private boolean hasSelective;

    /** The recovery point. Losses detected before it is acknowledged belong to the same congestion event. */
    private int roundEnd;

    private boolean isInRound;
    private boolean isRecovering;
    private boolean isLimited;
    private boolean isAwaitingOutlet;
    private boolean isOverriding;
    private long lastSent;

    private int retries;

    Sender(Output output, CongestionMarks marks, BufferBudget budget) {
        this.output = output;
        this.marks = marks;
        this.budget = budget;
    }

    // ------------------------------------------------------------------ handshake

    /** Sends a SYN with the given initial sequence number. */
    void begin(int initial, long nowNanos) {
        unacknowledged = initial;
        next = initial + 1;
        delivery.highest = initial;
        flight.add(initial, next, Flight.SYN, nowNanos);
        output.sendSyn(initial);
        arm(nowNanos);
    }

    /**
     * Completes the handshake after the SYN was acknowledged, so that data can be sent.
     *
     * @param segment the maximum segment size, in bytes
     * @param isSelective whether SACK was negotiated
     */
    void established(int segment, boolean isSelective, long nowNanos) {
        size.begin(segment);
        this.hasSelective = isSelective;
        cubic.begin(segment);
        flight.acknowledge(next, nowNanos, 0, delivery);
        if (delivery.time > 0) {
            trip.measure(delivery.time);
        }
        delivery.clear();
        unacknowledged = next;
        retries = 0;
        timer.clear();
    }

    // ------------------------------------------------------------------ application calls

    /** Buffers bytes without consulting the budget, because the caller has checked {@link #room}. */
    int write(byte[] from, int at, int bytes) {
        return isEnding ? 0 : buffer.write(from, at, bytes);
    }

    /** Returns how many more bytes may be buffered. */
    int room() {
        return Math.max(0, limit() - buffer.size());
    }

    /**
     * Returns the current size limit of the buffer. Written data cannot be discarded, so under pressure the buffer
     * accepts little more than the peer's window, and stays almost empty if the peer stops reading.
     */
    private int limit() {
        int held = buffer.capacity();
        int share = Math.clamp(budget.share(held), TcpStack.MIN_BUFFER, TcpStack.SEND_BUFFER);
        if (!budget.isUnderPressure()) {
            return share;
        }
        if (flight.count() > MIN_AVERAGE_SEGMENT + buffer.size() / MIN_AVERAGE_SEGMENT) {
            return 0;
        }
        int wanted = Math.clamp(window.bytes(), Rings.MIN_CAPACITY, share);
        return wanted <= held || budget.hasBasic(Rings.capacityFor(wanted) - held) ? wanted : held;
    }

    SendBuffer buffer() {
        return buffer;
    }

    int flightMemory() {
        return flight.memory();
    }

    /** Releases the memory that the buffered data does not need. */
    void trim() {
        buffer.shrinkTo(0);
        releaseMemory();
    }

    boolean hasSpareMemory() {
        return buffer.isSpare() || flight.isSpare();
    }

    void releaseMemory() {
        if (buffer.isSpare()) {
            buffer.clear();
        }
        if (flight.isSpare()) {
            flight.release();
        }
    }

    /** Sets whether Nagle's algorithm is disabled (TCP_NODELAY). */
    void immediate(boolean isSo) {
        isImmediate = isSo;
    }

    /** Closes the sending direction. A FIN follows the buffered data. */
    void end() {
        isEnding = true;
    }

    boolean isEndAcknowledged() {
        return isEndSent && unacknowledged == next;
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

    /** Returns whether data is ready to be sent but the outlet is full. */
    boolean isAwaitingOutlet() {
        return isAwaitingOutlet;
    }

    /** Reduces the segment size to fit a smaller path MTU, and retransmits the outstanding data. */
    void shrink(int smaller, long nowNanos) {
        if (size.narrow(smaller, nowNanos)) {
            recut(nowNanos);
            transmit(nowNanos);
        }
    }

    private void recut(long nowNanos) {
        cubic.segment(size.bytes());
        flight.recut(next, size.bytes(), nowNanos);
    }

    // ------------------------------------------------------------------ sending

    /** Sends as much as the windows and the outlet currently allow. */
    void transmit(long nowNanos) {
        if (flight.isEmpty() && lastSent > 0 && nowNanos - lastSent > trip.timeout()) {
            cubic.idled();
        }
        if (size.widen(nowNanos)) {
            cubic.segment(size.bytes());
        }
        isAwaitingOutlet = false;
        while (sendOne(nowNanos)) {
            lastSent = nowNanos;
        }
        arm(nowNanos);
    }

    private boolean sendOne(long nowNanos) {
        int lost = flight.firstLost();
        int bytes = lost >= 0 ? flight.end(lost) - flight.start(lost) : nextBytes();
        boolean isEnd = lost < 0 && bytes == 0 && mayEnd();
        if (bytes == 0 && !isEnd) {
            isLimited = false;
            return false;
        }
        if (flight.underWay() > 0 && flight.underWay() + bytes > cubic.window()) {
            isLimited = true;
            return false;
        }
        int segments = output.segments();
        if (segments == 0) {
            isAwaitingOutlet = true;
            return false;
        }
        if (lost >= 0) {
            sendAgain(lost, nowNanos);
        } else if (isEnd) {
            sendEnd(nowNanos);
        } else {
            sendNew(bytes == size.bytes() ? whole(segments) : bytes, nowNanos);
        }
        return true;
    }

    /** Returns the total length of the full segments that may be sent now, which is at least one segment. */
    private int whole(int most) {
        int open = Math.min(unsent(), unacknowledged + window.bytes() - next);
        int free = cubic.window() - flight.underWay();
        return size.bytes() * Math.clamp(Math.min(open, free) / size.bytes(), 1, most);
    }

    private int unsent() {
        return isEndSent ? 0 : buffer.size() - (next - unacknowledged);
    }

    /** Returns the length of the next new segment, or 0 if there is none or it must wait. */
    private int nextBytes() {
        int unsent = unsent();
        int open = unacknowledged + window.bytes() - next;
        int bytes = Math.min(size.bytes(), Math.min(unsent, open));
        if (bytes <= 0) {
            return 0;
        }
        // Nagle's algorithm and silly window avoidance delay small segments (RFC 9293 sections 3.7.4 and 3.8.6.2.1).
        boolean isWorthIt = bytes == size.bytes()
                || bytes == unsent && (isImmediate || isEnding || flight.isEmpty())
                || 2 * bytes >= window.widest()
                || isOverriding;
        return isWorthIt ? bytes : 0;
    }

    private boolean mayEnd() {
        return isEnding && !isEndSent && unsent() == 0 && unacknowledged + window.bytes() - next >= 0;
    }

    private void sendNew(int bytes, long nowNanos) {
        isOverriding = false;
        int push = bytes == unsent() ? TcpHeader.FLAG_PSH : 0;
        output.sendNew(TcpHeader.FLAG_ACK | push, next, buffer, next - unacknowledged, bytes, size.bytes());
        int end = next + bytes;
        while (next != end) {
            int to = next + Math.min(size.bytes(), end - next);
            flight.add(next, to, 0, nowNanos);
            next = to;
        }
    }

    private void sendEnd(long nowNanos) {
        output.send(TcpHeader.FLAG_ACK | TcpHeader.FLAG_FIN, next);
        flight.add(next, next + 1, Flight.FIN, nowNanos);
        next++;
        isEndSent = true;
    }

    private void sendAgain(int index, long nowNanos) {
        int start = flight.start(index);
        switch (flight.kind(index)) {
            case Flight.SYN -> output.sendSyn(start);
            case Flight.FIN -> output.send(TcpHeader.FLAG_ACK | TcpHeader.FLAG_FIN, start);
            default ->
                output.send(
                        TcpHeader.FLAG_ACK | TcpHeader.FLAG_PSH,
                        start,
                        buffer,
                        start - unacknowledged,
                        flight.end(index) - start);
        }
        flight.sentAgain(index, nowNanos);
    }

    // ------------------------------------------------------------------ incoming acknowledgments

    /**
     * Processes an acknowledgment, which must not cover data that was never sent.
     *
     * @return whether it acknowledges new data
     */
    boolean acknowledge(Segment answer, long nowNanos) {
        int acknowledged = answer.acknowledgment;
        boolean isNew = Sequence.isAfter(acknowledged, unacknowledged);
        delivery.clear();
        flight.acknowledge(acknowledged, nowNanos, trip.least(), delivery);
        if (isNew) {
            buffer.drop(Math.min(acknowledged - unacknowledged, buffer.size()));
            unacknowledged = acknowledged;
            shrinkToShare();
            trip.forgetBackoff();
            retries = 0;
        }
        boolean isDuplicate = hasSelective
                && flight.acknowledge(answer.options, unacknowledged, next, nowNanos, trip.least(), delivery);
        if (isDuplicate) {
            trip.raisePatience(); // The retransmission was spurious: the segment was only reordered.
        }
        if (delivery.time > 0) {
            trip.measure(delivery.time);
        }
        if (probe.hasMended(acknowledged, isNew, isDuplicate, answer.options.blocks) && !isInRound) {
            cubic.lost();
        }
        if (isInRound && !Sequence.isBefore(acknowledged, roundEnd)) {
            isInRound = false;
            isRecovering = false;
        }
        if (marks.isCongested(answer, next) && !isInRound) {
            cubic.lost();
        }
        long wait = findLost(nowNanos);
        if (delivery.bytes > 0 && !isRecovering && isLimited) {
            cubic.arrived(delivery.bytes, acknowledged, next, delivery.time, nowNanos, trip);
        }
        if (isNew || delivery.bytes > 0 || timer.isFor(Reason.ROOM)) {
            timer.clear();
        }
        transmit(nowNanos);
        if (wait > 0 && !flight.isEmpty()) {
            timer.set(Reason.REORDERING, nowNanos + wait);
        }
        return isNew;
    }

    /**
     * Shrinks the ring if it far exceeds its share. Twice the share is tolerated, so that a share that hovers at a
     * boundary causes no copying.
     */
    private void shrinkToShare() {
        int held = buffer.capacity();
        if (held > TcpStack.MIN_BUFFER && buffer.size() <= held / 4 && budget.share(held) <= held / 4) {
            buffer.shrinkTo(held / 4);
        }
    }

    /**
     * Runs RACK loss detection. Returns how long to wait for segments that may only have been reordered, or 0 if there
     * are none.
     */
    private long findLost(long nowNanos) {
        if (delivery.newestSent < 0 || flight.isEmpty()) {
            return 0;
        }
        long latest = delivery.time > 0 ? delivery.time : trip.smoothed();
        boolean isSure = !delivery.isReordered && (isRecovering || flight.arrivedBehindGap() >= ENOUGH_BEHIND_GAP);
        long wait = flight.findLost(delivery, latest + (isSure ? 0 : trip.patience()), nowNanos);
        if (flight.hasLost() && !isInRound) {
            if (!marks.isInRound()) {
                cubic.lost();
            }
            beginRound();
            isRecovering = true;
        }
        return wait;
    }

    private void beginRound() {
        isInRound = true;
        roundEnd = next;
    }

    // ------------------------------------------------------------------ timers

    long due() {
        return timer.due();
    }

    private void arm(long nowNanos) {
        if (flight.isEmpty()) {
            boolean isStuck = !isAwaitingOutlet && (unsent() > 0 || isEnding && !isEndSent);
            if (!isStuck) {
                timer.clear();
            } else if (window.bytes() > 0) {
                if (!timer.isFor(Reason.OVERRIDE)) {
                    timer.set(Reason.OVERRIDE, nowNanos + Math.min(trip.timeout(), MAX_OVERRIDE_TIMEOUT));
                }
            } else if (!timer.isFor(Reason.ROOM)) {
                timer.set(Reason.ROOM, nowNanos + trip.timeout());
            }
            return;
        }
        if (!timer.isFor(Reason.NOTHING) && !timer.isForWindow()) {
            return;
        }
        long timeout = trip.timeout();
        long early = 2 * trip.smoothed() + (flight.end(0) == next ? LONGEST_DELAY : 0);
        boolean isProbe = hasSelective && !isInRound && !probe.isUnderWay() && trip.isKnown() && early < timeout;
        timer.set(isProbe ? Reason.PROBE : Reason.TIMEOUT, nowNanos + (isProbe ? early : timeout));
    }

    /**
     * Handles the timer if it has expired.
     *
     * @return false if the retransmission limit is exceeded, so that the connection must fail
     */
    boolean tick(long nowNanos) {
        switch (timer.take(nowNanos)) {
            case NOTHING -> {}
            case TIMEOUT -> {
                return timeOut(nowNanos);
            }
            case PROBE -> {
                probe(nowNanos);
                timer.set(Reason.TIMEOUT, nowNanos + trip.timeout());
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
            case ROOM -> {
                if (++retries > MOST_RETRIES) {
                    return false;
                }
                // A zero window probe uses an old sequence number, which the peer must acknowledge (RFC 9293 section
                // 3.10.7.4).
                output.send(TcpHeader.FLAG_ACK, unacknowledged - 1);
                trip.backOff();
                timer.set(Reason.ROOM, nowNanos + trip.timeout());
            }
        }
        return true;
    }

    private boolean timeOut(long nowNanos) {
        boolean isSyn = flight.kind(0) == Flight.SYN;
        if (++retries > (isSyn ? MOST_SYN_RETRIES : MOST_RETRIES)) {
            return false;
        }
        trip.backOff();
        if (isSyn) {
            sendAgain(0, nowNanos);
            arm(nowNanos);
            return true;
        }
        if (flight.isThrownAway()) {
            flight.forgetArrived();
        }
        if (!isInRound || retries == 1) {
            cubic.timedOut(flight.underWay());
        }
        if (size.timedOut(retries, nowNanos)) {
            recut(nowNanos);
        }
        flight.loseAll();
        beginRound();
        isRecovering = false;
        probe.forget();
        transmit(nowNanos);
        return true;
    }

    private void probe(long nowNanos) {
        int bytes = nextBytes();
        if (bytes > 0) {
            sendNew(bytes, nowNanos);
        } else if (flight.last() >= 0) {
            sendAgain(flight.last(), nowNanos);
        }
        probe.sent(bytes == 0, next);
    }

    /** Records that the peer is alive, so that waiting for its window does not time out the connection. */
    void heard() {
        // The window may have shrunk below the data in flight (RFC 9293 section 3.8.6).
        boolean isBeyondWindow = !flight.isEmpty() && Sequence.isAfter(flight.end(0), unacknowledged + window.bytes());
        if (timer.isForWindow() || isBeyondWindow) {
            retries = 0;
        }
    }

    void clear() {
        buffer.clear();
        flight.clear();
        flight.release();
        timer.clear();
        isAwaitingOutlet = false;
    }
}
