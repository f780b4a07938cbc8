package io.dunlin.node.packet.bulk;

import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.VxlanHeader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.channels.SelectionKey;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The inviting end of a bulk link. It listens only until the peer has connected. */
final class ReceivingLink extends BulkLink {
    private static final int BACKLOG = 8;

    /** The kernel takes about three seconds to repeat a receipt this often. */
    private static final int MAX_RETRANSMISSIONS = 5;

    private final IpAddress peerAddress;
    private final long hello;
    private final long welcome;
    private int port;
    private boolean isListening = true;

    /** Null until the handshake is complete. */
    private @Nullable FrameReader frames;

    private long confirmed;
    private boolean isProbeDue;
    private int retransmissionsBefore;
    private int silentTicks;

    /** Creates a link that accepts only a connection from the given address on the underlay. */
    ReceivingLink(StreamSockets sockets, IpAddress peer, IpAddress peerAddress, RandomGenerator entropy) {
        super(sockets, peer);
        this.peerAddress = peerAddress;
        this.hello = entropy.nextLong();
        this.welcome = entropy.nextLong();
    }

    /** Starts to listen, if possible on a fixed port, which a firewall can admit. */
    Invitation listen(IpAddress own) throws IOException {
        try {
            setSocket(sockets.listen(new InetSocketAddress(own.toInetAddress(), VxlanHeader.PORT), BACKLOG));
        } catch (BindException _) {
            setSocket(sockets.listen(new InetSocketAddress(own.toInetAddress(), 0), BACKLOG));
        }
        watch(SelectionKey.OP_ACCEPT);
        port = sockets.localAddress(socket()).getPort();
        return new Invitation(port, hello, welcome);
    }

    boolean isListening() {
        return isListening;
    }

    /** Repeats the receipt at the next tick. If the link has failed unnoticed, the result is a RST or no ACK. */
    void probe() {
        isProbeDue = true;
    }

    @Override
    void onReady(PacketBatch batch) throws IOException {
        if (frames != null) {
            frames.read(batch);
        } else if (isListening) {
            accept();
        } else if (readNumber()) {
            if (number() != hello || !writeNumber(welcome)) {
                throw new ProtocolException("the handshake has failed");
            }
            frames = new FrameReader((into, at, bytes) -> unlessAtEnd(sockets.read(socket(), into, at, bytes)), peer);
        }
    }

    private void accept() throws IOException {
        StreamSockets.Accepted client = sockets.accept(socket());
        if (client == null) {
            return;
        }
        if (IpAddress.of(client.peer().getAddress()).equals(peerAddress)) {
            isListening = false;
            setSocket(client.socket());
            watch(SelectionKey.OP_READ);
        } else {
            sockets.close(client.socket());
        }
    }

    @Override
    void tick() throws IOException {
        silentTicks++;
        if (frames == null) {
            if (silentTicks > HANDSHAKE_TICKS) {
                end("the peer has not accepted the invitation to TCP port " + port
                        + ", which it must be able to reach");
            }
        } else if (frames.total() != confirmed && writeNumber(frames.total())) {
            confirmed = frames.total();
            silentTicks = 0;
            retransmissionsBefore = sockets.retransmissions(socket());
        } else if (silentTicks > 2 * IDLE_TICKS) {
            end("the peer is silent"); // A live sender ends an idle link itself, when that loses no packet.
        } else if (isProbeDue && sockets.retransmissions(socket()) - retransmissionsBefore >= MAX_RETRANSMISSIONS) {
            end("packets on TCP port " + port + " are being lost");
        } else if (isProbeDue) {
            isProbeDue = !writeNumber(confirmed);
        }
    }
}
