package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.ipam.NumberSpace;

/**
 * A port that exposes a service outside the overlay network.
 *
 * @param published the host port; if 0, the managers assign one, or each host assigns its own in host mode
 * @param target the port on the service's backends
 * @param isHostMode whether the port is published in host mode. In host mode, only nodes with a backend listen on the
 *     port, and they forward to their local backend. Otherwise all nodes listen on it as part of the ingress routing
 *     mesh
 */
public record PublishedPort(Protocol protocol, int published, int target, boolean isHostMode) {
    private static final int MAX = 65_535;

    /** The transport protocol. New constants must be added at the end, because the ordinal is persisted. */
    public enum Protocol {
        TCP(NumberSpace.TCP_PORT),
        UDP(NumberSpace.UDP_PORT),
        SCTP(NumberSpace.SCTP_PORT);

        private final NumberSpace space;

        Protocol(NumberSpace space) {
            this.space = space;
        }

        NumberSpace space() {
            return space;
        }
    }

    public PublishedPort {
        if (published < 0 || published > MAX) {
            throw new IllegalArgumentException("invalid published port " + published + ": expected 1 to " + MAX);
        }
        if (target < 1 || target > MAX) {
            throw new IllegalArgumentException("invalid target port " + target + ": expected 1 to " + MAX);
        }
    }

    PublishedPort published(int number) {
        return new PublishedPort(protocol, number, target, isHostMode);
    }

    static void write(ByteWriter out, PublishedPort port) {
        out.constant(port.protocol).int32(port.published).int32(port.target).bool(port.isHostMode);
    }

    static PublishedPort read(ByteReader in) {
        Protocol protocol = in.constant(Protocol.class);
        int published = in.int32();
        int target = in.int32();
        boolean isHostMode = in.bool();
        return ByteReader.valid(() -> new PublishedPort(protocol, published, target, isHostMode));
    }
}
