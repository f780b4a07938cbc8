package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The state of a connection, and the transitions of the diagram in RFC 9293 section 3.3.2. It sends nothing. */
final class Lifecycle {
    /**
     * The TIME-WAIT duration (RFC 9293 section 3.6.1). As on Linux, it is also the FIN-WAIT-2 timeout once the
     * application has closed the connection.
     */
    private static final long TIME_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The time in TIME-WAIT after which a new connection may take its place, as with Linux's tcp_tw_reuse. */
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long NEVER = Long.MAX_VALUE;

    private TcpState state;
    private @Nullable TcpFailure failure;
    private long closeDeadline = NEVER;
    private boolean isInputClosed;
    private boolean isAbandoned;

    /** Whether the peer's FIN has arrived, possibly ahead of some data. Its number is {@link #finSequence}. */
    private boolean hasFin;

    private int finSequence;
    private boolean isFinReceived;

    Lifecycle(TcpState initial) {
        state = initial;
    }

    TcpState state() {
        return state;
    }

    boolean is(TcpState expected) {
        return state == expected;
    }

    @Nullable
    TcpFailure failure() {
        return failure;
    }

    /** Returns when the connection closes by itself, in TIME-WAIT or FIN-WAIT-2. */
    long closeDeadline() {
        return closeDeadline;
    }

    boolean hasWaitedForReuse(long nowNanos) {
        return state == TcpState.TIME_WAIT && closeDeadline - nowNanos <= TIME_WAIT_NANOS - REUSE_NANOS;
    }

    boolean isConnected() {
        return state != TcpState.SYN_SENT && state != TcpState.SYN_RECEIVED && state != TcpState.CLOSED;
    }

    boolean acceptsData() {
        return state == TcpState.ESTABLISHED || state == TcpState.FIN_WAIT_1 || state == TcpState.FIN_WAIT_2;
    }

    /** Returns whether the application has closed the connection, and will not read any more data. */
    boolean isInputClosed() {
        return isInputClosed;
    }

    /** Returns whether input is acknowledged and discarded, because the application has exited. */
    boolean isAbandoned() {
        return isAbandoned;
    }

    // ------------------------------------------------------------------ caused by the application

    void onOutputShutdown() {
        switch (state) {
            case ESTABLISHED -> state = TcpState.FIN_WAIT_1;
            case CLOSE_WAIT -> state = TcpState.LAST_ACK;
            default -> {}
        }
    }

    void onInputClosed(long nowNanos) {
        isInputClosed = true;
        if (state == TcpState.FIN_WAIT_2) {
            closeDeadline = nowNanos + TIME_WAIT_NANOS; // The peer may never send its FIN.
        }
    }

    void onAbandoned() {
        isAbandoned = true;
        failure = TcpFailure.RESET;
    }

    // ------------------------------------------------------------------ caused by the peer

    void onSimultaneousOpen() {
        state = TcpState.SYN_RECEIVED;
    }

    void onEstablished(boolean isOutputShutdown) {
        state = isOutputShutdown ? TcpState.FIN_WAIT_1 : TcpState.ESTABLISHED;
    }

    /** Processes the ACK of this side's FIN. Returns whether that completes a passive close. */
    boolean onFinAcknowledged(long nowNanos) {
        if (state == TcpState.FIN_WAIT_1) {
            state = TcpState.FIN_WAIT_2;
            closeDeadline = isInputClosed ? nowNanos + TIME_WAIT_NANOS : NEVER;
        } else if (state == TcpState.CLOSING) {
            enterTimeWait(nowNanos);
        }
        return state == TcpState.LAST_ACK;
    }

    /** Records the peer's FIN, which takes effect when all data before it has arrived. */
    void expectFin(int sequence) {
        hasFin = true;
        finSequence = sequence;
    }

    /** Returns whether the peer's FIN has this sequence number, and has not taken effect yet. */
    boolean isFinAt(int sequence) {
        return hasFin && !isFinReceived && finSequence == sequence;
    }

    void onFin(long nowNanos) {
        isFinReceived = true;
        switch (state) {
            case SYN_RECEIVED, ESTABLISHED -> state = TcpState.CLOSE_WAIT;
            case FIN_WAIT_1 -> state = TcpState.CLOSING;
            case FIN_WAIT_2 -> enterTimeWait(nowNanos);
            default -> {}
        }
    }

    boolean isFinReceived() {
        return isFinReceived;
    }

    /** Forgets the peer's FIN, so that the application does not mistake a truncated stream for a complete one. */
    void discardFin() {
        hasFin = false;
        isFinReceived = false;
    }

    /** Enters TIME-WAIT, or restarts its timer. */
    void enterTimeWait(long nowNanos) {
        state = TcpState.TIME_WAIT;
        closeDeadline = nowNanos + TIME_WAIT_NANOS;
    }

    // ------------------------------------------------------------------ the end

    void setFailure(TcpFailure reason) {
        failure = reason;
    }

    void onClosed() {
        state = TcpState.CLOSED;
        closeDeadline = NEVER;
    }
}
