package io.dunlin.cluster.rpc;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Calls managers over pooled connections, because a handshake takes ten times as long as a call. An idle connection is
 * pinged before it is reused: TCP itself needs a quarter of an hour to detect a host that has been cut off.
 * Thread-safe.
 */
public final class RpcClient implements Closeable {
    private static final Duration FRESH = Duration.ofSeconds(1);

    /** The timeout for connecting and for a ping. */
    private static final Duration MOMENT = Duration.ofSeconds(2);

    private static final byte[] PING = new ByteWriter().constant(RpcMethod.PING).toBytes();

    private final Supplier<SSLContext> tls;
    private final LongSupplier nanoClock;
    private final Map<InetSocketAddress, Queue<Idle>> idle = new ConcurrentHashMap<>();
    private final Set<Link> open = ConcurrentHashMap.newKeySet();

    /**
     * A pooled connection.
     *
     * @param since when the connection was last used, in nanoseconds on the monotonic clock
     */
    private record Idle(Link link, long since) {}

    /**
     * Creates the client, which connects on its first call.
     *
     * @param tls supplies the context for each new connection, because certificates are renewed
     * @param nanoClock a monotonic clock, in nanoseconds
     */
    public RpcClient(Supplier<SSLContext> tls, LongSupplier nanoClock) {
        this.tls = tls;
        this.nanoClock = nanoClock;
    }

    /**
     * Sends a request and waits for the response.
     *
     * @throws Refused if the peer refuses the request
     * @throws IOException if there is no response; the request may or may not have taken effect
     */
    public ByteReader call(InetSocketAddress to, byte[] question, Duration patience) throws IOException {
        Queue<Idle> kept = idle.computeIfAbsent(to, _ -> new ConcurrentLinkedQueue<>());
        Link link = link(to, kept);
        try {
            ByteReader answer = link.call(question, patience);
            kept.add(new Idle(link, nanoClock.getAsLong()));
            return answer;
        } catch (Refused e) {
            kept.add(new Idle(link, nanoClock.getAsLong()));
            throw e;
        } catch (IOException e) {
            close(link);
            // Whatever broke this connection, such as the end of a root CA rotation, has most likely broken the others.
            for (Idle other = kept.poll(); other != null; other = kept.poll()) {
                close(other.link);
            }
            throw e;
        }
    }

    private Link link(InetSocketAddress to, Queue<Idle> kept) throws IOException {
        for (Idle each = kept.poll(); each != null; each = kept.poll()) {
            if (nanoClock.getAsLong() - each.since < FRESH.toNanos() || isThere(each.link)) {
                return each.link;
            }
        }
        Link link = Link.connect(to, tls.get(), MOMENT);
        open.add(link);
        return link;
    }

    private boolean isThere(Link link) throws IOException {
        try {
            link.call(PING, MOMENT).end();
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
        reset();
    }
}
