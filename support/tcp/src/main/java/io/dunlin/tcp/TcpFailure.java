package io.dunlin.tcp;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;

/** The reason why a connection failed instead of closing normally. */
public enum TcpFailure {
    /** The connection was refused, because nothing listens on the port. */
    REFUSED,

    /** The connection was reset. */
    RESET,

    /** The peer did not respond in time. */
    TIMED_OUT,

    /** The destination is unreachable. */
    UNREACHABLE;

    /** Returns the exception that the JDK's sockets throw for this failure. */
    public IOException toException() {
        return switch (this) {
            case REFUSED -> new ConnectException("Connection refused");
            case RESET -> new SocketException("Connection reset");
            case TIMED_OUT -> new ConnectException("Connection timed out");
            case UNREACHABLE -> new NoRouteToHostException("No route to host");
        };
    }
}
