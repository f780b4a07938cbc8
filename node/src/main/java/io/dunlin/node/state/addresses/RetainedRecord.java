package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Optional;

/**
 * An allocation that its holder does not announce, because its node is absent, or because it is a reservation or a static
 * remote endpoint. The network's owner publishes it in the gossip table {@value #TABLE}, keyed by VNI and first address.
 * Later versions only append fields.
 * <pre>
 * version (1) │ flags (1): 1 past quarantine │ node, holder: length (1), name each │ addresses: count (1), each: 4 or 6 (1), address
 * </pre>
 *
 * @param isPastQuarantine whether the holder has been absent for at least a quarantine period
 */
record RetainedRecord(Holder holder, List<IpAddress> addresses, boolean isPastQuarantine) {
    static final String TABLE = "retained";

    private static final int VERSION = 1;
    private static final int PAST_QUARANTINE = 1;

    RetainedRecord {
        addresses = List.copyOf(addresses);
    }

    String key(Vni vni) {
        return RowKey.of(vni, addresses.getFirst().toString());
    }

    Bytes encode() {
        return new RecordWriter()
                .number(VERSION, 1)
                .number(isPastQuarantine ? PAST_QUARANTINE : 0, 1)
                .string(holder.node())
                .string(holder.name())
                .addresses(addresses)
                .bytes();
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    static Optional<RetainedRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        long flags = in.number(1);
        var holder = new Holder(in.string(), in.string());
        List<IpAddress> addresses = in.addresses(AddressMessage.MAX_ADDRESSES);
        boolean hasValidLength = version > VERSION || (version == VERSION && in.isAtEnd());
        boolean hasValidNames = LegalName.isLegal(holder.node()) && HolderNames.isHolder(holder.name());
        return in.isMalformed() || !hasValidLength || !hasValidNames
                ? Optional.empty()
                : Optional.of(new RetainedRecord(holder, addresses, (flags & PAST_QUARANTINE) != 0));
    }
}
