package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.Question;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.lb.dns.internal.Records;
import io.dunlin.vxlan.wire.Memory;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A cached upstream DNS response. It expires after the lowest TTL among its records. A negative response takes its TTL
 * from the SOA record (RFC 2308 section 5). Thread-safe.
 */
final class CachedAnswer {
    private static final int CNAME = 5;
    private static final int AUTHORITATIVE = DnsHeader.AUTHORITATIVE;
    private static final int DNSSEC_OK = 0x8000;
    private static final int OPT_LENGTH = 11;
    /** The UDP payload size advertised through EDNS, in bytes (DNS Flag Day 2020). */
    private static final int UDP_SIZE = 1232;

    /**
     * The maximum TTL in seconds, which limits how long an incorrect upstream record stays cached (RFC 8767 section 4).
     */
    private static final int MAX_SECONDS = 86_400;
    /** The TTL cap for negative responses. RFC 2308 section 5 reports that one to three hours work well. */
    private static final int MAX_NEGATIVE_SECONDS = 10_800;
    /** The TTL, in seconds, that is set on the records of a stale response (RFC 8767 section 4). */
    private static final int STALE_SECONDS = 30;

    private static final long NANOS = 1_000_000_000L;

    private final byte[] message;
    private final int[] ttls;
    private final int seconds;
    private final long sinceNanos;
    private final AtomicInteger hits = new AtomicInteger();
    private final AtomicLong refreshDueNanos;

    private CachedAnswer(byte[] message, int[] ttls, int seconds, long sinceNanos) {
        this.message = message;
        this.ttls = ttls;
        this.seconds = seconds;
        this.sinceNanos = sinceNanos;
        this.refreshDueNanos = new AtomicLong(sinceNanos);
    }

    /** Returns the cache entry for a response, or null if the response is malformed or not cacheable. */
    static @Nullable CachedAnswer of(byte[] answer, long nowNanos) {
        Memory header = Memory.of(answer);
        int rcode = DnsHeader.rcode(header, 0);
        if ((DnsHeader.flags(header, 0) & DnsHeader.TRUNCATED) != 0
                || rcode != Rcode.NOERROR && rcode != Rcode.NXDOMAIN) {
            return null;
        }
        byte[] message = Edns.without(answer).clone();
        Memory memory = Memory.of(message);
        var records = new Records(message);
        int queryType = memory.u16(records.end() - 4);
        int[] ttls = new int[Math.min(message.length / OPT_LENGTH, 3 * 0xffff)];
        int count = 0;
        long shortest = MAX_SECONDS;
        boolean isPositive = false;
        boolean hasSoa = false;
        while (records.next()) {
            if (records.type() == RecordType.OPT) {
                return null; // The OPT record could not be stripped, because other records follow it.
            }
            long ttl = memory.i32(records.ttlAt()) & 0xffff_ffffL;
            if (records.section() == Records.ANSWER) {
                isPositive |= rcode == Rcode.NOERROR && (records.type() == queryType || queryType == CNAME);
            } else if (records.section() == Records.AUTHORITY && records.type() == RecordType.SOA) {
                hasSoa = true;
                ttl = Math.min(ttl, memory.i32(records.end() - 4) & 0xffff_ffffL);
                memory.i32(records.ttlAt(), (int) ttl);
            }
            shortest = Math.min(shortest, ttl);
            ttls[count++] = records.ttlAt();
        }
        if (!isPositive) {
            shortest = hasSoa ? Math.min(shortest, MAX_NEGATIVE_SECONDS) : 0;
        }
        if (!records.isComplete() || shortest == 0) {
            return null;
        }
        DnsHeader.setFlags(memory, 0, DnsHeader.flags(memory, 0) & ~AUTHORITATIVE);
        return new CachedAnswer(message, Arrays.copyOf(ttls, count), (int) shortest, nowNanos);
    }

    int seconds() {
        return seconds;
    }

    /** Returns the size of the entry's data, in bytes. */
    int weight() {
        return message.length + Integer.BYTES * ttls.length;
    }

    boolean isFresh(long nowNanos) {
        return nowNanos - sinceNanos < seconds * NANOS;
    }

    /**
     * Records a cache hit, and returns whether the entry should be prefetched. An entry is prefetched if it has at
     * least {@code minHits} hits and at most 10% of its TTL remains.
     */
    boolean isWorthRefreshing(int minHits, long nowNanos) {
        return hits.incrementAndGet() >= minHits && nowNanos - sinceNanos >= seconds * (NANOS - NANOS / 10);
    }

    /**
     * Returns whether the caller should refresh this cache entry. Returns true at most once per retry interval, across
     * all threads.
     */
    boolean beginRefresh(long retryNanos, long nowNanos) {
        long due = refreshDueNanos.get();
        return nowNanos - due >= 0 && refreshDueNanos.compareAndSet(due, nowNanos + retryNanos);
    }

    /**
     * Builds a response to the query from this cache entry. The response echoes the query's ID and the letter case of
     * its name, and reports each record's remaining TTL. It includes an OPT record if the query does.
     *
     * @param isStream whether the query arrived over TCP, in which case no UDP size limit applies
     */
    byte[] answer(byte[] query, boolean isStream, long nowNanos) {
        boolean hasEdns = Edns.isPresent(query);
        byte[] answer = Arrays.copyOf(message, message.length + (hasEdns ? OPT_LENGTH : 0));
        Memory memory = Memory.of(answer);
        Question.restore(query, answer);
        boolean isFresh = isFresh(nowNanos);
        int age = (int) Math.min((nowNanos - sinceNanos) / NANOS, Integer.MAX_VALUE);
        for (int at : ttls) {
            long left = Math.min(memory.i32(at) & 0xffff_ffffL, MAX_SECONDS) - age;
            memory.i32(at, isFresh ? (int) Math.max(left, 0) : STALE_SECONDS);
        }
        if (hasEdns) {
            memory.u16(message.length + 1, RecordType.OPT);
            memory.u16(message.length + 3, UDP_SIZE);
            memory.i32(message.length + 5, Edns.isDnssecOk(query) ? DNSSEC_OK : 0);
            memory.u16(DnsHeader.ADDITIONALS, DnsHeader.additionals(memory, 0) + 1);
        }
        int length = isStream ? answer.length : Question.truncate(memory, 0, answer.length, Edns.udpSize(query));
        return length == answer.length ? answer : Arrays.copyOf(answer, length);
    }
}
