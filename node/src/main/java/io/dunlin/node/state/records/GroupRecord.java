package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Optional;

/**
 * A node's announcement that it has members of a multicast group. The row's key is the VNI and the group, so a node has
 * one row for a group however many of its endpoints have joined. The value is:
 * <pre>
 *   version (1) | VNI (3) | 1 | address family (1) | group (4 or 16)
 * </pre>
 *
 * <p>Later versions may append fields, which this version skips.
 */
public record GroupRecord(Vni vni, IpAddress group) {
    /** The name of the gossip table. */
    public static final String TABLE = "group";

    private static final int VERSION = 1;
    private static final int VNI_BYTES = 3;

    public String key() {
        return RowKey.of(vni, group.toString());
    }

    public Bytes encode() {
        return new RecordWriter()
                .number(VERSION, 1)
                .number(vni.value(), VNI_BYTES)
                .addresses(List.of(group))
                .bytes();
    }

    /** Decodes an untrusted value. Returns empty if it is malformed. */
    public static Optional<GroupRecord> decode(Bytes value) {
        var reader = new RecordReader(value);
        long version = reader.number(1);
        int vni = (int) reader.number(VNI_BYTES);
        List<IpAddress> groups = reader.addresses(1);
        return reader.isMalformed() || version < VERSION || vni == 0
                ? Optional.empty()
                : Optional.of(new GroupRecord(new Vni(vni), groups.getFirst()));
    }
}
