package io.dunlin.tcp;

import io.dunlin.vxlan.wire.internal.TcpHeader;
import org.jspecify.annotations.Nullable;

/**
 * Processes a connection's incoming segments. After the handshake, each passes the checks of RFC 9293 section 3.10.7.4,
 * with the additions of RFC 7323 section 5 and RFC 5961:
 *
 * <ol>
 *   <li>Its timestamp must not be outdated, and its sequence number must be in the window.
 *   <li>A RST ends the connection if it has exactly the expected sequence number. A SYN is challenged.
 *   <li>The ACK and the window go to the {@link Sender}.
 *   <li>The data goes to the {@link Receiver}, and a FIN to the {@link Lifecycle}.
 * </ol>
 */
final class SegmentInput {
    private static final int MIN_MSS = 88; // As on Linux; a smaller segment would consist mostly of headers.
    private static final int MAX_CHALLENGE_ACKS = 10; // The rate limit, in challenge ACKs per second.

    private final TcpConnection connection;
    private final Lifecycle lifecycle;
    private final Sender sender;
    private final Receiver receiver;
    private final SegmentOutput output;
    private final NegotiatedOptions options;
    private final EcnState ecn;
    private final RateLimit challenges = new RateLimit(MAX_CHALLENGE_ACKS);
    private boolean hasRepeatedSyn;

    SegmentInput(
            TcpConnection connection,
            Lifecycle lifecycle,
            Sender sender,
            Receiver receiver,
            SegmentOutput output,
            NegotiatedOptions options,
            EcnState ecn) {
        this.connection = connection;
        this.lifecycle = lifecycle;
        this.sender = sender;
        this.receiver = receiver;
        this.output = output;
        this.options = options;
        this.ecn = ecn;
    }

    void onSegment(Segment segment, long now) {
        if (lifecycle.is(TcpState.SYN_SENT)) {
            onSegmentInSynSent(segment, now);
        } else if (isSynAgain(segment)) {
            onSynAgain(segment, now);
        } else if (!lifecycle.is(TcpState.CLOSED)) {
            onSegmentAfterSyn(segment, now);
        }
    }

    // ------------------------------------------------------------------ handshake

    /** Adopts the sequence number and the options of the peer's SYN. */
    void onSyn(Segment syn, long now) {
        options.onSyn(syn.options, now);
        ecn.onSyn(syn);
        int offered =
                syn.options.maximumSegmentOrDefault(connection.remoteAddress().isIpv4());
        int segment = Math.max(MIN_MSS, Math.min(offered, output.maxSegment())) - options.bytes();
        receiver.begin(syn.sequence + 1, options.windowShift(), segment);
        sender.window().begin(syn);
    }

