package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * A message of the address allocation protocol, sent as a gossip user message:
 * <pre>
 * magic "da" (2) │ version (1) │ kind (1) │ sender, receiver, network, endpoint: length (1), name each │ attempt (7) │ content
 * </pre>
 *
 * @param from the sender's name, which is not authenticated. Any cluster member could forge it, but would gain nothing,
 *     because a member can announce any address anyway
 * @param to the recipient
 * @param attempt the requester's attach attempt that the message refers to
 */
record AddressMessage(String from, String to, Attempt attempt, Content content) {
    private static final int MAGIC = 0x6461;
    private static final int VERSION = 1;
    private static final int ATTEMPT_BYTES = 7;
    static final int MAX_ADDRESSES = 2;
    private static final int MAX_STRING_BYTES = 1 + 255;

    /** The maximum encoded length: the fixed fields, four names and a reason. */
    private static final int MAX_LENGTH = 4 + 5 * MAX_STRING_BYTES + ATTEMPT_BYTES;

    /**
     * Identifies one attempt by a node to attach an endpoint. This ensures that a delayed message from an earlier
     * attempt never affects a later one.
     *
     * @param number a sequence number that increases with each attempt by the node
     */
    record Attempt(String network, String endpoint, long number) {
        /**
         * The attempt number used for an allocation that was learned from a gossip announcement rather than requested.
         */
        static final long SEEN = 0;

        /**
         * The maximum attempt number. A node derives its initial attempt number from its clock, and that number is
         * always below this maximum.
         */
        static final long LAST = (1L << 8 * ATTEMPT_BYTES) - 1;
    }

    sealed interface Content {
        /**
         * Asks the network's owner node to allocate addresses.
         *
         * @param wanted the specific addresses to claim, or an empty list for automatic allocation
         */
        record Request(List<IpAddress> wanted) implements Content {}

        /** Asks the network's owner node to release an endpoint's addresses. */
        record Release() implements Content {}

        /**
         * Confirms an address allocation. The allocating node also sends this message unsolicited, to check that the
         * addresses are still in use; a node that does not use them responds with {@link Release}.
         */
        record Granted(List<IpAddress> addresses) implements Content {}

        /** Refuses a claim, or reports that no address is free. */
        record Refused(String reason) implements Content {}

        record Released() implements Content {}

        /** Like {@link Release}, for an attempt whose addresses were never used. */
        record Abandon() implements Content {}

        /**
         * Refuses a request because the owner cannot allocate in the network's subnet at all. A node that announces no
         * {@link SuccessionRecord} is sent {@link Refused} instead.
         */
        record Unusable(String reason) implements Content {}

        /**
         * Reports that the allocating node has already seen a higher attempt number, which happens if the requester's
         * clock was set back.
         */
        record Stale(long newest) implements Content {}
    }

    Bytes encode() {
        var out = new RecordWriter()
                .number(MAGIC, 2)
                .number(VERSION, 1)
                .number(kind(), 1)
                .string(from)
                .string(to)
                .string(attempt.network())
                .string(attempt.endpoint())
                .number(attempt.number(), ATTEMPT_BYTES);
        switch (content) {
            case Content.Request(var wanted) -> out.addresses(wanted);
            case Content.Granted(var addresses) -> out.addresses(addresses);
            case Content.Refused(var reason) -> out.string(reason);
            case Content.Stale(long newest) -> out.number(newest, ATTEMPT_BYTES);
            case Content.Unusable(var reason) -> out.string(reason);
            case Content.Release _, Content.Released _, Content.Abandon _ -> {}
        }
        return out.bytes();
    }

    /** Returns the message type code used on the wire. Existing codes must not change; new ones are appended. */
    private int kind() {
        return switch (content) {
            case Content.Request _ -> 1;
            case Content.Release _ -> 2;
            case Content.Granted _ -> 3;
            case Content.Refused _ -> 4;
            case Content.Released _ -> 5;
            case Content.Stale _ -> 6;
            case Content.Abandon _ -> 7;
            case Content.Unusable _ -> 8;
        };
    }

    /**
     * Returns whether the message starts with this protocol's magic number and is within the maximum length. The length
     * is checked before queuing to bound memory use, because the queue can hold thousands of messages.
     */
    static boolean matches(Bytes message) {
        return message.length() <= MAX_LENGTH && new RecordReader(message).number(2) == MAGIC;
    }

    /** Decodes a message, or returns empty if the bytes are malformed. */
    static Optional<AddressMessage> decode(Bytes message) {
        var in = new RecordReader(message);
        if (in.number(2) != MAGIC || in.number(1) != VERSION) {
            return Optional.empty();
        }
        int kind = (int) in.number(1);
        String from = in.string();
        String to = in.string();
        var attempt = new Attempt(in.string(), in.string(), in.number(ATTEMPT_BYTES));
        Content content = switch (kind) {
            case 1 -> new Content.Request(in.addresses(0, MAX_ADDRESSES));
            case 2 -> new Content.Release();
            case 3 -> new Content.Granted(in.addresses(1, MAX_ADDRESSES));
            case 4 -> new Content.Refused(in.string());
            case 5 -> new Content.Released();
            case 6 -> new Content.Stale(in.number(ATTEMPT_BYTES));
            case 7 -> new Content.Abandon();
            case 8 -> new Content.Unusable(in.string());
            default -> {
                in.markMalformed();
                yield new Content.Release();
            }
        };
        boolean hasValidNames = LegalName.isLegal(from)
                && LegalName.isLegal(to)
                && LegalName.isLegal(attempt.network())
                && HolderNames.isHolder(attempt.endpoint());
        return in.isMalformed() || !in.isAtEnd() || !hasValidNames
                ? Optional.empty()
                : Optional.of(new AddressMessage(from, to, attempt, content));
    }
}
