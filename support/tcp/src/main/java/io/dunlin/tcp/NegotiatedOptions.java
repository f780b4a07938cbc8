package io.dunlin.tcp;

import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.concurrent.TimeUnit;

/**
 * The TCP options negotiated in the handshake: timestamps and window scaling (RFC 7323), and selective acknowledgments
 * (RFC 2018).
 */
final class NegotiatedOptions {
    static final long TIMESTAMP_TICK = TimeUnit.MILLISECONDS.toNanos(1);

    private static final int WINDOW_SHIFT = 7; // Allows windows of up to 8 MB, in steps of 128 bytes.
    private static final int TIMESTAMP_BYTES = 12;

    /**
     * The idle time after which the peer's last timestamp (TS.Recent) is invalid, because the peer's timestamp clock
     * may have wrapped (RFC 7323 section 5.5).
     */
    private static final long TIMESTAMP_LIFETIME = TimeUnit.DAYS.toNanos(24);

    /** No segment is in the network for longer than this, which is the maximum segment lifetime of RFC 9293. */
    private static final int MAX_ECHO_MILLIS = 120_000;

    private final int timestampOffset;

    /** Whether the peer's SYN has been received. */
    private boolean isKnown;

    private boolean hasTimestamps;
    private boolean isSackEnabled;
    private boolean isScaled;
    private int recentTimestamp;
    private long recentTimestampAt;

    NegotiatedOptions(int timestampOffset) {
        this.timestampOffset = timestampOffset;
    }

    /** Records the options of the peer's SYN. */
    void onSyn(SegmentOptions offered, long nowNanos) {
        isKnown = true;
        hasTimestamps = offered.hasTimestamps;
        recentTimestamp = offered.timestamp;
        recentTimestampAt = nowNanos;
        isSackEnabled = offered.isSackPermitted;
        isScaled = offered.windowShift >= 0;
    }

    boolean isKnown() {
        return isKnown;
    }

    boolean hasTimestamps() {
        return hasTimestamps;
    }

    /** Returns whether selective acknowledgments (SACK) were negotiated. */
    boolean isSackEnabled() {
        return isSackEnabled;
    }

    /** Returns the window scale shift count for the receive windows that this side advertises. */
    int windowShift() {
        return isScaled ? WINDOW_SHIFT : 0;
    }

    /** Returns the length of the options present in every segment, in bytes. */
    int bytes() {
        return hasTimestamps ? TIMESTAMP_BYTES : 0;
    }

    /**
     * Returns whether a segment fails the PAWS test (protection against wrapped sequences, RFC 7323 section 5). A
     * segment with an outdated timestamp fails, because it may have been sent before the sequence numbers wrapped
     * around.
     */
    boolean isOutdated(Segment segment, long nowNanos) {
        return hasTimestamps
                && segment.options.hasTimestamps
                && !segment.has(TcpHeader.FLAG_RST)
                && Sequence.isBefore(segment.options.timestamp, recentTimestamp)
                && nowNanos - recentTimestampAt <= TIMESTAMP_LIFETIME;
    }

    /** Returns whether a segment has a later timestamp than all before it. */
    boolean isNewer(Segment segment) {
        return hasTimestamps
                && segment.options.hasTimestamps
                && Sequence.isAfter(segment.options.timestamp, recentTimestamp);
    }

    /** Returns this side's timestamp clock, which counts milliseconds. */
    int timestamp(long nowNanos) {
        return (int) TimeUnit.NANOSECONDS.toMillis(nowNanos) + timestampOffset;
    }

    /** Returns the RTT sample that a segment's echoed timestamp gives, or 0 if it has no plausible one. */
    long ageOfEcho(Segment segment, long nowNanos) {
        int millis = hasTimestamps && segment.options.hasEcho() ? timestamp(nowNanos) - segment.options.echo : -1;
        return millis < 0 || millis > MAX_ECHO_MILLIS ? 0 : TimeUnit.MILLISECONDS.toNanos(Math.max(1, millis));
    }

    /**
     * Updates TS.Recent from a segment that passed the PAWS test. A delayed ACK thus echoes the first segment that it
     * covers, so that the peer's timeout allows for the delay (RFC 7323 section 4.3).
     *
     * @param lastAcknowledged the acknowledgment number that was sent last (Last.ACK.sent)
     */
    void updateTimestamp(Segment segment, int lastAcknowledged, long nowNanos) {
        if (segment.options.hasTimestamps && !Sequence.isAfter(segment.sequence, lastAcknowledged)) {
            recentTimestamp = segment.options.timestamp;
            recentTimestampAt = nowNanos;
        }
    }

    /** Writes the options that are present in every segment. */
    void write(SegmentWriter writer, long nowNanos) {
        if (hasTimestamps) {
            writer.u8(TcpHeader.OPTION_NOP).u8(TcpHeader.OPTION_NOP);
            writeTimestamps(writer, nowNanos);
        }
    }

    /**
     * Writes the options of a SYN. An initial SYN offers all supported options, and a SYN-ACK only those that the peer
     * offered.
     */
    void writeSyn(SegmentWriter writer, int segment, long nowNanos) {
        writer.u8(TcpHeader.OPTION_MSS).u8(4).u16(segment);
        if (!isKnown || isSackEnabled) {
            writer.u8(SegmentOptions.SACK_PERMITTED).u8(2);
        } else {
            writer.u8(TcpHeader.OPTION_NOP).u8(TcpHeader.OPTION_NOP);
        }
        if (!isKnown || hasTimestamps) {
            writeTimestamps(writer, nowNanos);
        } else {
            writer.u8(TcpHeader.OPTION_NOP).u8(TcpHeader.OPTION_NOP);
        }
        if (!isKnown || isScaled) {
            writer.u8(TcpHeader.OPTION_NOP)
                    .u8(SegmentOptions.WINDOW_SCALE)
                    .u8(3)
                    .u8(WINDOW_SHIFT);
        }
    }

    private void writeTimestamps(SegmentWriter writer, long nowNanos) {
        writer.u8(SegmentOptions.TIMESTAMPS).u8(10).i32(timestamp(nowNanos)).i32(recentTimestamp);
    }
}
