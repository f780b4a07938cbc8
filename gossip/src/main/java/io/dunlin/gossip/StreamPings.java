package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Ack;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.StreamCodec;

/** Sends pings over TCP, as a fallback for members that are unreachable over UDP. */
final class StreamPings {
    /** The first protocol version that supports pings over TCP. */
    private static final int PROTOCOL = 3;

    private final Transport transport;
    private final StreamCodec streams;
    private final KeySelector keys;
    private final Roster roster;

    StreamPings(Transport transport, StreamCodec streams, KeySelector keys, Roster roster) {
        this.transport = transport;
        this.streams = streams;
        this.keys = keys;
        this.roster = roster;
    }

    /** Pings a member if it supports TCP pings. {@code answered} runs if the ack arrives in time. */
    void ping(NodeState target, long sequence, long timeoutNanos, Runnable answered) {
        if (target.versions().protocolMax() < PROTOCOL) {
            return;
        }
        byte[] ping = streams.encode(new Ping(sequence, target.name(), roster.source()), keys.of(target));
        transport.call(target.address(), ping, true, timeoutNanos, result -> {
            if (result instanceof Transport.CallResult.Reply reply && isAck(reply, sequence)) {
                answered.run();
            }
        });
    }

    private boolean isAck(Transport.CallResult.Reply reply, long sequence) {
        try {
            Message message = streams.decodeReply(reply.message().array());
            return message instanceof Ack ack && ack.sequence() == sequence;
        } catch (ProtocolException e) {
            return false;
        }
    }
}
