package io.dunlin.lb.dns;

import io.dunlin.common.threads.OverlapCheck;
import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.vxlan.wire.Memory;
import org.jspecify.annotations.Nullable;

/**
 * Answers DNS queries for names in an overlay network. The response overwrites the query in its buffer. The steps are:
 * <ol>
 *   <li>Parse and validate the query.
 *   <li>Look up the name, or the address for a reverse query ({@link Zone}).
 *   <li>If the name belongs to the network, overwrite the query with the response. Otherwise, leave
 *       the query to be forwarded upstream, or respond with NXDOMAIN if the network is internal.
 * </ol>
 *
 * <p>Not thread-safe: each worker has its own instance. Allocation-free.
 */
public final class DnsResponder {
    /** The return value for a message that is not a DNS query, and to which no response must be sent. */
    public static final int NO_ANSWER = -1;
    /**
     * The return value which indicates that the queried name is external. The query is left unchanged and should be
     * forwarded to an upstream DNS server.
     */
    public static final int ASK_UPSTREAM = -2;

    /** The maximum length of a message over TCP, in bytes (RFC 1035 section 4.2.2). */
    public static final int MAX_MESSAGE = 65_535;

    private final OverlapCheck guard = new OverlapCheck("DnsResponder");
    private final DnsQuery query = new DnsQuery();
    private final DnsAnswer answer = new DnsAnswer();
    private final ReverseName reverse = new ReverseName();

    public DnsResponder() {}

    /**
     * Answers a query received over UDP. The response is limited to the query's EDNS payload size, or to 512 bytes
     * without EDNS.
     *
     * @param at the offset of the message
     * @param length the length of the message, in bytes
     * @param room the buffer space available for the response, at least 512 bytes
     * @return the length of the response, {@link #NO_ANSWER} or {@link #ASK_UPSTREAM}
     */
    public int answerDatagram(Memory memory, int at, int length, int room, Zone zone) {
        guard.enter();
        try {
            int rcode = query.read(memory, at, length);
            return answer(rcode, memory, at, Math.min(room, query.udpSize()), zone);
        } finally {
            guard.exit();
        }
    }

    /**
     * Answers a query received over TCP. Like {@link #answerDatagram}, but without the UDP size limit.
     *
     * @param room the buffer space available for the response, at least 512 bytes
     */
    public int answerStream(Memory memory, int at, int length, int room, Zone zone) {
        guard.enter();
        try {
            return answer(query.read(memory, at, length), memory, at, Math.min(room, MAX_MESSAGE), zone);
        } finally {
            guard.exit();
        }
    }

    /**
     * Overwrites a DNS query with a SERVFAIL response. Use this when no upstream server has responded. The buffer must
     * have space for 512 bytes. Returns the length of the response, or {@link #NO_ANSWER}.
     */
    public int fail(Memory memory, int at, int length) {
        guard.enter();
        try {
            int rcode = query.read(memory, at, length);
            if (rcode == DnsQuery.NO_ANSWER) {
                return NO_ANSWER;
            }
            answer.begin(memory, at, query, DnsQuery.MIN_UDP_SIZE, 0);
            answer.setFlags(DnsHeader.RECURSION_AVAILABLE);
            return answer.finish(query, rcode == Rcode.NOERROR ? Rcode.SERVFAIL : rcode);
        } finally {
            guard.exit();
        }
    }

    private int answer(int rcode, Memory memory, int at, int size, Zone zone) {
        if (size < DnsQuery.MIN_UDP_SIZE) {
            throw new IllegalArgumentException("response buffer of " + size + " bytes is too small: expected at least "
                    + DnsQuery.MIN_UDP_SIZE + " bytes");
        }
        if (rcode == DnsQuery.NO_ANSWER) {
            return NO_ANSWER;
        }
        answer.begin(memory, at, query, size, zone.spec().ttlSeconds());
        if (!zone.isInternal()) {
            answer.setFlags(DnsHeader.RECURSION_AVAILABLE);
        }
        if (rcode != Rcode.NOERROR) {
            return answer.finish(query, rcode);
        }
        if (query.recordClass() != RecordType.CLASS_IN || RecordType.isMeta(query.type()) && !isAny()) {
            return answer.finish(query, Rcode.REFUSED);
        }
        NameEntry entry = zone.find(query.name());
        if (entry != null) {
            return answerWith(entry.addresses());
        }
        if (reverse.read(query.name().bytes(), query.name().length())) {
            byte[] owner = zone.ownerOf(reverse.high(), reverse.low());
            if (owner != null || zone.hasAddress(reverse.high(), reverse.low())) {
                return answerWith(owner);
            }
        }
        return zone.isInternal() ? negativeAnswer(Rcode.NXDOMAIN) : ASK_UPSTREAM;
    }

    /**
     * Responds with address records. A query for {@link RecordType#ANY} receives only one record set (RFC 8482 section
     * 4.1).
     */
    private int answerWith(Addresses addresses) {
        boolean isAny = isAny();
        if (addresses.ipv4Count() > 0 && (isAny || query.type() == RecordType.A)) {
            answer.addIpv4(addresses);
        } else if (addresses.ipv6Count() > 0 && (isAny || query.type() == RecordType.AAAA)) {
            answer.addIpv6(addresses);
        } else {
            return negativeAnswer(Rcode.NOERROR);
        }
        answer.setFlags(DnsHeader.AUTHORITATIVE);
        return answer.finish(query, Rcode.NOERROR);
    }

    /**
     * Responds to a reverse (PTR) query.
     *
     * @param owner the domain name assigned to the queried address, or null if the address is unassigned
     */
    private int answerWith(byte @Nullable [] owner) {
        if (owner == null) {
            return negativeAnswer(Rcode.NXDOMAIN);
        }
        if (!isAny() && query.type() != RecordType.PTR) {
            return negativeAnswer(Rcode.NOERROR);
        }
        answer.addPointer(owner);
        answer.setFlags(DnsHeader.AUTHORITATIVE);
        return answer.finish(query, Rcode.NOERROR);
    }

    private boolean isAny() {
        return query.type() == RecordType.ANY;
    }

    private int negativeAnswer(int rcode) {
        answer.addAuthority();
        answer.setFlags(DnsHeader.AUTHORITATIVE);
        return answer.finish(query, rcode);
    }
}
