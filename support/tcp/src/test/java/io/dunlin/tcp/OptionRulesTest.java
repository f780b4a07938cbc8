package io.dunlin.tcp;

import static io.dunlin.tcp.ScriptedPeer.HOST;
import static io.dunlin.tcp.ScriptedPeer.PEER;
import static io.dunlin.tcp.ScriptedPeer.PEER_FIRST;
import static io.dunlin.tcp.ScriptedPeer.PORT;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_ACK;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_RST;
import static io.dunlin.vxlan.wire.internal.TcpHeader.FLAG_SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests options and checksums (RFC 9293 sections 3.1, 3.2 and 3.7, and RFC 7323), segment by segment. */
class OptionRulesTest {
    private static final int FIRST = PEER_FIRST + 1;
    private static final int SEGMENT = 1460;
    private static final byte[] DATA = new byte[200_000];

    private final ScriptedPeer script = new ScriptedPeer();

    private int firstSegmentWith(int... options) {
        script.rawOptions = options;
        script.establish(0xffff).write(DATA, 0, 5000);
        return script.next().dataLength;
    }

    private Segment answerToSyn() {
        var _ = script.tcp.listen(null, PORT, 5, () -> {});
        return script.take(FLAG_SYN, PEER_FIRST, 0, 1000, 0).next();
    }

    @Test
    void anUnalignedOptionAfterAnUnknownOneIsRead() {
        assertThat(firstSegmentWith(99, 3, 0, 2, 4, 3, 232, 0)).isEqualTo(1000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 200})
    void anIllegalLengthEndsTheOptions(int length) {
        assertThat(firstSegmentWith(99, length, 1, 1, 2, 4, 3, 232)).isEqualTo(536);
    }

    @Test
    void theDefaultSegmentSizeDependsOnTheIpVersion() {
        assertThat(firstSegmentWith()).isEqualTo(536);
        assertThat(new SegmentOptions().maximumSegmentOrDefault(false)).isEqualTo(1220);
    }

    @Test
    void aSegmentFitsTheDeviceTogetherWithItsOptions() {
        assertThat(firstSegmentWith(2, 4, 35, 0, 1, 1, 8, 10, 0, 0, 0, 1, 0, 0, 0, 0))
                .isEqualTo(1500 - 40 - 12);
    }

    @Test
    void onlyASynHasTheMssAndTheWindowScale() {
        script.dial();
        Segment syn = script.next();
        assertThat(syn.options.maximumSegment).isEqualTo(1460);
        assertThat(syn.options.windowShift).isEqualTo(7);
        assertThat(syn.options.hasTimestamps).isTrue();
        assertThat(syn.options.echo).isZero();
        script.scalesWindows = true;
        Segment ack = script.take(FLAG_SYN | FLAG_ACK, PEER_FIRST, syn.sequence + 1, 1000, 0)
                .next();
        assertThat(ack.options.maximumSegment).isZero();
        assertThat(ack.options.windowShift).isNegative();
        assertThat(syn.window).as("not scaled").isEqualTo(0xffff);
        assertThat(ack.window << 7).isEqualTo(TcpStack.INITIAL_WINDOW);
    }

    @Test
    void aSynAckHasOnlyTheOptionsThatWereOffered() {
        script.offersSack = false;
        SegmentOptions options = answerToSyn().options;
        assertThat(options.windowShift).isNegative();
        assertThat(options.hasTimestamps).isFalse();
        assertThat(options.isSackPermitted).isFalse();
    }

    @Test
    void aWindowScaleAbove14CountsAs14AndOnlyInTheSyn() {
        script.rawOptions = new int[] {1, 3, 3, 20};
        TcpConnection connection = script.establish(0);
        script.rawOptions = new int[] {1, 3, 3, 0};
        connection.write(DATA, 0, DATA.length);
        int sent = 0;
        for (int i = 0; i < 10; i++) {
            script.take(FLAG_ACK, FIRST, script.own + sent, 1, 0);
            int flight = script.all().stream().mapToInt(Segment::length).sum();
            assertThat(flight).isBetween(i < 3 ? 1 : 15_000, 1 << 14);
            sent += flight;
        }
    }

