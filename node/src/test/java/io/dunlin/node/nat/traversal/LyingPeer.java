package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A path finder whose only peer is a member that can send any authentic frame. The two have a link. */
final class LyingPeer implements PathFinder.Output {
    static final NextHop.Udp OWN_ADDRESS = new NextHop.Udp(IpAddress.parse("192.168.1.2"), 4789);
    static final IpAddress OVERLAY_ADDRESS = IpAddress.parse("10.0.1.5");
    static final long ID = StandInAddress.of("liar").low();
    static final NextHop LINK = new NextHop.OverLink(ID);

    final PathFinder finder = new PathFinder("self", new SplittableRandom(1), this, 0);

    /** The destination of each frame that the path finder has sent over UDP. */
    final List<NextHop.Udp> targets = new ArrayList<>();

    int framesOverLink;

    private final FrameCipher cipher = new FrameCipher(ID);
    private final FrameCipher.Session session;
    private long nowNanos;
    private long dueNanos;

    LyingPeer(boolean isOutboundOnly) {
        var keys = new KeyExchange("liar", new SplittableRandom(2));
        session = cipher.newSession(
                keys.agree("self", ByteBuffer.wrap(finder.publicKey())).orElseThrow());
        List<NextHop.Udp> listening =
                isOutboundOnly ? List.of() : List.of(new NextHop.Udp(IpAddress.parse("198.18.0.1"), 4789));
        var peer = new Peer(
                "liar",
                StandInAddress.of("liar"),
                ByteBuffer.wrap(keys.publicKey()),
                listening,
                isOutboundOnly,
                List.of(),
                true,
                true,
                1500);
        finder.setSelf(new Self(true, List.of(OWN_ADDRESS), List.of(), 1500), 0);
        finder.setPeers(List.of(peer), 0);
        finder.linkUp("liar", 0);
        dueNanos = finder.tick(0);
    }

    void say(NextHop from, long viaRelay, byte[] plaintext) {
        inject(from, viaRelay, cipher.encrypt(session, plaintext));
    }

    void inject(NextHop from, long viaRelay, byte[] frame) {
        finder.frame(from, viaRelay, frame, nowNanos);
        dueNanos = finder.tick(nowNanos);
    }

    void pass(long millis) {
        nowNanos += millis * SimulatedInternet.MILLI;
        while (dueNanos <= nowNanos) {
            dueNanos = finder.tick(dueNanos);
        }
    }

    PeerRoute.Kind kind() {
        return finder.path("liar").orElseThrow().kind();
    }

    @Override
    public void routes(List<PeerRoute> routes) {}

    @Override
    public void send(NextHop hop, byte[] frame, int ttl) {
        if (hop instanceof NextHop.Udp target) {
            targets.add(target);
        } else {
            framesOverLink++;
        }
    }

    @Override
    public void sendRelayed(NextHop hop, long ticket, long destination, byte[] frame) {
        send(hop, frame, 0);
    }

    @Override
    public void wantLink(String name) {}

    @Override
    public boolean mayProbe(IpAddress address) {
        return !address.equals(OVERLAY_ADDRESS);
    }
}
