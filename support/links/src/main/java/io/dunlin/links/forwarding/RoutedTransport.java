package io.dunlin.links.forwarding;

import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.transport.internal.Transport;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.links.envelope.Envelope;
import io.dunlin.links.envelope.LinkMessage;
import io.dunlin.links.envelope.PortFrame;
import io.dunlin.links.envelope.PortFrameCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A transport that also reaches members that cannot be dialed. Traffic between two ordinary members that reach each
 * other passes through unchanged. Everything else travels in envelopes, which {@link Forwarder} handles: traffic to a
 * stand-in address, all traffic of an outbound-only member, and traffic that takes a {@linkplain Detours detour}.
 */
public final class RoutedTransport implements Transport {
    private final ForwardingContext context;
    private final Transport sockets;
    private final ObjIntConsumer<Bytes> dialBacks;
    private @Nullable Forwarder forwarder;
    private boolean isClosed;

    /**
     * Creates a transport around the context's sockets.
     *
     * @param dialBacks receives each dial-back token, with the {@linkplain LinkMessage#GOSSIP_TCP bit} of its port
     */
    public RoutedTransport(ForwardingContext context, ObjIntConsumer<Bytes> dialBacks) {
        this.context = context;
        this.sockets = context.sockets();
        this.dialBacks = dialBacks;
    }

    @Override
    public InetSocketAddress start(Receiver receiver) throws IOException {
        forwarder = new Forwarder(context, receiver);
        return sockets.start(new Incoming(receiver));
    }

    private Forwarder forwarder() {
        return Objects.requireNonNull(forwarder, "the transport has not been started");
    }

    @Override
    public void send(InetSocketAddress to, byte[] packet) {
        if (isClosed || forwarder().isDirect(to)) {
            sockets.send(to, packet);
        } else {
            forwarder().send(to, packet);
        }
    }

    @Override
    public void call(
            InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        if (isClosed || forwarder().isDirect(to)) {
            sockets.call(to, request, wantsReply, timeoutNanos, done);
        } else {
            forwarder().call(to, request, wantsReply, timeoutNanos, done);
        }
    }

    /** Handles an envelope that has arrived on an authenticated link. */
    public void receive(PeerLink from, Envelope envelope) {
        forwarder().receive(envelope, from);
    }

    public void linkClosed(PeerLink link) {
        if (context.links().newest(link.id(), other -> other.link().isDialed()) == null) {
            forwarder().calls().linkLost(link.id());
        }
    }

    /** Tests the direct route to an ordinary member, and sets up or removes its detour. */
    public void checkRoute(long id) {
        forwarder().detours().search(id);
    }

    /** Releases what is kept about members that are gone. */
    public void prune() {
        forwarder().detours().prune();
    }

    @Override
    public void close() {
        isClosed = true;
        sockets.close();
        if (forwarder != null) {
            forwarder.calls().close();
        }
    }

    /** Takes routing's frames out of the traffic that arrives at the gossip port. */
    private final class Incoming implements Receiver {
        private final Receiver protocol;

        Incoming(Receiver protocol) {
            this.protocol = protocol;
        }

        @Override
        public void packet(InetSocketAddress from, byte[] packet) {
            if (isForProtocol(from, packet, LinkMessage.GOSSIP_UDP)) {
                protocol.packet(from, packet);
            }
        }

        @Override
        public byte @Nullable [] call(InetSocketAddress from, byte[] message) {
            return isForProtocol(from, message, LinkMessage.GOSSIP_TCP) ? protocol.call(from, message) : null;
        }

        /** Consumes a frame, or returns true if the bytes are an ordinary message that this member accepts. */
        private boolean isForProtocol(InetSocketAddress from, byte[] bytes, int port) {
            if (bytes.length > 0 && PortFrameCodec.isFrame(bytes[0])) {
                frame(from, bytes, port);
                return false;
            }
            if (context.directory().isOutboundOnly()) {
                // A response would make the peer keep the address that this member had before.
                context.drops().count(RoutingDrop.FORMER_ADDRESS);
                return false;
            }
            return true;
        }

        private void frame(InetSocketAddress from, byte[] bytes, int port) {
            try {
                switch (context.frames().decode(bytes)) {
                    case PortFrame.DialBack(Bytes token) -> dialBacks.accept(token, port);
                    case PortFrame.Signed(long sender, Envelope envelope) ->
                        forwarder().receive(envelope, new Hop.GossipPort(sender));
                }
            } catch (ProtocolException e) {
                context.drops().count(e.reason(), from);
            }
        }

        @Override
        public Framer newFramer() {
            Framer messages = protocol.newFramer();
            return (bytes, length) -> length > 0 && PortFrameCodec.isFrame(bytes[0])
                    ? PortFrameCodec.frameLength(bytes, length)
                    : messages.messageLength(bytes, length);
        }
    }
}
