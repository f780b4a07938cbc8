package io.dunlin.links.protocol;

import static io.dunlin.links.protocol.FrameLog.describe;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FramesTest {
    private final LinkMemory memory = new LinkMemory(1 << 20, LinkMemory.BUFFER_SIZE);
    private final MemoryStream stream = new MemoryStream();
    private final AtomicLong now = new AtomicLong();
    private final FrameWriter writer = new FrameWriter(stream, FrameLog.session(true), memory, now::get);

    private static boolean offer(FrameWriter writer, byte[] packet) {
        return writer.offerPacket(MemorySegment.ofArray(packet), 0, packet.length);
    }

    private List<String> read(byte[] bytes) {
        return FrameLog.of(bytes, 1000, memory, true);
    }

    @Test
    void readsAFrameWhoseBodyIsTestCase14OfTheGcmSpecification() {
        String sixteenZeros = "cea7403d4d606b6e074ec5d3baf39d18" + "d0d1c8a799996bf0265b98b5d48ab919";
        assertThat(read(HexFormat.of().parseHex("020020" + sixteenZeros + "0100020708")))
                .as("the unknown subtype 0 is skipped")
                .containsExactly(describe("packet", new byte[] {7, 8}));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void whatIsAcceptedArrivesInOrderHoweverTheSocketSplitsIt(long seed) throws IOException {
        var random = new Random(seed);
        var packets = new ArrayList<String>();
        var messages = new ArrayList<String>();
        for (int i = 0; i < 1500; i++) {
            byte[] content = new byte[1 + random.nextInt(random.nextInt(10) == 0 ? 65_535 : 1500)];
            random.nextBytes(content);
            stream.room = random.nextInt(random.nextBoolean() ? 5 : 12_000);
            switch (random.nextInt(12)) {
                case 0 -> {
                    if (writer.offerMessage(content)) {
                        messages.add(describe("message", content));
                    }
                }
                case 1, 2 -> writer.flushPackets(true);
                case 3, 4, 5, 6 -> writer.write();
                default -> {
                    if (offer(writer, content)) {
                        packets.add(describe("packet", content));
                    }
                }
            }
        }
        stream.room = Integer.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            writer.write();
        }

        List<String> events = FrameLog.of(stream.written.toByteArray(), 1 + random.nextInt(100_000), memory, true);
        assertThat(events.stream().filter(event -> event.startsWith("packet")))
                .isNotEmpty()
                .isEqualTo(packets);
        assertThat(events.stream().filter(event -> !event.startsWith("packet")))
                .isNotEmpty()
                .isEqualTo(messages);
        assertThat(memory.messageBytes()).isZero();
    }

    @Test
    void messagesOvertakeWaitingPacketsAtTheNextFrameBoundary() throws IOException {
        offer(writer, new byte[100]);
        offer(writer, new byte[200]);
        stream.room = 50;
        assertThat(writer.flushPackets(true)).isTrue();
        writer.offerMessage(new byte[5]);
        writer.ping();
        stream.room = 1000;
        assertThat(writer.write()).isTrue();

        byte[] bytes = stream.written.toByteArray();
        List<String> expected = List.of(
                describe("packet", new byte[100]),
                "ping",
                describe("message", new byte[5]),
                describe("packet", new byte[200]));
        assertThat(read(bytes)).isEqualTo(expected);
        for (int length = 0; length < bytes.length; length++) {
            List<String> truncated = read(Arrays.copyOf(bytes, length));
            assertThat(truncated).hasSizeLessThan(4).isEqualTo(expected.subList(0, truncated.size()));
        }
    }

    @Test
    void dropsPacketsWhileOlderOnesHaveWaitedTooLong() throws IOException {
        stream.room = 0;
        offer(writer, new byte[100]);
        writer.flushPackets(true);
        writer.flushPackets(true);
        now.addAndGet(PacketQueue.MAX_DELAY_NANOS);
        assertThat(offer(writer, new byte[100])).isTrue();
        writer.flushPackets(true);
        assertThat(offer(writer, new byte[100])).isFalse();

        stream.room = 103;
        writer.write();
        assertThat(offer(writer, new byte[100])).isTrue();
    }

    @Test
    void aLinkHoldsAPacketQueueOnlyWhileItHasPackets() {
        var other = new FrameWriter(new MemoryStream(), FrameLog.session(true), memory, now::get);
        offer(writer, new byte[1]);
        assertThat(offer(other, new byte[1])).isFalse();
        writer.flushPackets(true);
        assertThat(offer(other, new byte[1])).isTrue();
        other.offerMessage(new byte[400_000]);
        other.release();
        assertThat(offer(writer, new byte[1])).isTrue();
        assertThat(memory.messageBytes()).isZero();
    }

    @Test
    void rejectsRepeatedAndAlteredFrames() {
        byte[] ping = FrameLog.encrypted(List.of(new byte[] {Frames.PING}));
        byte[] twice = Arrays.copyOf(ping, 2 * ping.length);
        System.arraycopy(ping, 0, twice, ping.length, ping.length);
        assertThat(read(twice)).containsExactly("ping", "error: the peer sent data that is not authentic");
        ping[3] ^= 1;
        assertThat(read(ping)).containsExactly("error: the peer sent data that is not authentic");
    }

    @ParameterizedTest
    @CsvSource({
        "0501, outside a message",
        "040000, invalid start",
        "040000000200 0400000001, invalid start",
        "04ffffffff, the maximum is",
        "0402000001, the maximum is",
        "04000000010000, beyond the end",
        "0401000000, dropped"
    })
    void rejectsInvalidFragments(String plaintexts, String outcome) {
        List<byte[]> frames = Arrays.stream(plaintexts.split(" "))
                .map(HexFormat.of()::parseHex)
                .toList();
        assertThat(read(FrameLog.encrypted(frames))).singleElement().asString().contains(outcome);
        assertThat(memory.messageBytes()).isZero();
    }

    @Test
    void aLinkWithoutAKeyAcceptsNoPackets() {
        assertThat(FrameLog.of(new byte[] {1, 0, 1, 9}, 10, memory, false))
                .singleElement()
                .asString()
                .contains("invalid frame");
    }
}
