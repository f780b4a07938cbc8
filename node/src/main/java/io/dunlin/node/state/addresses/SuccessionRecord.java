package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A node's part in the {@link Succession} of a network: a row of the gossip table {@value #TABLE}, keyed by the network's
 * name. Later versions only append fields.
 * <pre>
 * version (1) │ flags (1) │ since (6) │ owner: length (1), name │ hosts (3) │ addresses: count (1), each: 4 or 6 (1), address
 * </pre>
 *
 * @param createdAtMillis with {@code owner}, identifies the definition to which the row refers
 * @param hosts in the owner's row, the number of its last known hosts
 * @param latest in the owner's row, the addresses that it allocated last
 */
record SuccessionRecord(String owner, long createdAtMillis, Set<Flag> flags, int hosts, List<IpAddress> latest) {
    static final String TABLE = "succession";

    private static final int VERSION = 1;
    private static final int TIME_BYTES = 6;
    private static final int COUNT_BYTES = 3;

    enum Flag {
        /** The node could allocate the network's addresses. */
        ELIGIBLE(1),
        /** The node has seen an owner of the network, and so knows its hosts. */
        KNOWS_HOSTS(2),
        /** The owner is absent from the node's view of the cluster. */
        MISSES_OWNER(4),
        /** The node sees too few of the last known hosts to replace a failed owner. */
        LACKS_MAJORITY(8),
        /** An attach on the node is waiting for the absent owner. */
        NEEDS_OWNER(16),
        /** The owner has answered all claims of the node. */
        HAS_CLAIMED(32),
        /** The node has taken over, and is waiting for the claims of the others. */
        COLLECTING(64);

        private final int bit;

        Flag(int bit) {
            this.bit = bit;
        }
    }

    SuccessionRecord {
        flags = Set.copyOf(flags);
        latest = List.copyOf(latest);
    }

    boolean has(Flag flag) {
        return flags.contains(flag);
    }

    boolean refersTo(NetworkRecord definition) {
        return owner.equals(definition.owner()) && createdAtMillis == definition.createdAtMillis();
    }

    Bytes encode() {
        return new RecordWriter()
                .number(VERSION, 1)
                .number(flags.stream().mapToInt(flag -> flag.bit).sum(), 1)
                .number(createdAtMillis, TIME_BYTES)
                .string(owner)
                .number(hosts, COUNT_BYTES)
                .addresses(latest)
                .bytes();
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    static Optional<SuccessionRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        long bits = in.number(1);
        long since = in.number(TIME_BYTES);
        String owner = in.string();
        int hosts = (int) in.number(COUNT_BYTES);
        List<IpAddress> latest = in.addresses(0, AddressMessage.MAX_ADDRESSES);
        boolean hasValidLength = version > VERSION || (version == VERSION && in.isAtEnd());
        if (in.isMalformed() || !hasValidLength || !LegalName.isLegal(owner)) {
            return Optional.empty();
        }
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> (bits & flag.bit) == 0);
        return Optional.of(new SuccessionRecord(owner, since, flags, hosts, latest));
    }
}
