package io.dunlin.lb.dns.internal;

import io.dunlin.vxlan.wire.Memory;
import java.io.ByteArrayOutputStream;

/**
 * A cursor over the resource records in a DNS message (RFC 1035 section 4.1.3). The message may be untrusted, and must
 * have exactly one question. Not thread-safe.
 * <pre>{@code
 * for (var records = new Records(message); records.next(); ) …
 * }</pre>
 */
public final class Records {
    /** The answer section. */
    public static final int ANSWER = 1;
    /** The authority section, which holds referrals and the SOA record of a negative answer (RFC 2308). */
    public static final int AUTHORITY = 2;
    /** The additional section, which holds related records and the EDNS record. */
    public static final int ADDITIONAL = 3;

    private static final int TYPE_AND_CLASS = 4;
    /** The length of the fixed fields after a record's name: type, class, TTL and data length. */
    private static final int FIELDS = 10;

    private static final int POINTER = 0xc0;
    private static final int MAX_POINTERS = 64;

    private final byte[] message;
    private final Memory memory;
    private final int[] left = new int[ADDITIONAL + 1];
    private int section = ANSWER;
    private int start;
    private int fields;
    private int end;
    private boolean isMalformed;

    /** Creates a cursor that is positioned before the first record. */
    public Records(byte[] message) {
        this.message = message;
        this.memory = Memory.of(message);
        if (!DnsHeader.checkLength(message.length) || DnsHeader.questions(memory, 0) != 1) {
            isMalformed = true;
            return;
        }
        left[ANSWER] = DnsHeader.answers(memory, 0);
        left[AUTHORITY] = DnsHeader.authorities(memory, 0);
        left[ADDITIONAL] = DnsHeader.additionals(memory, 0);
        int question = DnsName.skip(memory, DnsHeader.LENGTH, message.length);
        end = question + TYPE_AND_CLASS;
        isMalformed = question < 0 || end > message.length;
    }

    /** Advances to the next record. Returns false if there is none or it is malformed. */
    public boolean next() {
        while (section <= ADDITIONAL && left[section] == 0) {
            section++;
        }
        if (isMalformed || section > ADDITIONAL) {
            return false;
        }
        left[section]--;
        start = end;
        fields = DnsName.skip(memory, start, message.length);
        isMalformed = fields < 0 || message.length - fields < FIELDS;
        if (!isMalformed) {
            end = fields + FIELDS + memory.u16(fields + 8);
            isMalformed = end > message.length;
        }
        return !isMalformed;
    }

    /** Returns whether all records have been read and no trailing bytes remain. */
    public boolean isComplete() {
        return !isMalformed && section > ADDITIONAL && end == message.length;
    }

    /** Returns the current record's section: {@link #ANSWER}, {@link #AUTHORITY} or {@link #ADDITIONAL}. */
    public int section() {
        return section;
    }

    /** Returns the offset of the current record, which starts with its name. */
    public int start() {
        return start;
    }

    /**
     * Returns the end offset of the current record. Before the first call to {@link #next}, returns the end offset of
     * the question section.
     */
    public int end() {
        return end;
    }

    /** Returns the current record's type, which need not be one of those in {@link RecordType}. */
    public int type() {
        return memory.u16(fields);
    }

    /** Returns the current record's class, or the UDP payload size for an OPT record. */
    public int recordClass() {
        return memory.u16(fields + 2);
    }

    /** Returns the offset of the class field. */
    public int classAt() {
        return fields + 2;
    }

    /** Returns the offset of the four-byte TTL field. */
    public int ttlAt() {
        return fields + 4;
    }

    /** Returns the offset of the record's data, which extends to {@link #end()}. */
    public int dataAt() {
        return fields + FIELDS;
    }

    /** Returns the decompressed name at offset {@code at}, or an empty array if it is malformed. */
    public byte[] nameAt(int at) {
        var name = new ByteArrayOutputStream();
        int from = at;
        int pointers = 0;
        while (from < message.length && name.size() < DnsName.MAX_LENGTH) {
            int label = memory.u8(from);
            if ((label & POINTER) == POINTER) {
                if (from + 2 > message.length || ++pointers > MAX_POINTERS) {
                    break;
                }
                from = memory.u16(from) & 0x3fff;
                continue;
            }
            if (label > DnsName.MAX_LABEL || from + 1 + label > message.length) {
                break;
            }
            name.write(message, from, 1 + label);
            from += 1 + label;
            if (label == 0) {
                return name.size() <= DnsName.MAX_LENGTH ? name.toByteArray() : new byte[0];
            }
        }
        return new byte[0];
    }
}
