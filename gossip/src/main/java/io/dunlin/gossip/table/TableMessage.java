package io.dunlin.gossip.table;

import java.util.List;

/**
 * A message of the table replication protocol, carried in a user message or as push/pull state. A member that receives
 * a {@link Summary} different from its own responds with its {@link Buckets}. The {@link Digests} of the differing
 * buckets then show which member is behind, and that member fetches the missing rows.
 */
public sealed interface TableMessage {
    /**
     * The number of buckets into which owners are hashed by name. It is limited by the 64-bit mask in {@link Digests}.
     */
    int BUCKETS = Long.SIZE;

    /** An owner's changes, which every member relays. */
    record Update(RowRange range) implements TableMessage {}

    /** A hash of all {@link Buckets}. */
    record Summary(String sender, long hash) implements TableMessage {}

    /** For each bucket, a hash of the digests of its owners. */
    record Buckets(String sender, List<Long> hashes) implements TableMessage {
        public Buckets {
            hashes = List.copyOf(hashes);
        }
    }

    /**
     * The sender's digests for a set of owners.
     *
     * @param buckets a mask in which bit i means that the list is complete for bucket i, so the receiver should report
     *     any owner that is missing from it. If 0, the digests are an announcement, and the receiver should fetch what
     *     it lacks
     */
    record Digests(String sender, long buckets, List<OwnerDigest> digests) implements TableMessage {
        public Digests {
            digests = List.copyOf(digests);
        }
    }

    /** A request for changes. The response is {@link Rows} or {@link Busy} with the same request number. */
    record Fetch(String sender, long request, List<Want> wants) implements TableMessage {
        public Fetch {
            wants = List.copyOf(wants);
        }
    }

    /**
     * The point from which an owner's changes are requested.
     *
     * @param since the version up to which the requester has the owner's changes
     * @param removalsKnown the version up to which the requester knows all removals of the rows it holds; at least
     *     {@code since}
     */
    record Want(String owner, long generation, long since, long removalsKnown) {}

    /**
     * The response to a {@link Fetch}, with as many changes as fit in one message. The requester must fetch again for
     * the rest. An owner is omitted if the sender has nothing newer or the message is full. A range that starts at 0
     * although a later version was requested replaces all of the owner's rows, because the sender has discarded
     * tombstones that the requester missed.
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
