package io.dunlin.lb.dns.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * Header of a DNS message (RFC 1035 section 4.1.1, RFC 4035 section 3.2).
 *
 * <pre>{@code
 *  0  1  2  3  4  5  6  7  8  9  0  1  2  3  4  5
 * +--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+
 * |                      ID                       |
 * +--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+
 * |QR|   Opcode  |AA|TC|RD|RA| Z|AD|CD|   RCODE   |
 * +--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+
 * |                    QDCOUNT                    |
 * |                    ANCOUNT                    |
 * |                    NSCOUNT                    |
 * |                    ARCOUNT                    |
 * +--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+--+
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class DnsHeader {
    public static final int ID = 0;
    public static final int FLAGS = 2;
    public static final int QUESTIONS = 4;
    public static final int ANSWERS = 6;
    public static final int AUTHORITIES = 8;
    public static final int ADDITIONALS = 10;

    /** The header length in bytes. */
    public static final int LENGTH = 12;

    /** The QR flag: the message is a response. */
    public static final int RESPONSE = 0x8000;
    /** The bitmask of the opcode (the kind of query) within the flags field. */
    public static final int OPCODE = 0x7800;
    /** The AA flag: the answer is authoritative. */
    public static final int AUTHORITATIVE = 0x0400;
    /** The TC flag: the message was truncated. */
    public static final int TRUNCATED = 0x0200;
    /** The RD flag: the client requests recursion. */
    public static final int RECURSION_DESIRED = 0x0100;
    /** The RA flag: the server supports recursion. */
    public static final int RECURSION_AVAILABLE = 0x0080;
    /** The CD flag: DNSSEC validation is disabled (RFC 4035 section 3.2.2). */
    public static final int CHECKING_DISABLED = 0x0010;
    /** The bitmask of the response code within the flags field; see {@link Rcode}. */
    public static final int RCODE = 0x000f;

    private DnsHeader() {}

    /**
     * Returns whether {@code available} bytes are enough for a DNS header. Call this method first: the accessors do not
     * check the message length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    public static int id(Memory memory, int at) {
        return memory.u16(at + ID);
    }

    public static void setId(Memory memory, int at, int id) {
        memory.u16(at + ID, id);
    }

    public static int flags(Memory memory, int at) {
        return memory.u16(at + FLAGS);
    }

    public static void setFlags(Memory memory, int at, int flags) {
        memory.u16(at + FLAGS, flags);
    }

    public static boolean isResponse(Memory memory, int at) {
        return (flags(memory, at) & RESPONSE) != 0;
    }

    /** Returns the {@linkplain Rcode response code}. */
    public static int rcode(Memory memory, int at) {
        return flags(memory, at) & RCODE;
    }

    /** Returns the number of entries in the question section. */
    public static int questions(Memory memory, int at) {
        return memory.u16(at + QUESTIONS);
    }

    /** Returns the number of entries in the answer section. */
    public static int answers(Memory memory, int at) {
        return memory.u16(at + ANSWERS);
    }

    /** Returns the number of entries in the authority section. */
    public static int authorities(Memory memory, int at) {
        return memory.u16(at + AUTHORITIES);
    }

    /** Returns the number of entries in the additional section. */
    public static int additionals(Memory memory, int at) {
        return memory.u16(at + ADDITIONALS);
    }

    /** Sets the record counts of the question, answer, authority and additional sections. */
    public static void setCounts(Memory memory, int at, int questions, int answers, int authorities, int additionals) {
        memory.u16(at + QUESTIONS, questions);
        memory.u16(at + ANSWERS, answers);
        memory.u16(at + AUTHORITIES, authorities);
        memory.u16(at + ADDITIONALS, additionals);
    }
}
