package io.dunlin.links.forwarding;

import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.links.envelope.Envelope;
import io.dunlin.links.envelope.PortFrame;
import io.dunlin.links.envelope.PortFrameCodec;
import io.dunlin.links.forwarding.Directory.Peer;
import java.util.concurrent.TimeUnit;

/** Makes envelopes and sends them one hop: on a link, or signed to a member's gossip port. */
final class Neighbors {
    /** The limit on streams that carry envelopes, which leaves the other half of the transport's for direct calls. */
    private static final int MAX_STREAMS = 64;

    private static final long MIN_STREAM_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The time allowed for each byte of a stream message, which corresponds to 8 Mbit/s. */
    static final long NANOS_PER_BYTE = 1000;

    private final Directory directory;
    private final Transport sockets;
    private final PortFrameCodec frames;
    private final RoutingDrop.Counter drops;
    private final long maxStreamBytes;
    private int number;
    private int streams;
    private long streamBytes;

    Neighbors(ForwardingContext context) {
        this.directory = context.directory();
        this.sockets = context.sockets();
        this.frames = context.frames();
        this.drops = context.drops();
        this.maxStreamBytes = context.maxHeap() / 16;
        this.number = context.random().nextInt(); // Peers remember the numbers of this member's previous run.
    }

    /** Returns a new envelope from the local member. */
    Envelope envelope(Envelope.Type type, long destination, Envelope.Target target, Bytes payload) {
        return new Envelope(
                type,
                directory.localId(),
                directory.isOutboundOnly(),
                destination,
                target,
                ++number,
                0,
                Envelope.MAX_HOPS,
                payload);
    }

    void send(Hop hop, Envelope envelope) {
        switch (hop) {
            case PeerLink link -> {
                if (!link.send(envelope)) {
                    drops.count(link.link().isOpen() ? RoutingDrop.ROUTING_OVERLOADED : RoutingDrop.NO_ROUTE);
                }
            }
            case Hop.GossipPort(long id) -> {
                Peer peer = directory.withId(id);
                if (peer == null || !peer.isDialable()) {
                    drops.count(RoutingDrop.NO_ROUTE);
                } else if (envelope.type().isReliable()) {
                    stream(peer, envelope);
                } else {
                    sockets.send(peer.address(), sign(envelope));
                }
            }
        }
    }

    /** Sends an envelope over TCP. A failure is not reported, because the source repeats an unanswered call. */
    private void stream(Peer peer, Envelope envelope) {
        int length = envelope.payload().length();
        if (streams >= MAX_STREAMS || streamBytes > maxStreamBytes) {
            drops.count(RoutingDrop.ROUTING_OVERLOADED);
            return;
        }
        byte[] frame = sign(envelope);
        streams++;
        streamBytes += length;
        sockets.call(peer.address(), frame, false, MIN_STREAM_TIMEOUT_NANOS + length * NANOS_PER_BYTE, _ -> {
            streams--;
            streamBytes -= length;
        });
    }

    private byte[] sign(Envelope envelope) {
        return frames.encode(new PortFrame.Signed(directory.localId(), envelope));
    }
}
