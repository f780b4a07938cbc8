package io.dunlin.tcp;

import io.dunlin.vxlan.wire.internal.Ecn;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import org.jspecify.annotations.Nullable;

/**
 * Sends a connection's outgoing segments, filling in the current acknowledgment number, receive window and TCP options.
 */
final class SegmentOutput {
    private static final int MAX_SACK_BLOCKS = 3;
    private static final int BLOCK_BYTES = 8;

    private final TcpStack stack;
    private final FourTuple tuple;
    private final NegotiatedOptions options;
    private final Receiver receiver;
    private final EcnState ecnState;

    SegmentOutput(TcpStack stack, FourTuple tuple, NegotiatedOptions options, Receiver receiver, EcnState ecnState) {
        this.stack = stack;
        this.tuple = tuple;
        this.options = options;
        this.receiver = receiver;
        this.ecnState = ecnState;
    }

    /** Sends a SYN, or a SYN-ACK if the peer's SYN has been received. */
    void sendSyn(int sequence) {
        boolean isSynAck = options.isKnown();
        SegmentWriter writer = stack.writer().begin(tuple);
        options.writeSyn(writer, maxSegment(), stack.now());
        int flags = TcpHeader.FLAG_SYN | (isSynAck ? TcpHeader.FLAG_ACK : 0) | ecnState.offer(isSynAck);
        int window = isSynAck ? receiver.advertiseWindow(true) : receiver.initialWindow();
        writer.send(tuple, flags, sequence, isSynAck ? receiver.committed() : 0, window, TcpStack.NO_DATA, 0, 0);
    }

    /** Sends a RST that aborts the connection. */
    void sendReset(int sequence) {
        stack.reset(tuple, sequence, receiver.committed());
    }

    /** Sends a RST in response to a segment that belongs to an earlier connection. */
    void refuse(Segment segment) {
        stack.refuse(tuple, segment);
    }

    /** Returns the largest payload of a segment without options that fits the device. */
    int maxSegment() {
        return stack.segment(tuple);
    }

    /** Returns the length of the headers of a segment with data. */
    int headers() {
        return stack.headers(tuple) + options.bytes();
    }

    /** Sends a segment without data. */
    void send(int flags, int sequence) {
        send(flags, sequence, TcpStack.NO_DATA, 0, 0);
    }

    /**
     * Returns the maximum number of segments that can currently be sent in one GSO packet, or 0 if the output device is
     * full.
     */
    int segments() {
        return stack.outlet().segments();
    }

    /**
     * Sends new data as one or more segments.
     *
     * @param offset the offset of the data in the buffer
     * @param segment the maximum segment size, in bytes
     */
    void sendNew(int flags, int sequence, SendBuffer buffer, int offset, int bytes, int segment) {
        receiver.acks().onReply(stack.now());
        int ecn = ecnState.isEnabled() ? Ecn.ECT_0 : Ecn.NOT_ECT;
        send(flags | ecnState.flags(true), ecn, sequence, buffer, offset, bytes, segment);
    }

    /** Sends a retransmission or a segment without data. */
    void send(int flags, int sequence, SendBuffer buffer, int offset, int bytes) {
        send(flags | ecnState.flags(false), Ecn.NOT_ECT, sequence, buffer, offset, bytes, bytes);
    }

    private void send(int flags, int ecn, int sequence, SendBuffer buffer, int offset, int bytes, int segment) {
        SegmentWriter writer = stack.writer().begin(tuple).ecn(ecn);
        options.write(writer, stack.now());
        // Omit SACK blocks while the ACK for in-order data is deferred, because the peer would conclude that the
        // unacknowledged data was lost.
        if (options.isSackEnabled() && bytes == 0 && !receiver.isDeferringAck()) {
            addSackBlocks(writer);
        }
        writer.send(
                tuple,
                flags,
                sequence,
                receiver.committed(),
                receiver.advertiseWindow(false),
                buffer,
                offset,
                bytes,
                segment);
    }

    /** Adds SACK blocks for duplicate data (D-SACK, RFC 2883) and for out-of-order data. */
    private void addSackBlocks(SegmentWriter writer) {
        @Nullable OutOfOrderRanges outOfOrder = receiver.outOfOrder();
        int duplicates = receiver.duplicateLeft() == receiver.duplicateRight() ? 0 : 1;
        int blocks = Math.min(MAX_SACK_BLOCKS, duplicates + (outOfOrder == null ? 0 : outOfOrder.count()));
        if (blocks == 0) {
            return;
        }
        writer.u8(TcpHeader.OPTION_NOP)
                .u8(TcpHeader.OPTION_NOP)
                .u8(SegmentOptions.SACK)
                .u8(2 + BLOCK_BYTES * blocks);
        if (duplicates > 0) {
            writer.i32(receiver.duplicateLeft()).i32(receiver.duplicateRight());
            receiver.clearDuplicate();
        }
        for (int i = 0; outOfOrder != null && i < blocks - duplicates; i++) {
            int at = outOfOrder.sackOrder(i);
            writer.i32(outOfOrder.left(at)).i32(outOfOrder.right(at));
        }
    }
}
