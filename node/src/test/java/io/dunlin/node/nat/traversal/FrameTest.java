package io.dunlin.node.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.routes.NextHop.Udp;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The golden bytes were computed from the documented formats with Python's {@code cryptography} package. */
class FrameTest {
    private static final byte[] PING_BYTES = HexFormat.of()
            .parseHex("0111223344556677880300000007020200000000000000000000ffffac11000212b520010db800000000000000000000"
                    + "000212b50100000000000000000000ffffc6120001c350");
    private static final byte[] PONG_BYTES = HexFormat.of()
            .parseHex("0211223344556677880100000000000000090100000000000000000000ffffc6120001c3500000000702020000000000"
                    + "0000000000ffffac11000212b520010db800000000000000000000000212b50100000000000000000000ffffc6120001"
                    + "c350");
    private static final byte[] ENCRYPTED_PING = HexFormat.of()
            .parseHex("50ca978112ca1bbdca00000000000000012dba01779c66ab69fb054dd7f5de3ae62ea32378a66ca8851de02a19a60153"
                    + "739cfdbc565d2279fb30514e487588b96bed9cb208460b5c38134145ab445f1354d0f3c2bb90a265456938a7965c109c"
                    + "5ed132af88927cc5");
    private static final long TICKET = 0x22f64dfb00eb7bL;

    private static final Udp MAPPED = new Udp(IpAddress.parse("198.18.0.1"), 50_000);
    private static final Frame.Offer OFFER = new Frame.Offer(
            7,
            2,
            List.of(new Udp(IpAddress.parse("172.17.0.2"), 4789), new Udp(IpAddress.parse("2001:db8::2"), 4789)),
            List.of(MAPPED));
    private static final Frame PING = new Frame.Ping(0x1122334455667788L, true, true, OFFER);
    private static final Frame PONG = new Frame.Pong(0x1122334455667788L, true, 9, MAPPED, OFFER);

    // The private keys consist of the bytes 1 and 2.
    private final KeyExchange a = new KeyExchange("a", () -> 0x0101010101010101L);
    private final KeyExchange b = new KeyExchange("b", () -> 0x0202020202020202L);
    private final FrameCipher sender = new FrameCipher(StandInAddress.of("a").low());
    private final FrameCipher receiver = new FrameCipher(StandInAddress.of("b").low());
    private final FrameCipher.Session out =
            sender.newSession(a.agree("b", ByteBuffer.wrap(b.publicKey())).orElseThrow());
    private final FrameCipher.Session in =
            receiver.newSession(b.agree("a", ByteBuffer.wrap(a.publicKey())).orElseThrow());

    @Test
    void framesKeysAndTicketsMatchTheGoldenBytes() {
        assertThat(PING.encode(0)).isEqualTo(PING_BYTES);
        assertThat(PONG.encode(0)).isEqualTo(PONG_BYTES);
        assertThat(Frame.decode(PONG_BYTES)).contains(PONG);
        assertThat(sender.encrypt(out, PING_BYTES)).isEqualTo(ENCRYPTED_PING);
        assertThat(receiver.decrypt(in, ENCRYPTED_PING)).contains(new FrameCipher.Received(PING, true));
        assertThat(out.keys.out().ticket())
                .isEqualTo(TICKET)
                .isEqualTo(in.keys.in().ticket());
        assertThat(out.keys.in().ticket())
                .isNotEqualTo(TICKET)
                .isEqualTo(in.keys.out().ticket());
    }

    @Test
    void paddingIsIgnoredAndTheLongestFrameFits() {
        var full = new Frame.Offer(
                -1, 255, Collections.nCopies(Frame.MAX_LOCAL, MAPPED), Collections.nCopies(Frame.MAX_MAPPED, MAPPED));
        var longest = new Frame.Pong(1, false, 2, MAPPED, full);

        assertThat(longest.encode(0)).hasSize(Frame.MAX_LENGTH);
        assertThat(longest.encode(1400)).hasSize(1400);
        assertThat(Frame.decode(longest.encode(1400))).contains(longest);
    }

    @Test
    void truncatedFramesAndTooManyCandidatesAreRejected() {
        for (byte[] bytes : List.of(PING_BYTES, PONG_BYTES)) {
            for (int length = 0; length < bytes.length; length++) {
                assertThat(Frame.decode(Arrays.copyOf(bytes, length))).isEmpty();
            }
        }
        var tooMany = new Frame.Offer(0, 0, Collections.nCopies(Frame.MAX_LOCAL + 1, MAPPED), List.of());
        assertThat(Frame.decode(new Frame.Ping(1, false, false, tooMany).encode(0)))
                .isEmpty();
    }

    @Test
    void aChangedTruncatedOrReflectedFrameIsRejected() {
        for (int i = 0; i < ENCRYPTED_PING.length; i++) {
            byte[] changed = ENCRYPTED_PING.clone();
            changed[i] ^= 2;
            assertThat(receiver.decrypt(in, changed)).isEmpty();
            byte[] truncated = Arrays.copyOf(ENCRYPTED_PING, i);
            assertThat(FrameCipher.sender(truncated) == 0
                            || receiver.decrypt(in, truncated).isEmpty())
                    .isTrue();
        }
        assertThat(sender.decrypt(out, ENCRYPTED_PING)).isEmpty();
        assertThat(receiver.decrypt(in, ENCRYPTED_PING))
                .as("forgeries do not advance the window")
                .isPresent();
    }

    @Test
    void aLateFrameIsAcceptedOnceAndOnlyWithinTheWindow() {
        List<byte[]> frames = Stream.generate(() -> sender.encrypt(out, PING_BYTES))
                .limit(FrameCipher.WINDOW + 2)
                .toList();

        assertThat(receiver.decrypt(in, frames.getLast())).isPresent();
        assertThat(receiver.decrypt(in, frames.getLast())).isEmpty();
        assertThat(receiver.decrypt(in, frames.get(2))).contains(new FrameCipher.Received(PING, false));
        assertThat(receiver.decrypt(in, frames.get(2))).isEmpty();
        assertThat(receiver.decrypt(in, frames.getFirst())).isEmpty();
    }

    @Test
    void aPeerThatLeavesAndReturnsDoesNotCauseANonceToRepeat() {
        assertThat(receiver.decrypt(in, sender.encrypt(out, PING_BYTES))).isPresent();

        assertThat(receiver.decrypt(in, sender.encrypt(sender.newSession(out.keys), PING_BYTES)))
                .isPresent();
    }

    @Test
    void aPublicKeyOfSmallOrderOrWrongLengthYieldsNoKeys() {
        assertThat(a.agree("b", ByteBuffer.allocate(32))).isEmpty();
        assertThat(a.agree("b", ByteBuffer.wrap(b.publicKey(), 0, 31))).isEmpty();
    }
}
