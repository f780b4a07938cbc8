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
 * Calls managers, over connections that are kept: a handshake takes ten times as long as a call. One that was idle is asked first whether it still leads to a manager: where a
 * host was cut off, TCP finds that out after a quarter of an hour. Any thread.
 */
public final class RpcClient implements Closeable {
    private static final Duration FRESH = Duration.ofSeconds(1);

    /** The time in which a host accepts a connection, or answers a ping. */
    private static final Duration MOMENT = Duration.ofSeconds(2);

    private static final byte[] PING = new ByteWriter().constant(RpcMethod.PING).toBytes();

    private final Supplier<SSLContext> tls;
    private final LongSupplier nanoClock;
    private final Map<InetSocketAddress, Queue<Idle>> idle = new ConcurrentHashMap<>();
    private final Set<Link> open = ConcurrentHashMap.newKeySet();

    /** @param since when the connection was used last */
    private record Idle(Link link, long since) {}

    /**
     * Prepares to call; the first call connects.
     *
     * @param tls asked for each connection, as certificates are renewed
     * @param nanoClock monotonic
     */
    public RpcClient(Supplier<SSLContext> tls, LongSupplier nanoClock) {
        this.tls = tls;
        this.nanoClock = nanoClock;
    }

    /**
     * Asks, and waits for the answer.
     *
     * @throws Refused if the other side does not do it
     * @throws IOException if it does not answer: whether it did it is open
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

    /** Ends all connections: calls that are under way fail, and the next ones connect anew. */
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
