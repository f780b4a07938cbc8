package io.dunlin.tcp;

/** The states of a connection (RFC 9293 section 3.3.2). The LISTEN state is represented by {@link TcpListener}. */
public enum TcpState {
    SYN_SENT,
    SYN_RECEIVED,
    ESTABLISHED,
    FIN_WAIT_1,
    FIN_WAIT_2,
    CLOSE_WAIT,
    CLOSING,
    LAST_ACK,
    TIME_WAIT,
    CLOSED
}