    @Test
    void aWindowAbove32767IsUnsigned() {
        script.establish(0x8000).write(DATA, 0, DATA.length);
        assertThat(script.waiting()).isEqualTo(10);
    }

    private static byte[] synPacket() {
        var packets = new ArrayList<byte[]>();
        var peer = new TcpStack(List.of(PEER), 1500, new Random(2), (packet, n) -> packets.add(packet.toArray(0, n)));
        var _ = peer.connect(HOST, PORT, 0, () -> {});
        return packets.getFirst();
    }

    @Test
    void ipOptionsAreSkipped() {
        byte[] plain = synPacket();
        var syn = Memory.of(new byte[plain.length + 4]);
        syn.put(0, plain, 0, 20);
        syn.put(24, plain, 20, plain.length - 20);
        syn.u8(0, 0x46);
        syn.u16(2, syn.size());
        syn.i32(20, 0x94040000); // Router Alert (RFC 2113)
        syn.u16(10, 0);
        syn.u16(10, InternetChecksum.finish(InternetChecksum.sum(syn, 0, 24)));
        script.tcp.take(syn, syn.size(), 0);
        assertThat(script.next().has(FLAG_RST)).isTrue();
    }

    @Test
    void aSegmentWithAWrongChecksumIsIgnored() {
        byte[] syn = synPacket();
        syn[24] ^= 1;
        script.tcp.take(Memory.of(syn), syn.length, 0);
        script.assertSilent();
        syn[24] ^= 1;
        script.tcp.take(Memory.of(syn), syn.length, 0);
        assertThat(script.next().has(FLAG_RST)).isTrue();
    }

    @Test
    void everySegmentHasAMillisecondTimestampOnceItIsNegotiated() {
        script.timestamp = 100;
        TcpConnection connection = script.establish(1000);
        connection.write(DATA, 0, 10);
        int first = script.next().options.timestamp;
        script.advanceTime(25).acknowledge(10);
        connection.end();
        assertThat(script.next().options.timestamp - first).isEqualTo(25);
    }

    @Test
    void aTimestampThatWasNotNegotiatedIsIgnored() {
        TcpConnection connection = script.establish(1000);
        script.timestamp = -5;
        Segment ack =
                script.take(FLAG_ACK, FIRST, script.own, 1000, 2 * SEGMENT).next();
        assertThat(ack.options.hasTimestamps).isFalse();
        assertThat(connection.available()).isEqualTo(2 * SEGMENT);
    }

    @Test
    void aDelayedAckEchoesTheFirstSegmentThatItCovers() {
        script.timestamp = 100;
        script.establish(1000);
        script.timestamp = 110;
        script.take(FLAG_ACK, FIRST, script.own, 1000, 10);
        script.timestamp = 120;
        script.take(FLAG_ACK, FIRST + 10, script.own, 1000, 10);
        assertThat(script.advanceTime(40).next().options.echo).isEqualTo(110);
    }

    @Test
    void theSegmentThatFillsAGapIsEchoedButNotTheOneAfterTheGap() {
        script.timestamp = 100;
        script.establish(1000);
        script.timestamp = 110;
        assertThat(script.take(FLAG_ACK, FIRST + 10, script.own, 1000, 10).next().options.echo)
                .isEqualTo(100);
        script.timestamp = 120;
        assertThat(script.take(FLAG_ACK, FIRST, script.own, 1000, 10).next().options.echo)
                .isEqualTo(120);
    }

    @Test
    void aResetWithAnOldTimestampIsAccepted() {
        script.timestamp = 100;
        TcpConnection connection = script.establish(1000);
        script.timestamp = 50;
        script.take(FLAG_RST, FIRST, 0, 0, 0);
        assertThat(connection.failure()).isEqualTo(TcpFailure.RESET);
    }
}
