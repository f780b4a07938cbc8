package io.dunlin.node.packet.path;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.packet.routes.ControlListener;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PacketLink;
import io.dunlin.node.packet.routes.PathTable;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.node.packet.routes.RelayLimits;
import io.dunlin.node.packet.routes.RelayTarget;
import io.dunlin.node.packet.transit.ControlSender;
import io.dunlin.node.packet.transit.LinkInbox;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node with paths that runs on the test thread. Member N has the node ID N, the stand-in address {@code 100::N} as its
 * VTEP, and an endpoint at 10.0.0.(10 + N) and fd00::1N in a plain and in an encrypted network. It has security
 * associations with all other members, and starts without routes.
 */
final class Member implements AutoCloseable {
    static final int PLAIN = 7;
    static final int SECRET = 8;
    static final int CLUSTER_PORT = 4789;
    static final int PATH_MTU = 1472;
    private static final int MEMBERS = 4;

    /** A control frame as the listener received it, in hexadecimal. */
    record Frame(NextHop from, long viaRelay, String bytes) {}

    final int id;
    final UdpBatchSocket socket;
    final StandIns standIns = new StandIns();
    final PathTable paths;
    final PathFixture node;
    final LinkInbox inbox;
    final List<Frame> frames = new ArrayList<>();
    final List<String> tokens = new ArrayList<>();
    private final Map<Long, PeerRoute> routes = new HashMap<>();

    Member(int id, UdpBatchSocket socket) {
        this.id = id;
        this.socket = socket;
        paths = new PathTable(id);
        paths.setRelayLimits(new RelayLimits(100, RelayLimits.UNLIMITED_RATE));
        paths.setControlListener(new ControlListener() {
            @Override
            public void frame(NextHop from, long viaRelay, byte[] frame) {
                frames.add(new Frame(from, viaRelay, HexFormat.of().formatHex(frame)));
            }

            @Override
            public void dialBack(byte[] token) {
                tokens.add(HexFormat.of().formatHex(token));
            }
        });
        node = new PathFixture(socket, new StandInSocket(socket, standIns, CLUSTER_PORT), 65_535, paths)
                .network(PLAIN, 1450)
                .network(SECRET, 1408, true)
                .local(PLAIN, "plain", ipv4(id), ipv6(id))
                .local(SECRET, "secret", ipv4(id), ipv6(id));
        for (int other = 1; other <= MEMBERS; other++) {
            if (other != id) {
                node.remote(PLAIN, vtep(other).toString(), ipv4(other), ipv6(other));
                node.remote(SECRET, vtep(other).toString(), ipv4(other), ipv6(other));
            }
        }
        node.esp.adopt(associations(), Associations.fastest());
        inbox = new LinkInbox(node.counters);
    }

    SecurityAssociations associations() {
        SecurityAssociations all = SecurityAssociations.NONE;
        for (int other = 1; other <= MEMBERS; other++) {
            all = all.and(Associations.with(vtep(other).toString(), spi(id, other), spi(other, id)));
        }
        return all;
    }

    static int spi(int from, int to) {
        return 0x8000_0000 | from << 4 | to;
    }

    /** Returns the ticket of a hop. Its highest byte is not part of a relay header. */
    static long ticket(long from, long to) {
        return 0xeeaa_bbcc_dd00_0000L | from << 8 | to;
    }

    static IpAddress vtep(int id) {
        return new IpAddress(StandInAddress.PREFIX, id);
    }

    static String ipv4(int id) {
        return "10.0.0.1" + id;
    }

    static String ipv6(int id) {
        return "fd00::1" + id;
    }

    /** Returns a relay header followed by the payload. */
    static byte[] relayed(int type, long ticket, long destination, byte[] payload) {
        return ByteBuffer.allocate(16 + payload.length)
                .putLong(ticket)
                .put(0, (byte) type)
                .putLong(destination)
                .put(payload)
                .array();
    }

    NextHop.Udp udp() {
        return new NextHop.Udp(
                IpAddress.of(socket.localAddress().getAddress()),
                socket.localAddress().getPort());
    }

    Member route(int to, Kind kind, @Nullable NextHop hop, long relay, int mtu) {
        return route(new PeerRoute(to, vtep(to), kind, hop, relay, ticket(id, to), ticket(to, id), mtu));
    }

