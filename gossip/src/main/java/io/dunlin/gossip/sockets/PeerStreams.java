package io.dunlin.gossip.sockets;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks inbound TCP streams, and decides which one to evict when the connection limit or the memory limit is reached.
 * An attacker could open many streams and never complete them, so a new stream is not rejected merely because a limit
 * has been reached.
 *
 * <p>Usage is totaled per source IP address. A stream may be evicted if its source address uses more than twice as much
 * as the address that needs the resource. Once a stream has been incomplete for {@value #GRACE_SECONDS} s, equal usage
 * is enough to evict it. Legitimate members send their messages promptly. When many connect at once, each uses about
 * the same amount, so they are handled in arrival order.
 *
 * <p>Confined to the event loop.
 */
final class PeerStreams {
    /**
     * The grace period for receiving a complete message, in seconds. After that, the stream is overdue and can be
     * evicted more easily. A legitimate member needs less time, even over a slow link.
     */
    static final int GRACE_SECONDS = 2;

    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(GRACE_SECONDS);

    private final int maxStreams;
    private final int maxPerAddress;
    private final long maxBytes;
    private final List<Stream> streams = new ArrayList<>(); // oldest first
    private long bytes;

    /** An inbound stream, as seen by the eviction policy. */
    interface Stream {
        InetAddress peer();

        long openedNanos();

        /** Returns the memory {@linkplain #reserve reserved} for the stream's message, in bytes. */
        long reservedBytes();

        /** Returns a lower bound on the memory needed for the complete message, in bytes. */
        long requiredBytes();

        /**
         * Closes the stream to free a connection slot or memory for another stream. The stream must release its memory
         * immediately.
         */
        void evict(boolean forMemory);

        /** Closes the stream, releases its memory and removes it from the registry. Idempotent. */
        void close();
    }

    /**
     * Creates a registry with the given limits.
     *
     * @param maxStreams the maximum number of concurrent streams
     * @param maxPerAddress the maximum number of concurrent streams per IP address
     * @param maxBytes the maximum total size of incomplete messages, in bytes
     */
    PeerStreams(int maxStreams, int maxPerAddress, long maxBytes) {
        this.maxStreams = maxStreams;
        this.maxPerAddress = maxPerAddress;
        this.maxBytes = maxBytes;
    }

    /** Admits a new stream, evicting another if necessary. Returns false if the stream must be rejected. */
    boolean add(Stream stream, long now) {
        long fromSameAddress = streams.stream()
                .filter(other -> other.peer().equals(stream.peer()))
                .count();
        if (fromSameAddress >= maxPerAddress && !displace(oldest(stream.peer(), now), false)) {
            return false;
        }
        if (streams.size() >= maxStreams && !displace(findVictim(stream, 1, false, now), false)) {
            return false;
        }
        streams.add(stream);
        return true;
    }

    /** Removes a stream, so that it does not count toward the connection limits. Idempotent. */
    void remove(Stream stream) {
        streams.remove(stream);
    }

    void closeAll() {
        List.copyOf(streams).forEach(Stream::close);
    }

    boolean canEverHold(long bytes) {
        return bytes <= maxBytes;
    }

    /**
     * Reserves more memory for a stream's message, evicting other streams if necessary. Returns false, and reserves
     * nothing, if that is not possible.
     */
    boolean reserve(Stream stream, long more, long now) {
        while (more > maxBytes - bytes) {
            long requiredBytes = Math.max(stream.reservedBytes() + more, stream.requiredBytes());
            if (!canEverHold(requiredBytes) || !displace(findVictim(stream, requiredBytes, true, now), true)) {
                return false;
            }
        }
        bytes += more;
        return true;
    }

    void release(long bytes) {
        this.bytes -= bytes;
    }

    long bytes() {
        return bytes;
    }

    int size() {
        return streams.size();
    }

    private boolean displace(@Nullable Stream stream, boolean forMemory) {
        if (stream == null) {
            return false;
        }
        streams.remove(stream);
        stream.evict(forMemory);
        return true;
    }

    /** Returns the peer's oldest inbound stream if that stream has exceeded the grace period, or null otherwise. */
    private @Nullable Stream oldest(InetAddress peer, long now) {
        for (Stream stream : streams) {
            if (stream.peer().equals(peer)) {
                return isOverdue(stream, now) ? stream : null;
            }
        }
        return null;
    }

    /**
     * Selects a stream to evict in favor of {@code requester}: the oldest evictable stream from the IP address with the
     * highest usage. Returns null if no stream may be evicted.
     *
     * @param own the number of bytes or connections that {@code requester} would use
     * @param forMemory true if usage is measured in bytes, false if in connections
     */
    @SuppressWarnings("ReferenceEquality") // streams are compared by identity
    private @Nullable Stream findVictim(Stream requester, long own, boolean forMemory, long now) {
        Map<InetAddress, Long> totals = new HashMap<>();
        for (Stream stream : streams) {
            if (stream != requester) {
                totals.merge(stream.peer(), forMemory ? stream.requiredBytes() : 1, Long::sum);
            }
        }
        long requesterTotal = totals.merge(requester.peer(), own, Long::sum);
        Stream chosen = null;
        long highest = 0;
        for (Stream stream : streams) {
            long total = totals.getOrDefault(stream.peer(), 0L);
            boolean isEvictable = total > 2 * requesterTotal || (total >= requesterTotal && isOverdue(stream, now));
            boolean helps = stream != requester && (!forMemory || stream.reservedBytes() > 0);
            if (isEvictable && helps && total > highest) {
                chosen = stream;
                highest = total;
            }
        }
        return chosen;
    }

    private static boolean isOverdue(Stream stream, long now) {
        return now - stream.openedNanos() >= GRACE_NANOS;
    }
}
