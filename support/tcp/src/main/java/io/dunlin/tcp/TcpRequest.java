package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * A pending connection attempt that was {@linkplain TcpStack#standIn(Consumer) intercepted}. The client gets no response until
 * {@link #accept}, {@link #refuse} or {@link #ignore} is called, and only the first such call has an effect. Not
 * thread-safe: confined to the thread that uses its {@link TcpStack}.
 */
public final class TcpRequest {
    private final ConnectionInterceptor interceptor;
    private final FourTuple tuple;

    /**
     * A copy of the most recent SYN, without its payload. A later SYN replaces the earlier one, because it may have a
     * different sequence number.
     */
    private Segment syn;

    TcpRequest(ConnectionInterceptor interceptor, FourTuple tuple, Segment syn) {
        this.interceptor = interceptor;
        this.tuple = tuple;
        this.syn = copy(syn);
    }

    void updateSyn(Segment later) {
        syn = copy(later);
    }

    private static Segment copy(Segment arrived) {
        var copy = new Segment();
        copy.sequence = arrived.sequence;
        copy.headerLength = arrived.headerLength;
        copy.flags = arrived.flags;
        copy.window = arrived.window;
        copy.options.maximumSegment = arrived.options.maximumSegment;
        copy.options.windowShift = arrived.options.windowShift;
        copy.options.isSackPermitted = arrived.options.isSackPermitted;
        copy.options.hasTimestamps = arrived.options.hasTimestamps;
        copy.options.timestamp = arrived.options.timestamp;
        return copy;
    }

    FourTuple tuple() {
        return tuple;
    }

    Segment syn() {
        return syn;
    }

    /**
     * Returns the length of the SYN's TCP header, in bytes.
     *
     * @since 0.9.0
     */
    public int headerLength() {
        return syn.headerLength;
    }

    /** Returns the client's address. */
    public IpAddress client() {
        return tuple.remote();
    }

    public int clientPort() {
        return tuple.remotePort();
    }

    /** Returns the address that the client is connecting to. */
    public IpAddress target() {
        return tuple.local();
    }

    public int targetPort() {
        return tuple.localPort();
    }

    /**
     * Returns the client's initial sequence number. The client accepts an ICMP error for this connection only if the
     * error quotes this number.
     */
    public int sequence() {
        return syn.sequence;
    }

    /**
     * Accepts the connection on behalf of the destination that the client is connecting to.
     *
     * @param changed called whenever the connection's state changes or it may have become readable or writable
     * @return the connection, or null if the request has already been handled
     */
    public @Nullable TcpConnection accept(Runnable changed) {
        return interceptor.accept(this, changed);
    }

    /** Refuses the connection with a RST. */
    public void refuse() {
        interceptor.refuse(this);
    }

    /**
     * Drops the request without a response, as if the target did not exist. A retransmitted SYN creates a new request.
     */
    public void ignore() {
        interceptor.remove(this);
    }
}
