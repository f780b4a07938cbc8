package io.dunlin.cluster.rpc;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the number of connections whose peers have not authenticated yet. Beyond the limit, the source with the most
 * connections loses its oldest, so a stream of connections from one source interrupts only that source's handshakes.
 * Thread-safe.
 *
 * @param <C> the type of a connection
 */
final class UnauthenticatedConnections<C> {
    private final int limit;
    private final Map<C, Source> sources = new LinkedHashMap<>(); // oldest first

    /** An IPv4 address, or an IPv6 /64 prefix, within which a host chooses its addresses freely. */
    private record Source(boolean isIpv6, long prefix) {
        static Source of(InetAddress address) {
            var bytes = ByteBuffer.wrap(address.getAddress());
            return address instanceof Inet6Address
                    ? new Source(true, bytes.getLong())
                    : new Source(false, bytes.getInt());
        }
    }

    UnauthenticatedConnections(int limit) {
        this.limit = limit;
    }

    /** Adds a connection, and returns the one that the caller must close to make room for it, if any. */
    synchronized Optional<C> add(C connection, InetAddress address) {
        sources.put(connection, Source.of(address));
        if (sources.size() <= limit) {
            return Optional.empty();
        }
        var totals = new HashMap<Source, Integer>();
        sources.values().forEach(source -> totals.merge(source, 1, Integer::sum));
        Integer highest = Collections.max(totals.values());
        Optional<C> victim = sources.entrySet().stream()
                .filter(entry -> highest.equals(totals.get(entry.getValue())))
                .map(Map.Entry::getKey)
                .findFirst();
        victim.ifPresent(sources::remove);
        return victim;
    }

    synchronized void remove(C connection) {
        sources.remove(connection);
    }
}
