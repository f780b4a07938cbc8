package io.dunlin.tcp;

/**
 * Decides what a {@link Sender} has to retransmit, and how much it may have in flight. Each ACK passes these steps:
 *
 * <ol>
 *   <li>The {@link Scoreboard} records the delivered segments, which give a sample to the {@link RttEstimator}.
 *   <li>If {@link SpuriousLoss} proves the last recovery needless, its reduction of the window is undone.
 *   <li>A recovery ends when everything that was in flight at its start is acknowledged.
 *   <li>The {@link LossDetector} marks segments as lost. A loss or a congestion mark reduces the window, at most once
 *       per round trip.
 *   <li>Otherwise, {@link Cubic} grows the window, if the sender has made use of it.
 * </ol>
 */
final class Recovery {
    private enum Phase {
        OPEN,
        FAST_RECOVERY,
        AFTER_TIMEOUT
    }

    private final Scoreboard scoreboard = new Scoreboard();
    private final Delivery delivery = new Delivery();
    private final RttEstimator rtt = new RttEstimator();
    private final Cubic cubic = new Cubic();
    private final LossDetector detector = new LossDetector();
    private final SpuriousLoss spurious = new SpuriousLoss();
    private final TailLossProbe probe = new TailLossProbe();
    private final SegmentSize size = new SegmentSize();
    private final NegotiatedOptions options;
    private final EcnState ecn;

    private Phase phase = Phase.OPEN;

    /** The value of SND.NXT when the recovery started. All losses before it belong to the same congestion event. */
    private int recoveryPoint;

    /** Whether the next retransmission is sent even if the congestion window is full (RFC 6675 section 5). */
    private boolean isFastRetransmitDue;

    private boolean hasAdvancedSinceTimeout;

    Recovery(NegotiatedOptions options, EcnState ecn) {
        this.options = options;
        this.ecn = ecn;
    }

    Scoreboard scoreboard() {
        return scoreboard;
    }

    RttEstimator rtt() {
        return rtt;
    }

    Cubic cubic() {
        return cubic;
    }

    SegmentSize size() {
        return size;
    }

    /** Records the SYN. */
    void begin(int initial, long nowNanos) {
        delivery.highest = initial;
        scoreboard.add(initial, initial + 1, Scoreboard.SYN, nowNanos);
    }

    /** Processes the ACK of the SYN, which was retransmitted the given number of times. */
    void established(Segment ack, int segment, int retransmissions, long nowNanos) {
        size.begin(segment);
        cubic.begin(segment, retransmissions > 1);
        scoreboard.acknowledge(ack.acknowledgment, nowNanos, 0, delivery);
        measure(ack, true, nowNanos);
        if (!rtt.isKnown()) {
            rtt.fallBack();
        }
    }

    // ------------------------------------------------------------------ sending

    /** Returns the number of bytes that are believed to be in the network. */
    int inFlight() {
        return Math.max(0, scoreboard.inFlight() - detector.duplicateAcks() * size.bytes());
    }

    /** Returns whether the congestion window has space for a segment. */
    boolean allows(int bytes, boolean isRetransmission) {
        int inFlight = inFlight();
        return inFlight == 0 || inFlight + bytes <= cubic.window() || isRetransmission && isFastRetransmitDue;
    }

    void onRetransmitted(int index, long nowNanos) {
        if (phase != Phase.OPEN) {
            int start = scoreboard.start(index);
            spurious.onRetransmitted(
                    start, scoreboard.end(index) - start, options.timestamp(nowNanos), phase == Phase.AFTER_TIMEOUT);
        }
        isFastRetransmitDue = false;
        scoreboard.markRetransmitted(index, nowNanos);
    }

    /** Returns whether a tail loss probe may precede the next timeout (RFC 8985 section 7.2). */
    boolean mayProbe() {
        return options.isSackEnabled() && phase == Phase.OPEN && !probe.isInFlight() && rtt.isKnown();
    }

    void onProbeSent(boolean isRetransmission, int next) {
        probe.sent(isRetransmission, next);
    }

    // ------------------------------------------------------------------ acknowledgments

