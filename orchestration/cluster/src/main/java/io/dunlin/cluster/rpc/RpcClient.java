package io.dunlin.cluster.rpc;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Sends RPCs to managers over pooled connections, because a TLS handshake takes ten times as long as an RPC. An idle
 * connection is pinged before it is reused, because TCP alone takes about 15 minutes to detect an unreachable host.
 * The most recently used connection is reused first, so that regular calls such as heartbeats need no ping. Thread-safe.
 */
public final class RpcClient implements Closeable {
    private static final Duration MAX_IDLE_WITHOUT_PING = Duration.ofSeconds(1);

    /** The time after which the server has closed its end of an unused connection. */
    private static final Duration MAX_IDLE = RpcServer.IDLE_TIMEOUT;

    /** The timeout for connecting and for a ping. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private static final byte[] PING = new ByteWriter().constant(RpcMethod.PING).toBytes();

    private final Supplier<SSLContext> tls;
    private final LongSupplier nanoClock;
    private final Connector connector;
    private final Map<InetSocketAddress, Deque<Idle>> idle = new ConcurrentHashMap<>();
    private final Set<Link> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /**
     * A pooled connection.
     *
     * @param context the context that the connection was opened with, and thus the certificate that it presented
     * @param since when the connection was last used, in nanoseconds on the monotonic clock
     */
    private record Idle(Link link, SSLContext context, long since) {}

    /**
     * Creates the client, which connects on its first call.
     *
     * @param tls supplies the context for each new connection, because certificates are renewed. It must return the
     *     same object until the credentials change.
     * @param nanoClock a monotonic clock, in nanoseconds
     */
    public RpcClient(Supplier<SSLContext> tls, LongSupplier nanoClock) {
        this(tls, nanoClock, new Connector(Tunnels.NONE));
    }

    /** Creates a client whose calls may be served by a manager other than the one at the given address. */
    public RpcClient(Supplier<SSLContext> tls, LongSupplier nanoClock, Connector connector) {
        this.connector = connector;
        this.tls = tls;
        this.nanoClock = nanoClock;
    }

    /**
     * Sends a request and waits for the response.
     *
     * @throws RejectedException if the peer rejects the request
     * @throws IOException if there is no response; the request may or may not have taken effect
     */
    public ByteReader call(InetSocketAddress to, byte[] request, Duration timeout) throws IOException {
        closeExpired();
        Deque<Idle> pool = idle.computeIfAbsent(to, _ -> new ConcurrentLinkedDeque<>());
        Idle taken = take(to, pool);
        try {
            ByteReader response = taken.link.call(request, timeout);
            release(taken, pool);
            return response;
        } catch (RejectedException e) {
            if (taken.context.equals(tls.get())) {
                release(taken, pool);
                throw e;
            }
            // The certificate has been replaced since the connection was opened. After a root CA rotation, the peer
            // would reject every call on this connection. A rejected request has no effect, so it can be repeated.
            closeAll(taken, pool);
            return call(to, request, timeout);
        } catch (IOException e) {
            closeAll(taken, pool);
            throw e;
        }
    }

    /**
     * Closes the pooled connections that the server has given up. Nothing else would close those to a former manager, or
     * those that were opened for a burst of calls. Every call does this, so only a client that falls silent needs it.
     */
    public void closeExpired() {
        long now = nanoClock.getAsLong();
        for (Deque<Idle> pool : idle.values()) {
            for (Idle each : List.copyOf(pool)) {
                if (now - each.since >= MAX_IDLE.toNanos() && pool.remove(each)) {
                    try {
                        close(each.link);
                    } catch (IOException e) {
                        throw new UncheckedIOException("cannot close the idle connection to " + each.link, e);
                    }
                }
            }
        }
    }

    private void release(Idle taken, Deque<Idle> pool) {
        pool.addFirst(new Idle(taken.link, taken.context, nanoClock.getAsLong()));
    }

    /**
     * Closes a connection and the pooled connections to the same manager. Whatever broke the one, such as the
     * completion of a root CA rotation, has most likely broken the others as well.
     */
    private void closeAll(Idle taken, Deque<Idle> pool) throws IOException {
        for (Idle each = taken; each != null; each = pool.poll()) {
            close(each.link);
        }
    }

    /** Checks that a manager responds at an address, and keeps the connection for the next call. */
    public ByteReader ping(InetSocketAddress to) throws IOException {
        return call(to, PING, CONNECT_TIMEOUT);
    }

    private Idle take(InetSocketAddress to, Deque<Idle> pool) throws IOException {
        for (Idle each = pool.poll(); each != null; each = pool.poll()) {
            if (nanoClock.getAsLong() - each.since < MAX_IDLE_WITHOUT_PING.toNanos() || isAlive(each.link)) {
                return each;
            }
        }
        SSLContext context = tls.get();
        Link link = connector.connect(to, context, CONNECT_TIMEOUT);
        open.add(link);
        if (isClosed) {
            close(link);
        }
        return new Idle(link, context, nanoClock.getAsLong());
    }

    private boolean isAlive(Link link) throws IOException {
        try {
            link.call(PING, CONNECT_TIMEOUT).requireEnd();
            return true;
        } catch (IOException e) {
            close(link);
            return false;
        }
    }

    private void close(Link link) throws IOException {
        open.remove(link);
        link.close();
    }

    /** Closes all connections. Calls in progress fail, and later calls reconnect. */
    public void reset() throws IOException {
        idle.clear();
        for (Link each : open) {
            close(each);
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        reset();
    }
}
