package io.dunlin.node.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The announcement of a node: its row in the gossip table {@value #TABLE}, keyed by its name.
 * <pre>
 * version (1) │ the cluster's data-path port (2) │ VTEPs: count (1), each: 4 or 6 (1), address (4 or 16)
 * since version 2: discriminator (4)
 * since version 3: flags (1) │ if the node is on a free port: that port (2), addresses in the format of the VTEPs
 * </pre>
 *
 * <p>Later versions only append fields, so an older reader decodes the fields that it knows and skips the rest. A node
 * on a free port lists only the unspecified address as its VTEP. Readers of older versions reject that address, and so
 * do not send the node's traffic to another node on the same host.
 *
 * @param port the UDP port of the data path on the cluster's ordinary nodes, 1 to 65,535
 * @param vteps 1 to {@value #MAX_VTEPS} underlay addresses of the node, in order of preference
 * @param discriminator the value that probes to the node must carry, or 0 if it does not respond to probes, as in the
 *     first release
 * @param reachesFreePorts whether the node can exchange packets with nodes on free ports
 * @param freePort where the node's data path listens, or null if it listens on {@code port}
 */
public record NodeRecord(
        int port,
        List<IpAddress> vteps,
        int discriminator,
        boolean reachesFreePorts,
        @Nullable FreePort freePort) {
    public static final String TABLE = "node";
    static final int MAX_VTEPS = 4;
    private static final int WITHOUT_PROBES = 1;
    private static final int WITH_PROBES = 2;
    private static final int WITH_FLAGS = 3;

    // Flags. Unknown flags are ignored.
    private static final int REACHES_FREE_PORTS = 1;
    private static final int ON_FREE_PORT = 2;

    /**
     * The listener of a node whose data path is not on the cluster's port.
     *
     * @param port the UDP port, 1 to 65,535
     * @param addresses 1 to {@value #MAX_VTEPS} underlay addresses, in order of preference
     */
    public record FreePort(int port, List<IpAddress> addresses) {
        public FreePort {
            addresses = List.copyOf(addresses);
            check(port, addresses);
        }
    }

    public NodeRecord {
        vteps = List.copyOf(vteps);
        check(port, vteps);
    }

    /** Creates the record of a node that does not support free ports. */
    public NodeRecord(int port, List<IpAddress> vteps, int discriminator) {
        this(port, vteps, discriminator, false, null);
    }

    /** Creates the record of a node that does not respond to data-path probes. */
    public NodeRecord(int port, List<IpAddress> vteps) {
        this(port, vteps, 0);
    }

    /** Returns the record that a node announces if its data path is reached at the given address and port. */
    public static NodeRecord of(int clusterPort, IpAddress address, int ownPort, int discriminator) {
        if (ownPort == clusterPort) {
            return new NodeRecord(clusterPort, List.of(address), discriminator, true, null);
        }
        var freePort = new FreePort(ownPort, List.of(address));
        return new NodeRecord(clusterPort, List.of(IpAddress.ofIpv4(0)), discriminator, true, freePort);
    }

    private static void check(int port, List<IpAddress> vteps) {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("invalid data-path port " + port + ": expected 1 to 65535");
        }
        if (vteps.isEmpty() || vteps.size() > MAX_VTEPS) {
            throw new IllegalArgumentException(vteps.size() + " VTEPs: expected 1 to " + MAX_VTEPS);
        }
    }

    public Bytes encode() {
        int flags = (reachesFreePorts ? REACHES_FREE_PORTS : 0) | (freePort != null ? ON_FREE_PORT : 0);
        int version = flags != 0 ? WITH_FLAGS : discriminator != 0 ? WITH_PROBES : WITHOUT_PROBES;
        var out = new RecordWriter().number(version, 1).number(port, 2).addresses(vteps);
        if (version >= WITH_PROBES) {
            out.number(discriminator, Integer.BYTES);
        }
        if (version >= WITH_FLAGS) {
            out.number(flags, 1);
        }
        if (freePort != null) {
            out.number(freePort.port(), 2).addresses(freePort.addresses());
        }
        return out.bytes();
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    public static Optional<NodeRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        int port = (int) in.number(2);
        List<IpAddress> vteps = in.addresses(MAX_VTEPS);
        int discriminator = version >= WITH_PROBES ? (int) in.number(Integer.BYTES) : 0;
        int flags = version >= WITH_FLAGS ? (int) in.number(1) : 0;
        FreePort freePort = (flags & ON_FREE_PORT) != 0 ? freePort(in, port) : null;
        boolean hasValidLength = version > WITH_FLAGS || version >= WITHOUT_PROBES && in.isAtEnd();
        return in.isMalformed() || port == 0 || !hasValidLength
                ? Optional.empty()
                : Optional.of(new NodeRecord(port, vteps, discriminator, (flags & REACHES_FREE_PORTS) != 0, freePort));
    }

    private static @Nullable FreePort freePort(RecordReader in, int clusterPort) {
        int port = (int) in.number(2);
        List<IpAddress> addresses = in.addresses(MAX_VTEPS);
        if (port == 0 || port == clusterPort) {
            in.markMalformed();
        }
        return in.isMalformed() ? null : new FreePort(port, addresses);
    }
}