    /**
     * Processes an ACK.
     *
     * @param isNew whether it acknowledges new data
     * @param isDuplicate whether it repeats the previous ACK and has no other content (RFC 5681 section 2)
     * @param next the next sequence number to send
     * @return the time until {@link #detectLosses} must run again, or 0
     */
    long onAck(Segment ack, boolean isNew, boolean isDuplicate, int next, long nowNanos) {
        int segmentsBefore = scoreboard.count();
        delivery.clear();
        // The ACK cannot be for a retransmission that is more recent than the timestamp that it echoes.
        long minAge = Math.max(rtt.minRtt(), options.ageOfEcho(ack, nowNanos) - NegotiatedOptions.TIMESTAMP_TICK);
        scoreboard.acknowledge(ack.acknowledgment, nowNanos, minAge, delivery);
        if (options.isSackEnabled()) {
            scoreboard.acknowledge(ack.options, ack.acknowledgment, next, nowNanos, rtt.minRtt(), delivery);
        }
        measure(ack, isNew, nowNanos);
        hasAdvancedSinceTimeout |= isNew;
        // A timeout marks everything as lost, but is evidence only about the first segment.
        boolean hasArrived = phase == Phase.AFTER_TIMEOUT ? isNew : !scoreboard.hasLost();
        if (spurious.isProvenBy(ack, recoveryPoint, hasArrived)) {
            undo();
        }
        respondToSignals(ack, isDuplicate, next);
        if (!options.isSackEnabled() && phase != Phase.AFTER_TIMEOUT) {
            if (isNew) {
                detector.onAdvance(scoreboard, segmentsBefore - scoreboard.count(), phase != Phase.OPEN);
                isFastRetransmitDue = scoreboard.hasLost();
            } else if (isDuplicate) {
                detector.onDuplicateAck(scoreboard, phase != Phase.OPEN);
            }
        }
        long wait = detectLosses(next, nowNanos);
        if (delivery.bytes > 0 && phase != Phase.FAST_RECOVERY && !ecn.isInRound()) {
            cubic.onAck(delivery.bytes, ack.acknowledgment, next, delivery.rttSample, nowNanos, rtt);
        }
        return wait;
    }

    /** Returns whether the last ACK reported any segment as delivered. */
    boolean hasDelivered() {
        return delivery.bytes > 0;
    }

    /** Samples the RTT. After a retransmission, only the echoed timestamp is unambiguous (RFC 6298 section 3). */
    private void measure(Segment ack, boolean isNew, long nowNanos) {
        long sample = delivery.rttSample > 0 || !isNew ? delivery.rttSample : options.ageOfEcho(ack, nowNanos);
        if (sample > 0) {
            rtt.measure(sample, nowNanos);
        }
    }

    private void undo() {
        cubic.undo();
        if (phase == Phase.AFTER_TIMEOUT) {
            scoreboard.clearLost();
            size.refuteBlackHole();
            cubic.segment(size.bytes());
        } else {
            delivery.isReordered = true;
        }
        phase = Phase.OPEN;
    }

    /** Processes what an ACK says about earlier events: duplicates, the probe, the recovery and congestion marks. */
    private void respondToSignals(Segment ack, boolean isDuplicate, int next) {
        boolean isDsack = options.isSackEnabled() && ack.options.reportsDuplicate(ack.acknowledgment);
        if (isDsack) {
            detector.onNeedlessRetransmission();
        }
        boolean wasTailLost =
                probe.hasRepairedLoss(ack.acknowledgment, isDsack, isDuplicate && ack.options.blocks == 0);
        if (phase != Phase.OPEN && !Sequence.isBefore(ack.acknowledgment, recoveryPoint)) {
            phase = Phase.OPEN;
        }
        if (ecn.isCongested(ack, next) || wasTailLost) {
            spurious.dismiss();
            if (phase == Phase.OPEN) {
                cubic.onCongestion();
            }
        }
    }

    /** Starts a fast recovery if a segment is lost. Returns the time until this method must run again, or 0. */
    long detectLosses(int next, long nowNanos) {
        long wait = options.isSackEnabled()
                ? detector.detectByTime(scoreboard, delivery, rtt, phase == Phase.FAST_RECOVERY, nowNanos)
                : 0;
        if (scoreboard.hasLost() && phase == Phase.OPEN) {
            enter(Phase.FAST_RECOVERY, next);
            isFastRetransmitDue = true;
            if (!ecn.isInRound()) {
                cubic.onCongestion();
            }
        }
        return wait;
    }

    // ------------------------------------------------------------------ timeouts

    /**
     * Marks everything in flight as lost, and restarts from one segment (RFC 5681 section 3.1).
     *
     * @param retries the number of consecutive timeouts
     */
    void onTimeout(int retries, int next, long nowNanos) {
        rtt.backOff();
        boolean isNewEvent = phase == Phase.OPEN || phase == Phase.AFTER_TIMEOUT && hasAdvancedSinceTimeout;
        enter(Phase.AFTER_TIMEOUT, next);
        cubic.onTimeout(isNewEvent);
        hasAdvancedSinceTimeout = false;
        if (scoreboard.hasReneged()) {
            scoreboard.clearSacked();
        }
        scoreboard.markAllLost();
        if (size.timedOut(retries, nowNanos)) {
            resegment(next, nowNanos);
        }
    }

    /**
     * Retransmits everything in smaller segments for a smaller path MTU, which is no sign of congestion (RFC
     * 1191 section 6.4).
     */
    void onTooBig(int segment, int next, long nowNanos) {
        size.reduce(segment, nowNanos);
        enter(Phase.AFTER_TIMEOUT, next);
        spurious.dismiss();
        resegment(next, nowNanos);
    }

    private void resegment(int next, long nowNanos) {
        cubic.segment(size.bytes());
        scoreboard.resegment(next, size.bytes(), nowNanos);
    }

    private void enter(Phase recovery, int next) {
        if (phase == Phase.OPEN) {
            cubic.save();
            spurious.begin();
            detector.onRecovery();
        }
        if (recovery == Phase.AFTER_TIMEOUT) {
            detector.reset();
        }
        phase = recovery;
        recoveryPoint = next;
        probe.reset();
    }
}
