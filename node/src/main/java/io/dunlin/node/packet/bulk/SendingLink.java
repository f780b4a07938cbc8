package io.dunlin.node.packet.bulk;

import static io.dunlin.node.packet.bulk.FrameReader.MAX_PACKET;
import static io.dunlin.node.packet.bulk.FrameReader.PREFIX;

import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.internal.EspRoom;
import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/**
 * The invited end of a bulk link. Its only queue is the kernel's send buffer, which cannot be divided among networks. A full
 * link therefore serves only the network that has found it full. The others use UDP, so that none can starve another.
 */
public final class SendingLink extends BulkLink {
    /** A packet of this size moves its flow to the link. Bursts of small calls stay below it, and would gain nothing. */
    private static final int LARGE_PACKET = 40 << 10;

    static final int DRAIN_TICKS = 100;

    /** The time for which a link that was full serves only one network. */
    static final int RESERVED_TICKS = 10;

    private static final int FLOW_BUCKETS = 1024;

    private final Invitation invitation;
    private final LinkQuality quality = new LinkQuality();

    /**
     * The value of {@link #written} after the last large packet of the flows with each hash. Their small packets follow on
     * the link until that packet is confirmed, because they would overtake it as datagrams.
     */
    private final long[] lastLarge = new long[FLOW_BUCKETS];

    /** The VNI of each of those packets. A flow of another network with the same hash does not follow it. */
    private final int[] lastLargeVni = new int[FLOW_BUCKETS];

    /** The end of a frame that the socket has accepted only in part. */
    private final byte[] rest = new byte[PREFIX + MAX_PACKET];

    private int restBytes;
    private boolean isConnected;
    private boolean isWelcome;
    private long written;
    private long confirmed;
    private int idleTicks;
    private int reservedVni;
    private int reservedTicks;

    /** Why the link takes no further packets, or null. It still delivers the others, because the peer may only be slow. */
    private @Nullable IOException fault;

    SendingLink(StreamSockets sockets, IpAddress peer, Invitation invitation) {
        super(sockets, peer);
        this.invitation = invitation;
    }

    void dial(IpAddress own, IpAddress peerAddress) throws IOException {
        setSocket(sockets.connect(own, new InetSocketAddress(peerAddress.toInetAddress(), invitation.port())));
        watch(SelectionKey.OP_WRITE);
    }

    /** Returns whether a TCP packet, given by its network, its flow hash and its length, belongs on this link. */
    boolean takes(int vni, int flow, int bytes) {
        if (!isWelcome
                || isReservedForOther(vni)
                || fault != null
                || endReason() != null
                || EspRoom.sealed(VxlanEncap.OVERHEAD + bytes) > MAX_PACKET) {
            return false;
        }
        int bucket = flow & FLOW_BUCKETS - 1;
        if (bytes >= LARGE_PACKET) {
            lastLarge[bucket] = written + 1; // This covers the rest of the batch, until send() knows the position.
            lastLargeVni[bucket] = vni;
        }
        return lastLarge[bucket] > confirmed && lastLargeVni[bucket] == vni;
    }

    private boolean isReservedForOther(int vni) {
        return reservedTicks > 0 && vni != reservedVni;
    }

    boolean hasUnconfirmed() {
        return written > confirmed;
    }

    /** Sends an ESP packet of a network, and overwrites its headroom. Returns false if the link is full or has ended. */
    public boolean send(PacketBatch batch, int index, int vni) {
        try {
            if (endReason() != null || !writeRest()) {
                if (!isReservedForOther(vni)) {
                    reservedVni = vni;
                    reservedTicks = RESERVED_TICKS;
                }
                return false;
            }
            int at = batch.start(index) - PREFIX;
            int frame = PREFIX + batch.length(index);
            batch.memory().u16(at, batch.length(index));
            int accepted = sockets.write(socket(), batch.memory(), at, frame);
            batch.memory().get(at + accepted, rest, 0, frame - accepted);
            setRest(frame - accepted);
            written += frame;
            idleTicks = 0;
            if (frame >= LARGE_PACKET) {
                lastLarge[batch.flow(index) & FLOW_BUCKETS - 1] = written;
            }
            return true;
        } catch (IOException e) {
            end(e);
            return false;
        }
    }

    /** Returns whether the last frame is now complete. */
    private boolean writeRest() throws IOException {
        if (restBytes > 0) {
            int accepted = sockets.write(socket(), rest, restBytes);
            System.arraycopy(rest, accepted, rest, 0, restBytes - accepted);
            setRest(restBytes - accepted);
        }
        return restBytes == 0;
    }

    private void setRest(int bytes) throws IOException {
        restBytes = bytes;
        watch(SelectionKey.OP_READ | (bytes > 0 ? SelectionKey.OP_WRITE : 0));
    }

    @Override
    void onReady(PacketBatch batch) throws IOException {
        if (isWelcome) {
            var _ = writeRest();
            confirmed = readNumber() ? number() : confirmed;
        } else if (!isConnected) {
            isConnected = writeNumber(invitation.hello());
            watch(isConnected ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
        } else if (readNumber()) {
            if (number() != invitation.welcome()) {
                throw new ProtocolException("the handshake has failed");
            }
            LinkQuality.checkRoundTrip(sockets.minRoundTripMicros(socket()));
            isWelcome = true;
        }
    }

    @Override
    void tick() {
        reservedTicks = Math.max(0, reservedTicks - 1);
        if (++idleTicks > (isWelcome ? IDLE_TICKS : HANDSHAKE_TICKS)) {
            end(isWelcome ? "it is idle" : "TCP port " + invitation.port() + " does not respond");
        } else if (fault != null) {
            if (!hasUnconfirmed() || idleTicks > DRAIN_TICKS) {
                end(fault);
            }
        } else if (isWelcome && quality.tick()) {
            try {
                quality.check(written, confirmed, sockets.retransmissions(socket()));
            } catch (IOException e) {
                fault = e;
            }
        }
    }
}
