package io.dunlin.lb.dns;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.DnsName;
import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.vxlan.wire.Memory;

/**
 * Parses a DNS query in place. Reusable, allocation-free and not thread-safe.
 * <pre>{@code
 * +---------------------+
 * |        Header       | DnsHeader
 * +---------------------+
 * |       Question      | exactly one: name, type, class
 * +---------------------+
 * |    Other records    | only the OPT record is used (EDNS, RFC 6891)
 * +---------------------+
 * }</pre>
 */
final class DnsQuery {
    /**
     * The result of {@link #read} for a message that must be ignored. Responses are never answered, because two servers
     * could otherwise loop forever.
     */
    static final int NO_ANSWER = -1;

    /** The maximum size of a UDP message without EDNS, in bytes (RFC 1035 section 4.2.1). */
    static final int MIN_UDP_SIZE = 512;

    /** The maximum number of records after the question. Real queries have at most two. */
    static final int MAX_RECORDS = 16;

    private static final int TYPE_AND_CLASS = 4;
    /** The length of the fixed fields after a record's name: type, class, TTL and data length. */
    private static final int RECORD_LENGTH = 10;

    private static final int DNSSEC_OK = 0x8000;
    /** The only EDNS version that is defined. */
    private static final int EDNS_VERSION = 0;

    private final DnsName name = new DnsName();
    private int questionEnd;
    private boolean hasQuestion;
    private int type;
    private int recordClass;
    private boolean hasEdns;
    private int udpSize;
    private boolean isDnssecOk;

    /**
     * Parses the message at offset {@code at}.
     *
     * @return {@link Rcode#NOERROR}, the response code with which to reject the query, or {@link #NO_ANSWER}
     */
    int read(Memory memory, int at, int length) {
        hasQuestion = false;
        questionEnd = at + DnsHeader.LENGTH;
        hasEdns = false;
        udpSize = MIN_UDP_SIZE;
        isDnssecOk = false;
        if (!DnsHeader.checkLength(length) || DnsHeader.isResponse(memory, at)) {
            return NO_ANSWER;
        }
        int flags = DnsHeader.flags(memory, at);
        if ((flags & DnsHeader.OPCODE) != 0) {
            return Rcode.NOTIMP;
        }
        // Reject queries with multiple questions, because a response has only one response code (RFC 9619).
        if (DnsHeader.questions(memory, at) != 1 || (flags & DnsHeader.TRUNCATED) != 0) {
            return Rcode.FORMERR;
        }
        int end = at + length;
        int nameEnd = name.read(memory, questionEnd, end);
        if (nameEnd < 0 || end - nameEnd < TYPE_AND_CLASS) {
            return Rcode.FORMERR;
        }
        type = memory.u16(nameEnd);
        recordClass = memory.u16(nameEnd + 2);
        questionEnd = nameEnd + TYPE_AND_CLASS;
        hasQuestion = true;
        return readRecords(memory, at, end);
    }

    private int readRecords(Memory memory, int at, int end) {
        int others = DnsHeader.answers(memory, at) + DnsHeader.authorities(memory, at);
        int records = others + DnsHeader.additionals(memory, at);
        if (records > MAX_RECORDS) {
            return Rcode.FORMERR;
        }
        int record = questionEnd;
        for (int i = 0; i < records; i++) {
            int fields = DnsName.skip(memory, record, end);
            if (fields < 0 || end - fields < RECORD_LENGTH) {
                return Rcode.FORMERR;
            }
            int next = fields + RECORD_LENGTH + memory.u16(fields + 8);
            if (next > end) {
                return Rcode.FORMERR;
            }
            if (memory.u16(fields) == RecordType.OPT) {
                boolean isOfRoot = fields == record + 1;
                if (hasEdns || !isOfRoot || i < others) {
                    return Rcode.FORMERR;
                }
                readEdns(memory, fields);
                if (memory.u8(fields + 5) != EDNS_VERSION) {
                    return Rcode.BADVERS;
                }
            }
            record = next;
        }
        return Rcode.NOERROR;
    }

    /**
     * Reads an OPT record, whose class field holds the UDP payload size and whose TTL field holds flags (RFC 6891
     * section 6.1.3).
     */
    private void readEdns(Memory memory, int fields) {
        hasEdns = true;
        udpSize = Math.max(MIN_UDP_SIZE, memory.u16(fields + 2));
        isDnssecOk = (memory.u16(fields + 6) & DNSSEC_OK) != 0;
    }

    DnsName name() {
        return name;
    }

    /** Returns whether the query has a well-formed question. */
    boolean hasQuestion() {
        return hasQuestion;
    }

    /** Returns the end offset of the question, or of the header if there is no question. */
    int questionEnd() {
        return questionEnd;
    }

    int type() {
        return type;
    }

    int recordClass() {
        return recordClass;
    }

    boolean hasEdns() {
        return hasEdns;
    }

    /** Returns the largest UDP response that the client accepts, in bytes; at least 512. */
    int udpSize() {
        return udpSize;
    }

    /** Returns whether the query has the DNSSEC OK bit, which the response must echo (RFC 3225 section 3). */
    boolean isDnssecOk() {
        return isDnssecOk;
    }
}
