package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The addresses of a node's host, including those that the node does not listen on. The row's key is the node's name, and
 * its value is:
 * <pre>
 *   version (1) | count (1) | for each address: family (1), address (4 or 16)
 * </pre>
 *
 * <p>Later versions may append fields, which this version skips.
 *
 * @param addresses up to {@value #MAX_ADDRESSES} addresses
 */
public record HostRecord(List<IpAddress> addresses) {
    /** The name of the gossip table. */
    public static final String TABLE = "host";

    /** Keeps the row small enough for a gossip packet. */
    public static final int MAX_ADDRESSES = 32;

    private static final int VERSION = 1;

    public HostRecord {
        addresses = List.copyOf(addresses);
        if (addresses.size() > MAX_ADDRESSES) {
            throw new IllegalArgumentException(addresses.size() + " addresses: expected at most " + MAX_ADDRESSES);
        }
    }

    public Bytes encode() {
        return new RecordWriter().number(VERSION, 1).addresses(addresses).bytes();
    }

    /** Decodes an untrusted value. Returns empty if it is malformed. */
    public static Optional<HostRecord> decode(Bytes value) {
        var reader = new RecordReader(value);
        long version = reader.number(1);
        List<IpAddress> addresses = reader.addresses(0, MAX_ADDRESSES);
        return reader.isMalformed() || version < VERSION ? Optional.empty() : Optional.of(new HostRecord(addresses));
    }
}
