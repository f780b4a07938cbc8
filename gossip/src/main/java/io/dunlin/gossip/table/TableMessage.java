package io.dunlin.gossip.table;

import java.util.List;

/**
 * A message of the table replication protocol, carried in a user message or as push/pull state. A member that receives
 * a {@link Summary} different from its own responds with its {@link Buckets}. The {@link Digests} of the differing
 * buckets then show which member is behind, and that member fetches the missing rows.
 */
public sealed interface TableMessage {
    /**
     * The number of anti-entropy buckets. Each member's rows are assigned to a bucket by a hash of the member's name.
     * The number is limited by the 64-bit mask in {@link Digests}.
     */
    int BUCKETS = Long.SIZE;

    /**
     * A gossiped batch of row updates from a single writer. Each member relays the batch the first time it receives it.
     */
    record Update(RowRange range) implements TableMessage {}

    /**
     * The first message of an anti-entropy round: a single hash over all of the sender's bucket hashes (see
     * {@link Buckets}).
     */
    record Summary(String sender, long hash) implements TableMessage {}

    /**
     * The sender's anti-entropy bucket hashes. Each hash covers the row digests of the members assigned to that bucket.
     */
    record Buckets(String sender, List<Long> hashes) implements TableMessage {
        public Buckets {
            hashes = List.copyOf(hashes);
        }
    }

    /**
     * A list of row digests, each describing the sender's replica of one member's rows.
     *
     * @param buckets a bit mask of anti-entropy buckets. If bit i is set, the list is complete for bucket i, and the
     *     receiver should respond with any unlisted digests that it has in that bucket. A mask of 0 marks the message
     *     as an announcement of new rows instead, and the receiver should fetch those it is missing
     */
    record Digests(String sender, long buckets, List<OwnerDigest> digests) implements TableMessage {
        public Digests {
            digests = List.copyOf(digests);
        }
    }

    /** A request for row updates. The response is a {@link Rows} or {@link Busy} message with the same request ID. */
    record Fetch(String sender, long request, List<Want> wants) implements TableMessage {
        public Fetch {
            wants = List.copyOf(wants);
        }
    }

    /**
     * One item of a fetch request. It asks for one member's row updates after a given version.
     *
     * @param since the version up to which the requester already has that member's row updates
     * @param removalsKnown the version up to which the requester has seen every removal that affects its replica; at
     *     least {@code since}
     */
    record Want(String owner, long generation, long since, long removalsKnown) {}

    /**
     * The response to a {@link Fetch}, with as many row updates as fit in one message. The requester must fetch again
     * for the rest. A member's rows are omitted if the sender has nothing newer or the message is full. If the sender
     * has discarded tombstones that the requester missed, the range starts at version 0 regardless of the request, and
     * replaces all of that member's rows.
     */
    record Rows(String sender, long request, List<RowRange> ranges) implements TableMessage {
        public Rows {
            ranges = List.copyOf(ranges);
        }
    }

    /**
     * The response to a {@link Fetch} when the sender is overloaded. The requester should retry later or try another
     * member.
     */
    record Busy(String sender, long request) implements TableMessage {}
}
