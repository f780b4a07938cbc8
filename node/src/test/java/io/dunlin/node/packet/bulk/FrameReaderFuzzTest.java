package io.dunlin.node.packet.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Reads an arbitrary stream in arbitrary pieces, and compares the packets with those of a simple parser. */
class FrameReaderFuzzTest {
    private static final PacketBatch BATCH = new PacketBatch(2, 65_535);

    @FuzzTest
    void theSizesOfTheReadsDoNotMatter(byte[] input) throws IOException {
        var _ = Invitation.read(Memory.of(input), 0, input.length);
        var random = new Random(Arrays.hashCode(input));
        var stream = ByteBuffer.wrap(input);
        FrameReader.Source pieces = (into, at, bytes) -> {
            var piece = new byte[Math.min(Math.min(bytes, stream.remaining()), random.nextInt(2 * bytes + 1))];
            stream.get(piece);
            into.put(at, piece);
            return piece.length;
        };
        var reader = new FrameReader(pieces, IpAddress.parse("192.0.2.1"));
        var packets = new ArrayList<byte[]>();
        while (stream.hasRemaining()) {
            BATCH.clear();
            try {
                reader.read(BATCH);
            } catch (ProtocolException _) {
                stream.position(stream.limit());
            }
            for (int i = 0; i < BATCH.count() && !BATCH.isDropped(i); i++) {
                packets.add(BATCH.memory().toArray(BATCH.start(i), BATCH.length(i)));
            }
        }
        assertThat(packets).containsExactlyElementsOf(parse(ByteBuffer.wrap(input)));
    }

    private static List<byte[]> parse(ByteBuffer stream) {
        var packets = new ArrayList<byte[]>();
        while (stream.remaining() > 2) {
            var packet = new byte[stream.getChar()];
            if (packet.length == 0 || packet.length > stream.remaining() || stream.get(stream.position()) >= 0) {
                break;
            }
            stream.get(packet);
            packets.add(packet);
        }
        return packets;
    }
}
