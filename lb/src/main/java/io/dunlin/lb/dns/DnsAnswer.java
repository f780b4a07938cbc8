package io.dunlin.lb.dns;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.DnsName;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.vxlan.wire.Memory;

/**
 * Builds a DNS response in place, reusing the query's buffer. The header is modified, the question is preserved
 * including its letter case, and records are appended after it. Reusable, allocation-free and not thread-safe.
 *
 * <p>Each record's owner name is a compression pointer to the question (RFC 1035).
 */
final class DnsAnswer {
    /**
     * The UDP payload size advertised through EDNS, in bytes, which avoids fragmentation on common paths (DNS Flag Day
     * 2020).
     */
    static final int UDP_SIZE = 1232;

    /** The length of an A record, in bytes. */
    private static final int A_LENGTH = 16;
    /** The length of an AAAA record, in bytes. */
    private static final int AAAA_LENGTH = 28;
    /** The length of a resource record's header, in bytes. The record's data follows the header. */
    private static final int RECORD_HEADER = 12;

    private static final int OPT_LENGTH = 11;

    /** A compression pointer to the name in the question, which directly follows the header. */
    private static final int POINTER_TO_QUESTION = 0xc000 | DnsHeader.LENGTH;

    /** The placeholder SOA mailbox that RFC 6303 section 3 specifies for locally served zones. */
    private static final byte[] NOBODY = DnsName.encode("nobody.invalid");

    private static final int SOA_NUMBERS = 20;
    private static final int SOA_SERIAL = 1;
    private static final int SOA_REFRESH = 3600;
    private static final int SOA_RETRY = 1200;
    private static final int SOA_EXPIRE = 604_800;

    private Memory memory = Memory.of(new byte[0]);
    private int start;
    private int end;
    private int limit;
    private int flags;
    private int answers;
    private int authorities;
    private int ttl;

    /**
     * Starts a response to the given query.
     *
     * @param size the maximum length of the response, in bytes
     * @param ttlSeconds the TTL of all records
     */
    void begin(Memory memory, int at, DnsQuery query, int size, int ttlSeconds) {
        this.memory = memory;
        start = at;
        end = query.questionEnd();
        limit = at + size - (query.hasEdns() ? OPT_LENGTH : 0);
        flags = DnsHeader.RESPONSE
                | DnsHeader.flags(memory, at)
                        & (DnsHeader.OPCODE | DnsHeader.RECURSION_DESIRED | DnsHeader.CHECKING_DISABLED);
        answers = 0;
        authorities = 0;
        ttl = ttlSeconds;
    }

    void setFlags(int more) {
        flags |= more;
    }

    /** Adds as many A records as fit in the response, starting with the next address in round-robin order. */
    void addIpv4(Addresses addresses) {
        int count = addresses.ipv4Count();
        int fit = fit(count, A_LENGTH);
        int next = addresses.rotation().next(count);
        for (int i = 0; i < fit; i++) {
            writeRecordHeader(RecordType.A, A_LENGTH - RECORD_HEADER);
            memory.i32(end + RECORD_HEADER, addresses.ipv4(next));
            end += A_LENGTH;
            next = next + 1 < count ? next + 1 : 0;
        }
    }

    /** Adds as many AAAA records as fit in the response, starting with the next address in round-robin order. */
    void addIpv6(Addresses addresses) {
        int count = addresses.ipv6Count();
        int fit = fit(count, AAAA_LENGTH);
        int next = addresses.rotation().next(count);
        for (int i = 0; i < fit; i++) {
            writeRecordHeader(RecordType.AAAA, AAAA_LENGTH - RECORD_HEADER);
            memory.i64(end + RECORD_HEADER, addresses.ipv6High(next));
            memory.i64(end + RECORD_HEADER + 8, addresses.ipv6Low(next));
            end += AAAA_LENGTH;
            next = next + 1 < count ? next + 1 : 0;
        }
    }

    /**
     * Returns how many DNS records fit in the response, and sets the TC (truncated) flag if some do not. On seeing that
     * flag, some resolvers use the partial answer and others retry over TCP.
     */
    private int fit(int count, int length) {
        int fit = Math.min(count, (limit - end) / length);
        if (fit < count) {
            setFlags(DnsHeader.TRUNCATED);
        }
        answers += fit;
        return fit;
    }

    /** Adds a PTR record that maps the queried address to the given domain name. */
    void addPointer(byte[] name) {
        writeRecordHeader(RecordType.PTR, name.length);
        memory.put(end + RECORD_HEADER, name);
        end += RECORD_HEADER + name.length;
        answers++;
    }

    /**
     * Adds an SOA record to the authority section, so that resolvers can cache the negative response (RFC 2308). The
     * queried name is presented as the zone apex, because resolvers require the SOA record's owner name to be a suffix
     * of the queried name.
     */
    void addAuthority() {
        int data = end + RECORD_HEADER;
        int numbers = data + 2 + NOBODY.length;
        writeRecordHeader(RecordType.SOA, 2 + NOBODY.length + SOA_NUMBERS);
        memory.u16(data, POINTER_TO_QUESTION);
        memory.put(data + 2, NOBODY);
        memory.i32(numbers, SOA_SERIAL);
        memory.i32(numbers + 4, SOA_REFRESH);
        memory.i32(numbers + 8, SOA_RETRY);
        memory.i32(numbers + 12, SOA_EXPIRE);
        memory.i32(numbers + 16, ttl);
        end = numbers + SOA_NUMBERS;
        authorities++;
    }

    private void writeRecordHeader(int type, int dataLength) {
        memory.u16(end, POINTER_TO_QUESTION);
        memory.i32(end + 2, type << 16 | RecordType.CLASS_IN);
        memory.i32(end + 6, ttl);
        memory.u16(end + 10, dataLength);
    }

    /**
     * Completes the response.
     *
     * @return the length of the response, in bytes
     */
    int finish(DnsQuery query, int rcode) {
        if (query.hasEdns()) {
            memory.u8(end, 0); // The owner name of an OPT record is the root domain.
            memory.u16(end + 1, RecordType.OPT);
            memory.u16(end + 3, UDP_SIZE);
            memory.i32(end + 5, rcode >>> 4 << 24 | (query.isDnssecOk() ? 0x8000 : 0));
            memory.u16(end + 9, 0);
            end += OPT_LENGTH;
        }
        DnsHeader.setFlags(memory, start, flags | rcode & DnsHeader.RCODE);
        DnsHeader.setCounts(memory, start, query.hasQuestion() ? 1 : 0, answers, authorities, query.hasEdns() ? 1 : 0);
        return end - start;
    }
}
