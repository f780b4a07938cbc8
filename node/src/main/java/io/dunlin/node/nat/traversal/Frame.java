package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The plaintext of a control frame, which {@link FrameCipher} encrypts. Numbers are big-endian.
 *
 * <pre>
 * ping       1 | ID (8) | flags (1) | offer
 * pong       2 | ID (8) | flags (1) | last relay's node ID (8) | addresses (observed; at most one) | offer
 * offer      round (4) | step (1) | addresses (local) | addresses (mapped)
 * addresses  count (1) | for each: IPv6 or IPv4-mapped address (16) | port (2)
 * </pre>
 *
 * A ping's flags are 1 (in use) and 2 (selected), and a pong's is 1 (over a link). Unknown flags and trailing bytes are
 * ignored, which allows for padding and for later extensions.
 */
sealed interface Frame {
    int MAX_LOCAL = 6;
    int MAX_MAPPED = 3;

    /** The size of the longest frame without padding, in bytes. */
    int MAX_LENGTH = 26 + (1 + MAX_LOCAL + MAX_MAPPED) * 18;

    byte PING = 1;
    byte PONG = 2;

    /** Returns the ping's ID. It is random, so only a receiver of the ping can answer it. */
    long id();

    Offer offer();

    /**
     * The sender's candidates and its progress in hole punching. Every frame repeats them, so that a lost frame needs
     * no retransmission of its own.
     *
     * @param local the addresses of the sender's sockets
     * @param mapped the addresses to which a NAT translates them
     */
    record Offer(int round, int step, List<NextHop.Udp> local, List<NextHop.Udp> mapped) {}

    /**
     * A request for a pong.
     *
     * @param inUse whether the sender has traffic for the receiver
     * @param selected whether the ping took the path that the sender's traffic takes
     */
    record Ping(long id, boolean inUse, boolean selected, Offer offer) implements Frame {}

    /**
     * The answer to a ping, which describes how the ping arrived.
     *
     * @param viaRelay the node ID of the last relay, or 0
     * @param observed the ping's source address, if it arrived over UDP and without a relay
     */
    record Pong(long id, boolean overLink, long viaRelay, NextHop.@Nullable Udp observed, Offer offer)
            implements Frame {}

    /** Encodes the frame, padded with zeros to at least the given length. */
    default byte[] encode(int minimumLength) {
        var out = ByteBuffer.allocate(MAX_LENGTH);
        switch (this) {
            case Ping ping ->
                out.put(PING).putLong(ping.id).put((byte) ((ping.inUse ? 1 : 0) | (ping.selected ? 2 : 0)));
            case Pong pong -> {
                out.put(PONG)
                        .putLong(pong.id)
                        .put((byte) (pong.overLink ? 1 : 0))
                        .putLong(pong.viaRelay);
                write(out, pong.observed == null ? List.of() : List.of(pong.observed));
            }
        }
        out.putInt(offer().round).put((byte) offer().step);
        write(out, offer().local);
        write(out, offer().mapped);
        return Arrays.copyOf(out.array(), Math.max(minimumLength, out.position()));
    }

    /** Decodes a frame. Returns nothing if it is malformed or of an unknown type. */
    static Optional<Frame> decode(byte[] bytes) {
        var in = ByteBuffer.wrap(bytes);
        try {
            byte type = in.get();
            long id = in.getLong();
            byte flags = in.get();
            if (type == PING) {
                return Optional.of(new Ping(id, (flags & 1) != 0, (flags & 2) != 0, readOffer(in)));
            }
            if (type != PONG) {
                return Optional.empty();
            }
            long viaRelay = in.getLong();
            List<NextHop.Udp> observed = read(in, 1);
            return Optional.of(new Pong(
                    id, (flags & 1) != 0, viaRelay, observed.isEmpty() ? null : observed.getFirst(), readOffer(in)));
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static Offer readOffer(ByteBuffer in) {
        return new Offer(in.getInt(), Byte.toUnsignedInt(in.get()), read(in, MAX_LOCAL), read(in, MAX_MAPPED));
    }

    private static void write(ByteBuffer out, List<NextHop.Udp> addresses) {
        out.put((byte) addresses.size());
        for (NextHop.Udp udp : addresses) {
            out.putLong(udp.address().high()).putLong(udp.address().low()).putShort((short) udp.port());
        }
    }

    private static List<NextHop.Udp> read(ByteBuffer in, int limit) {
        int count = Byte.toUnsignedInt(in.get());
        if (count > limit) {
            throw new IllegalArgumentException(count + " addresses: expected at most " + limit);
        }
        var addresses = new ArrayList<NextHop.Udp>(count);
        for (int i = 0; i < count; i++) {
            var address = new IpAddress(in.getLong(), in.getLong());
            addresses.add(new NextHop.Udp(address, Short.toUnsignedInt(in.getShort())));
        }
        return List.copyOf(addresses);
    }
}
