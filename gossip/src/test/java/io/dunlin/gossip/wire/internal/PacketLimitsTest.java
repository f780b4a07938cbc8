package io.dunlin.gossip.wire.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message.Nack;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the limits of a packet: size, message count, nesting depth and decompressed size. */
class PacketLimitsTest {
    private final List<Message> out = new ArrayList<>();

    @Test
    void aCompoundHasUpTo255Messages() {
        List<byte[]> most = IntStream.range(0, 255)
                .mapToObj(i -> MessageCodec.encode(new Nack(i)))
                .toList();
        assertThat(plain().decode(plain().encode(most, false), (each, _) -> out.add(each)))
                .isNull();
        assertThat(out).hasSize(255);
        var more = new ArrayList<>(most);
        more.add(most.getFirst());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> plain().encode(more, false))
                .withMessage("cannot encode 256 messages in a packet: expected 1 to 255");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> plain().encode(List.of(), false))
                .withMessage("cannot encode 0 messages in a packet: expected 1 to 255");
    }

    @Test
    void aPacketIsNoLongerThanADatagram() {
        var codec = new PacketCodec("", KeyRing.of("k".repeat(16).getBytes(UTF_8)), false, new Random(1));
        byte[] longest = new byte[PacketCodec.MAX_PACKET - codec.overhead()];
        longest[0] = MessageType.USER;
        assertThat(codec.encode(List.of(longest), true)).hasSize(PacketCodec.MAX_PACKET);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(List.of(new byte[longest.length + 1]), true))
                .withMessage("65502 bytes plus 34 bytes of overhead exceed the maximum packet size of 65535");
        byte[] half = new byte[PacketCodec.MAX_PACKET / 2];
        assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(List.of(half, half, half), true));
        byte[] huge = new byte[PacketCodec.MAX_PACKET + 8];
        assertThatIllegalArgumentException().isThrownBy(() -> plain().encode(List.of(huge, half), true));
        assertThat(plain().decode(new byte[PacketCodec.MAX_PACKET + 1], (each, _) -> out.add(each)))
                .isEqualTo(Refused.TOO_LONG);
    }

    @Test
    void nestingHasACap() {
        byte[] nested = MessageCodec.encode(new Nack(1));
        for (int depth = 1; depth <= PacketCodec.MAX_NESTING; depth++) {
            nested = plain().encode(List.of(nested, new byte[] {MessageType.COMPOUND, 0}), false);
            if (depth < PacketCodec.MAX_NESTING) {
                assertThat(plain().decode(nested, (each, _) -> out.add(each))).isNull();
            }
        }
        assertThat(out).hasSize(PacketCodec.MAX_NESTING - 1);
        // the empty compound next to the message adds one level
        assertThat(plain().decode(nested, (each, _) -> out.add(each))).isEqualTo(Refused.NESTED_TOO_DEEP);
        byte[] compressed = new byte[1_000];
        for (int depth = 0; depth <= PacketCodec.MAX_NESTING; depth++) {
            compressed = new Compression().compress(compressed);
        }
        assertThat(plain().decode(compressed, (each, _) -> out.add(each))).isEqualTo(Refused.NESTED_TOO_DEEP);
    }

    @Test
    void theNumberOfMessagesHasACap() {
        byte[] empty = {MessageType.USER};
        byte[] many = plain().encode(Collections.nCopies(255, empty), false);
        assertThat(plain().decode(plain().encode(List.of(many, many), false), (each, _) -> out.add(each)))
                .isNull();
        assertThat(out).hasSize(PacketCodec.MAX_PARTS - 2);
        out.clear();
        assertThat(plain().decode(plain().encode(List.of(many, many, many), false), (each, _) -> out.add(each)))
                .isEqualTo(Refused.TOO_MANY_PARTS);
        assertThat(out).hasSize(PacketCodec.MAX_PARTS - 2);
        byte[] sixty = plain().encode(Collections.nCopies(60, many), false);
        out.clear();
        assertThat(plain().decode(sixty, (each, _) -> out.add(each))).isEqualTo(Refused.TOO_MANY_PARTS);
        assertThat(out.size()).isLessThanOrEqualTo(PacketCodec.MAX_PARTS);
    }

    @Test
    void rejectsDecompressionBombs() {
        byte[] bomb = new Compression().compress(new byte[PacketCodec.MAX_PACKET + 1]);
        assertThat(bomb.length).isLessThan(600);
        assertThat(plain().decode(bomb, (each, _) -> out.add(each))).isEqualTo(Refused.DECOMPRESSES_TOO_LARGE);
        // many small bombs fail too, because the budget is per packet
        byte[] third = new byte[PacketCodec.MAX_PACKET / 3];
        third[0] = MessageType.USER;
        byte[] small = new Compression().compress(third);
        assertThat(plain().decode(
                                plain().encode(List.of(small, small, small, small), false), (each, _) -> out.add(each)))
                .isEqualTo(Refused.DECOMPRESSES_TOO_LARGE);
        assertThat(out).hasSize(3);
    }

    @Test
    void failedDecompressionIsChargedToTheBudget() {
        byte[] third = new byte[PacketCodec.MAX_PACKET / 3];
        third[0] = MessageType.USER;
        byte[] codes = LzwTest.compress(third);
        byte[] broken = new MsgPackWriter(64 + codes.length)
                .type(MessageType.COMPRESSED)
                .map(1)
                .field(Field.BUF)
                .raw(codes, codes.length - 2)
                .toBytes();
        byte[] whole = new Compression().compress(third);

        assertThat(plain().decode(
                                plain().encode(List.of(broken, whole, whole, whole), false),
                                (each, _) -> out.add(each)))
                .isEqualTo(Refused.TRUNCATED);
        assertThat(out).hasSize(2);
    }

    private static PacketCodec plain() {
        return new PacketCodec("", null, false, new Random(1));
    }
}
