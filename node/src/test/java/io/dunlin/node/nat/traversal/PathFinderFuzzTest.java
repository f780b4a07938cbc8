package io.dunlin.node.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;

/** Feeds arbitrary bytes to a path finder, as the frames of a member that has valid keys. */
class PathFinderFuzzTest {
    /** The input is a sequence of frames, each after a byte that says how and when it arrives, and its length. */
    @FuzzTest
    void noAuthenticFrameMovesAPathToAnAddressThatNeverAnswered(byte[] input) {
        var liar = new LyingPeer(input.length % 2 == 0);
        var in = ByteBuffer.wrap(input);
        while (in.remaining() >= 2) {
            int how = Byte.toUnsignedInt(in.get());
            var bytes = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
            in.get(bytes);
            NextHop from = (how & 1) == 0 ? LyingPeer.LINK : new NextHop.Udp(IpAddress.parse("198.18.0.9"), how);
            long viaRelay = (how & 2) == 0 ? 0 : LyingPeer.ID + (how & 8);
            if ((how & 4) == 0) {
                liar.say(from, viaRelay, bytes);
            } else {
                liar.inject(from, viaRelay, bytes);
            }
            liar.pass((1L << (how >> 4)) - 1);
            assertThat(liar.kind()).isEqualTo(PeerRoute.Kind.LINK);
        }
    }
}
