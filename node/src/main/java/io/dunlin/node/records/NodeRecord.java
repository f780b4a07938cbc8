package io.dunlin.node.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The announcement of a node: its row in the gossip table {@value #TABLE}, keyed by its name.
 * <pre>
 * version (1) │ data-path port (2) │ VTEPs: count (1), each: 4 or 6 (1), address (4 or 16) │ since version 2: discriminator (4)
 * </pre>
 *
 * <p>Later versions only append fields, so an older reader decodes the fields that it knows and skips the rest.
 *
 * @param port the UDP port of the node's data path, 1 to 65,535
 * @param vteps 1 to {@value #MAX_VTEPS} underlay addresses of the node, in order of preference
 * @param discriminator the value that probes to the node must carry, or 0 if it does not respond to probes, as in the
 *     first release
 */
public record NodeRecord(int port, List<IpAddress> vteps, int discriminator) {
    public static final String TABLE = "node";
    static final int MAX_VTEPS = 4;
    private static final int WITHOUT_PROBES = 1;
    private static final int WITH_PROBES = 2;

    public NodeRecord {
        vteps = List.copyOf(vteps);
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("invalid data-path port " + port + ": expected 1 to 65535");
        }
        if (vteps.isEmpty() || vteps.size() > MAX_VTEPS) {
            throw new IllegalArgumentException(vteps.size() + " VTEPs: expected 1 to " + MAX_VTEPS);
        }
    }

    /** Creates the record of a node that does not respond to data-path probes. */
    public NodeRecord(int port, List<IpAddress> vteps) {
        this(port, vteps, 0);
    }

    public Bytes encode() {
        var out = new RecordWriter()
                .number(discriminator == 0 ? WITHOUT_PROBES : WITH_PROBES, 1)
                .number(port, 2)
                .addresses(vteps);
        return discriminator == 0
                ? out.bytes()
                : out.number(discriminator, Integer.BYTES).bytes();
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    public static Optional<NodeRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        int port = (int) in.number(2);
        List<IpAddress> vteps = in.addresses(MAX_VTEPS);
        int discriminator = version >= WITH_PROBES ? (int) in.number(Integer.BYTES) : 0;
        boolean hasValidLength = version > WITH_PROBES || version >= WITHOUT_PROBES && in.isAtEnd();
        return in.isMalformed() || port == 0 || !hasValidLength
                ? Optional.empty()
                : Optional.of(new NodeRecord(port, vteps, discriminator));
    }
}