    /** Processes a segment in the SYN-SENT state (RFC 9293 section 3.10.7.3). */
    private void onSegmentInSynSent(Segment reply, long now) {
        boolean isAcknowledgment = reply.has(TcpHeader.FLAG_ACK);
        if (isAcknowledgment && reply.acknowledgment != sender.next()) {
            if (!reply.has(TcpHeader.FLAG_RST)) {
                output.refuse(reply);
                repeatSynOnce();
            }
        } else if (reply.has(TcpHeader.FLAG_RST)) {
            if (isAcknowledgment) {
                connection.fail(TcpFailure.REFUSED);
            }
        } else if (reply.has(TcpHeader.FLAG_SYN)) {
            onSyn(reply, now);
            if (isAcknowledgment) {
                onSynAck(reply, now);
            } else {
                lifecycle.onSimultaneousOpen();
                output.sendSyn(sender.unacknowledged());
            }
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

    private boolean isSynAgain(Segment segment) {
        return lifecycle.is(TcpState.SYN_RECEIVED)
                && segment.has(TcpHeader.FLAG_SYN)
                && !segment.has(TcpHeader.FLAG_RST)
                && segment.sequence + 1 == receiver.next();
    }

    private void onSynAgain(Segment syn, long now) {
        if (!syn.has(TcpHeader.FLAG_ACK)) {
            output.sendSyn(sender.unacknowledged()); // The SYN-ACK was probably lost.
        } else if (syn.acknowledgment == sender.next()) {
            onSynAck(syn, now); // This completes a simultaneous open (RFC 9293 section 3.5).
        } else {
            output.refuse(syn);
        }
    }

    private void onSynAck(Segment synAck, long now) {
        establish(synAck, now);
        receiver.acks().sendNow();
        sender.transmit(now);
        if (sender.isAwaitingOutlet()) {
            receiver.acks().sendWithData(now);
        }
    }

    private void establish(Segment ack, long now) {
        lifecycle.onEstablished(sender.isFinQueued());
        sender.established(ack, receiver.segment(), now);
        connection.onEstablished();
    }

    /**
     * Returns whether the segment is a SYN that reopens a connection in TIME-WAIT, because its timestamp or its
     * sequence number is newer than those of the old connection (RFC 6191 section 2).
     */
    boolean reopens(Segment segment) {
        int control = segment.flags & (TcpHeader.FLAG_SYN | TcpHeader.FLAG_ACK | TcpHeader.FLAG_RST);
        return lifecycle.is(TcpState.TIME_WAIT)
                && control == TcpHeader.FLAG_SYN
                && (options.isNewer(segment) || Sequence.isAfter(segment.sequence, receiver.next()));
    }

    /** Returns whether this side may reopen a connection in TIME-WAIT. Timestamps then tell the old segments from the new. */
    boolean mayReopen(long now) {
        return lifecycle.hasWaitedForReuse(now) && options.hasTimestamps();
    }

    // ------------------------------------------------------------------ synchronized states

    private void onSegmentAfterSyn(Segment segment, long now) {
        if (options.isOutdated(segment, now)) {
            // The ACK is rate-limited; otherwise two peers that reject each other's timestamps would exchange ACKs
            // forever.
            challenge(now);
        } else if (!receiver.isInWindow(segment) && !isResetAfterFin(segment)) {
            onSegmentOutsideWindow(segment, now);
        } else if (segment.has(TcpHeader.FLAG_RST)) {
            onReset(segment, now);
        } else if (segment.has(TcpHeader.FLAG_SYN)) {
            challenge(now);
        } else if (segment.has(TcpHeader.FLAG_ACK)) {
            options.updateTimestamp(segment, receiver.lastAcknowledged(), now);
            ecn.onSegment(segment);
            if (onAcknowledgment(segment, now)) {
                onData(segment, now);
            }
        }
    }

    private void onSegmentOutsideWindow(Segment segment, long now) {
        if (segment.has(TcpHeader.FLAG_RST)) {
            return;
        }
        if (isSynAckAfterData(segment)) {
            output.send(TcpHeader.FLAG_ACK, sender.unacknowledged());
            return;
        }
        if (segment.length() == 0) {
            // The ACK is rate-limited to prevent an ACK loop, because it may be outside the peer's window too.
            challenge(now);
            if (receiver.isBehindStaleEdge(segment) && segment.has(TcpHeader.FLAG_ACK) && lifecycle.isConnected()) {
                var _ = onAcknowledgment(segment, now);
            }
            return;
        }
        receiver.acks().sendNow();
        if (segment.dataLength > 0 && Sequence.isBefore(segment.sequence, receiver.next())) {
            receiver.receive(segment, now); // Records the duplicate for D-SACK.
        }
        boolean isFinAgain = segment.has(TcpHeader.FLAG_FIN) && segment.sequence + segment.length() == receiver.next();
        if (isFinAgain && lifecycle.is(TcpState.TIME_WAIT)) {
            lifecycle.enterTimeWait(now);
        }
    }

    /**
     * Returns whether the segment repeats the SYN-ACK while the first data is in flight. Its ACK must have the
     * handshake's sequence number, because a later one does not match a SYN cookie, and a Linux server with a full
     * backlog would reset the connection. Such duplicates follow every pause of a node that outlasts the SYN's timeout.
     */
    private boolean isSynAckAfterData(Segment segment) {
        return segment.has(TcpHeader.FLAG_SYN)
                && segment.has(TcpHeader.FLAG_ACK)
                && lifecycle.isConnected()
                && segment.sequence + 1 == receiver.next()
                && segment.acknowledgment == sender.unacknowledged()
                && segment.acknowledgment != sender.next();
    }

    /** Returns whether the segment is a RST that directly follows a received but still unacknowledged FIN. */
    private boolean isResetAfterFin(Segment segment) {
        return segment.has(TcpHeader.FLAG_RST)
                && lifecycle.isFinAt(receiver.next())
                && segment.sequence == receiver.next() + 1;
    }

    private void onReset(Segment reset, long now) {
        if (reset.sequence == receiver.next() || reset.sequence == receiver.committed() || isResetAfterFin(reset)) {
            onReset(now);
        } else {
            challenge(now);
        }
    }

    /** Ends the connection because the peer has. The data and the FIN that arrived before stay readable. */
    void onReset(long now) {
        receiver.commitAll(now);
        var _ = processFin(now);
        switch (lifecycle.state()) {
            case TIME_WAIT, CLOSING, LAST_ACK -> connection.finish();
            case SYN_RECEIVED -> connection.fail(connection.isOutgoing() ? TcpFailure.REFUSED : TcpFailure.RESET);
            default -> connection.fail(TcpFailure.RESET);
        }
    }

    /** Sends a rate-limited challenge ACK (RFC 5961 sections 3 and 4). */
    private void challenge(long now) {
        if (challenges.allows(now)) {
            receiver.acks().sendNow();
        }
    }

    /** Processes the acknowledgment field, and returns whether to process the rest of the segment. */
    private boolean onAcknowledgment(Segment segment, long now) {
        int acknowledgment = segment.acknowledgment;
        if (lifecycle.is(TcpState.SYN_RECEIVED)) {
            if (acknowledgment != sender.next()) {
                output.refuse(segment);
                return false;
            }
            establish(segment, now);
        }
        int oldest = sender.unacknowledged() - Math.max(1, sender.window().maxWindow());
        if (Sequence.isAfter(acknowledgment, sender.next()) || Sequence.isBefore(acknowledgment, oldest)) {
            challenge(now); // The acknowledgment number is outside the acceptable range (RFC 5961 section 5).
            return false;
        }
        if (receiver.isRetracted()) {
            sender.window().rewind(segment.sequence);
        }
        sender.acknowledge(segment, now);
        if (sender.isFinAcknowledged() && lifecycle.onFinAcknowledged(now)) {
            connection.finish();
        }
        return !lifecycle.is(TcpState.CLOSED);
    }

    private void onData(Segment segment, long now) {
        if (segment.dataLength > 0 && lifecycle.acceptsData()) {
            if (lifecycle.isInputClosed() && !lifecycle.isAbandoned()) {
                connection.abort(); // The application has closed the connection and will not read the data.
                return;
            }
            receiver.receive(segment, now);
            if (lifecycle.isAbandoned()) {
                receiver.skip(Integer.MAX_VALUE, now);
            }
        }
        if (segment.has(TcpHeader.FLAG_FIN)) {
            lifecycle.expectFin(segment.sequence + segment.dataLength);
            receiver.acks().sendNow();
        }
        var _ = processFin(now);
    }

    /**
     * Returns whether the peer's FIN can be processed. Acknowledging a FIN also acknowledges all preceding data. The
     * FIN must therefore wait as long as memory pressure is deferring the ACK for any of that data.
     */
    boolean isFinDue() {
        return lifecycle.isFinAt(receiver.next()) && !receiver.isDeferringAck();
    }

    /** Processes the peer's FIN if it is due, and returns whether it was. */
    boolean processFin(long now) {
        boolean isDue = isFinDue();
        if (isDue) {
            receiver.receiveFin();
            lifecycle.onFin(now);
        }
        return isDue;
    }

    // ------------------------------------------------------------------ ICMP

    /**
     * Processes an ICMP error about the segment with the given sequence number.
     *
     * @param reason why the destination is unreachable, or null if the segment exceeded the path MTU {@code mtu}
     */
    void onIcmpError(int sequence, @Nullable TcpFailure reason, int mtu, long now) {
        if (Sequence.isBefore(sequence, sender.unacknowledged()) || !Sequence.isBefore(sequence, sender.next())) {
            return; // The segment is not in flight, so the error may be spoofed (RFC 5927).
        }
        if (reason == null) {
            sender.shrink(Math.max(MIN_MSS, mtu - output.headers()), now);
        } else if (lifecycle.is(TcpState.SYN_SENT)) {
            connection.fail(reason);
        }
    }
}
