package io.dunlin.links.envelope;

import io.dunlin.gossip.hooks.Fields;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.ProtocolException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A gossip packet or stream message on its way through other members. The payload is what the destination would have
 * received directly, so it is already encrypted. An envelope travels on a link, or in a {@link PortFrame}.
 * <pre>
 *   type (1) │ flags (1) │ source (8) │ destination (8) │ number (4) │ payload
 *
 *   flags, from the highest bit: source is outbound-only (1) │ target (2) │ attempt (2) │ hops left (3)
 * </pre>
 *
 * @param source the node ID of the member that made the envelope
 * @param number identifies duplicates, and matches a response to its request
 * @param attempt how often a call has been sent before. A response has the value of its request
 * @param hopsLeft how many more members may forward the envelope
 */
public record Envelope(
        Type type,
        long source,
        boolean isFromStandIn,
        long destination,
        Target target,
        int number,
        int attempt,
        int hopsLeft,
        Bytes payload)
        implements LinkMessage {
    /** The longest route has three members in the middle: a home node, a detour, and another home node. */
    public static final int MAX_HOPS = 3;

    public static final int MAX_ATTEMPTS = 4;

    static final int HEADER = 22;

    private static final List<Type> TYPES = List.of(Type.values());
    private static final List<Target> TARGETS = List.of(Target.values());

    /** What the payload is. The constants are in the order of their wire values. */
    public enum Type {
        PACKET,
        /** A stream message that expects a response. */
        CALL,
        /** A stream message that expects no response. An empty {@link #REPLY} confirms its delivery. */
        MESSAGE,
        REPLY,
        /** Tests a route between two ordinary members. It has no payload, and never takes a detour. */
        PROBE,
        PROBE_REPLY;

        /** Returns whether the envelope travels between members over TCP rather than UDP. */
        public boolean isReliable() {
            return this == CALL || this == MESSAGE || this == REPLY;
        }

        public boolean isProbe() {
            return this == PROBE || this == PROBE_REPLY;
        }
    }

    /**
     * The address under which the source knows the destination. A member that has restarted as the other kind must not
     * respond at its old address, or its peers would keep that address. In the order of the wire values.
     */
    public enum Target {
        ORDINARY,
        STAND_IN,
        /** The other end of the link, of whichever kind. */
        LINK_PEER
    }

    /** Returns this envelope as the next member receives it. */
    public Envelope forwarded() {
        return new Envelope(type, source, isFromStandIn, destination, target, number, attempt, hopsLeft - 1, payload);
    }

    public Envelope withAttempt(int next) {
        return new Envelope(type, source, isFromStandIn, destination, target, number, next, hopsLeft, payload);
    }

    /** Returns the destination's response to this envelope. */
    public Envelope response(Type response, Bytes content) {
        Target back = target == Target.LINK_PEER ? target : isFromStandIn ? Target.STAND_IN : Target.ORDINARY;
        return new Envelope(
                response,
                /* source= */ destination,
                target == Target.STAND_IN,
                /* destination= */ source,
                back,
                number,
                attempt,
                MAX_HOPS,
                content);
    }

    int length() {
        return HEADER + payload.length();
    }

    void write(ByteBuffer out) {
        int flags = (isFromStandIn ? 0x80 : 0) | TARGETS.indexOf(target) << 5 | attempt << 3 | hopsLeft;
        out.put((byte) TYPES.indexOf(type)).put((byte) flags);
        out.putLong(source).putLong(destination).putInt(number).put(payload.array());
    }

    /** Reads an envelope that extends to the buffer's limit. */
    static Envelope read(ByteBuffer in) throws ProtocolException {
        int type = in.get() & 0xff;
        int flags = in.get() & 0xff;
        int target = flags >> 5 & 3;
        if (type >= TYPES.size() || target >= TARGETS.size() || (flags & 7) > MAX_HOPS) {
            throw new ProtocolException("unknown envelope type " + type + " or flags " + flags);
        }
        return new Envelope(
                TYPES.get(type),
                in.getLong(),
                (flags & 0x80) != 0,
                in.getLong(),
                TARGETS.get(target),
                in.getInt(),
                flags >> 3 & 3,
                flags & 7,
                Bytes.wrap(Fields.bytes(in, in.remaining())));
    }
}
