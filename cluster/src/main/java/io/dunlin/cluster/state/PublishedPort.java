package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.ipam.NumberSpace;

/**
 * A port that exposes a service outside the overlay network.
 *
 * @param published the port on the hosts; if 0, it is chosen by the managers, or by each host in host mode
 * @param target the port of the service's backends
 * @param isHostMode whether the port is in host mode, in which only nodes with a backend open it and forward to their
 *     local backend; otherwise all nodes open it as part of the ingress routing mesh
 */
public record PublishedPort(Protocol protocol, int published, int target, boolean isHostMode) {
    private static final int MAX = 65_535;

    /** The transport protocol. Constants may only be appended, because the ordinal is stored. */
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
