package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;

/**
 * Words the failure of a socket's connection as the JDK does on Linux, which reports the cause to one call and EPIPE to
 * later writes. Servers match these messages to recognize a client that has gone. Guarded by the socket stack's lock.
 */
final class PendingError {
    private static final String TIMED_OUT = "Connection timed out";

    private boolean isReported;

    String forRead(TcpConnection connection) {
        isReported = true;
        return connection.failure() == TcpFailure.TIMED_OUT ? TIMED_OUT : "Connection reset";
    }

    String forWrite(TcpConnection connection) {
        TcpFailure failure = isReported ? null : connection.failure();
        isReported |= failure != null;
        if (failure == TcpFailure.TIMED_OUT) {
            return TIMED_OUT;
        }
        return failure == null || connection.isEnded() ? "Broken pipe" : "Connection reset by peer";
    }
}
