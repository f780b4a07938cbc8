package io.dunlin.lb.dns.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * Operations on the message ID and the question section, which are the same in a DNS query and its response. The
 * messages may come from untrusted sources.
 */
public final class Question {
    private static final int TYPE_AND_CLASS = 4;

    private Question() {}

    /**
     * Returns whether a received DNS message is a response to the given query. Its ID and question must match the
     * query's; names are compared case-insensitively.
     */
    public static boolean isAnswered(byte[] query, byte[] received) {
        Memory sent = Memory.of(query);
        Memory answer = Memory.of(received);
        return DnsHeader.checkLength(received.length)
                && DnsHeader.isResponse(answer, 0)
                && DnsHeader.id(answer, 0) == DnsHeader.id(sent, 0)
                && (DnsHeader.flags(answer, 0) & DnsHeader.OPCODE) == 0
                && DnsHeader.questions(answer, 0) == 1
                && isSame(sent, query.length, answer, received.length);
    }

    private static boolean isSame(Memory query, int queryLength, Memory answer, int answerLength) {
        var requested = new DnsName();
        var answered = new DnsName();
        int end = requested.read(query, DnsHeader.LENGTH, queryLength);
        return end > 0
                && answered.read(answer, DnsHeader.LENGTH, answerLength) == end
                && queryLength - end >= TYPE_AND_CLASS
                && answerLength - end >= TYPE_AND_CLASS
                && query.i32(end) == answer.i32(end)
                && requested.isEqual(answered);
    }

    /**
     * Copies the query's ID and question name into a response. This restores the letter case, which some servers do not
     * preserve.
     */
    public static void restore(byte[] query, byte[] answer) {
        Memory memory = Memory.of(answer);
        DnsHeader.setId(memory, 0, DnsHeader.id(Memory.of(query), 0));
        int end = DnsName.skip(memory, DnsHeader.LENGTH, answer.length);
        memory.put(DnsHeader.LENGTH, query, DnsHeader.LENGTH, end - DnsHeader.LENGTH);
    }

    /**
     * Truncates a response that is longer than {@code most} bytes by removing all its records and setting the TC flag.
     * The OPT record is removed too (see RFC 6891 section 7).
     *
     * @param at the offset of a message that has a question
     * @return the new length, in bytes
     */
    public static int truncate(Memory memory, int at, int length, int most) {
        if (length <= most) {
            return length;
        }
        int end = DnsName.skip(memory, at + DnsHeader.LENGTH, at + length) + TYPE_AND_CLASS;
        DnsHeader.setFlags(memory, at, DnsHeader.flags(memory, at) | DnsHeader.TRUNCATED);
        DnsHeader.setCounts(memory, at, 1, 0, 0, 0);
        return end - at;
    }
}
