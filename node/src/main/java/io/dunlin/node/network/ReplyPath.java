package io.dunlin.node.network;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * What a backend's node reports about the backend's replies to external clients. Later versions may append fields.
 * <pre>
 * routed (1) │ own addresses: count (1), each: 4 or 6 (1), address (4 or 16)
 * </pre>
 *
 * @param isRouted whether the backend's namespace routes its replies into the overlay
 * @param ownAddresses the addresses of that namespace, to which a reply is delivered locally
 */
record ReplyPath(boolean isRouted, List<IpAddress> ownAddresses) {
    private static final int MAX_ADDRESSES = 255;

    /** The path of a backend that can answer every client. */
    static final ReplyPath OPEN = new ReplyPath(true, List.of());

    /** The path of a backend whose node has refused to report it. */
    static final ReplyPath UNREPORTED = new ReplyPath(false, List.of());

    ReplyPath {
        ownAddresses = ownAddresses.stream().limit(MAX_ADDRESSES).toList();
    }

    boolean reaches(IpAddress client) {
        return isRouted && !ownAddresses.contains(client);
    }

    Bytes encode() {
        return new RecordWriter()
                .number(isRouted ? 1 : 0, 1)
                .addresses(ownAddresses)
                .bytes();
    }

    /** Decodes untrusted bytes. Returns empty if they are malformed. */
    static Optional<ReplyPath> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        var path = new ReplyPath(in.number(1) != 0, in.addresses(0, MAX_ADDRESSES));
        return in.isMalformed() ? Optional.empty() : Optional.of(path);
    }
}