    Member route(PeerRoute route) {
        routes.put(route.node(), route);
        paths.replace(routes.values());
        return this;
    }

    /** Sets up punched routes in both directions. */
    Member punch(Member other) {
        other.route(id, Kind.PUNCHED, udp(), 0, PATH_MTU);
        return route(other.id, Kind.PUNCHED, other.udp(), 0, PATH_MTU);
    }

    /** Opens a link, and sets up routes over it in both directions. */
    Member link(Member other) {
        paths.setLink(other.id, linkTo(other));
        other.paths.setLink(id, other.linkTo(this));
        other.route(id, Kind.LINK, new NextHop.OverLink(id), 0, PATH_MTU);
        return route(other.id, Kind.LINK, new NextHop.OverLink(other.id), 0, PATH_MTU);
    }

    PacketLink linkTo(Member other) {
        return new PacketLink() {
            @Override
            public boolean offerPacket(MemorySegment segment, long offset, int length) {
                other.inbox.offer(id, segment, offset, length);
                return true;
            }

            @Override
            public void flushPackets() {}
        };
    }

    /** Routes packets for a member through a relay, to which this member already has a route. */
    Member through(Member relay, Member to) {
        return route(to.id, Kind.RELAYED, hopTo(relay), relay.id, PATH_MTU);
    }

    private NextHop hopTo(Member other) {
        PeerRoute route = routes.get((long) other.id);
        NextHop hop = route == null ? null : route.hop();
        if (hop == null) {
            throw new AssertionError("no route to member " + other.id);
        }
        return hop;
    }

    byte[] packetTo(Member other, int payload) {
        return Ipv4Packet.of(ipv4(id), ipv4(other.id))
                .carrying(Transport.udp(1000, 2000, Frames.payload(payload)))
                .bytes();
    }

    /** Returns the VXLAN datagram that carries a packet of the plain network to another member. */
    byte[] vxlanTo(Member other, byte[] packet) {
        return Frames.vxlan(PLAIN, Frames.ethernet(Frames.macOf(ipv4(other.id)), Frames.macOf(ipv4(id)), packet));
    }

    void send(byte[] packet) {
        node.send("plain", PLAIN, packet);
    }

    void sendControl(NextHop hop, @Nullable RelayTarget target, int... frame) {
        byte[] datagram = ControlSender.datagramOf(target, Frames.bytes(frame));
        node.transit.controlSender().send(node.outboundBatch, hop, datagram, 0);
    }

    /** Sends arbitrary bytes from this member's socket. */
    void sendRaw(Member to, byte[] datagram) {
        PacketBatch batch = node.outboundBatch;
        batch.clear();
        batch.memory().put(batch.nextStart(), datagram);
        batch.setPeer(
                batch.append(datagram.length),
                to.udp().address().high(),
                to.udp().address().low());
        batch.setPeerPort(0, to.udp().port());
        socket.send(batch, 0, 1);
    }

    /** Queues arbitrary bytes as if they had arrived over the link with a member. */
    void offerFromLink(int from, byte[] datagram) {
        inbox.offer(from, MemorySegment.ofArray(datagram), 0, datagram.length);
    }

    /** Takes the datagrams at the socket without processing them. */
    List<byte[]> takeRaw() throws IOException {
        PacketBatch batch = node.inboundBatch;
        var datagrams = new ArrayList<byte[]>();
        for (batch.clear(); socket.receive(batch) > 0; batch.clear()) {
            for (int i = 0; i < batch.count(); i++) {
                datagrams.add(batch.memory().toArray(batch.start(i), batch.length(i)));
            }
        }
        return datagrams;
    }

    /** Processes everything that waits at the socket and in the link inbox. */
    Member receive() {
        node.receive();
        while (node.inbound.run(inbox, node.table, null, node.now) > 0) {
            // drain the inbox
        }
        return this;
    }

    List<byte[]> arrived() {
        return receive().node.arrived("plain");
    }

    Map<DropReason, Long> drops() {
        return node.counters.drops();
    }

    @Override
    public void close() {
        node.close();
        socket.close();
    }
}
