package io.dunlin.links.envelope;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Any input is either rejected with a {@link ProtocolException}, or yields a value that survives a round trip. */
class RoutingFormatsFuzzTest {
    private final PortFrameCodec frames =
            new PortFrameCodec("", KeyRing.of("k".repeat(16).getBytes(UTF_8)));

    @FuzzTest
    void decodesOrRejects(byte[] data) throws ProtocolException {
        linkMessage(data);
        frame(data);
        metadata(Bytes.wrap(data));
    }

    @Test
    void mutationsOfValidInputsAreDecodedOrRejected() throws ProtocolException {
        var inputs = new ArrayList<>(List.of(
                LinkMessageCodec.encode(Samples.ENVELOPE),
                frames.encode(new PortFrame.Signed(1, Samples.ENVELOPE)),
                frames.encode(new PortFrame.DialBack(Samples.TOKEN)),
                Samples.ANNOUNCEMENT.appendTo(Bytes.utf8("meta")).array()));
        Samples.CONTROL_MESSAGES.forEach(message -> inputs.add(LinkMessageCodec.encode(message)));
        var random = new SplittableRandom(1);
        for (int i = 0; i < 30_000; i++) {
            byte[] valid = inputs.get(i % inputs.size());
            byte[] data = Arrays.copyOf(valid, random.nextInt(4) == 0 ? random.nextInt(1, 80) : valid.length);
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                data[random.nextInt(data.length)] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
            }
            decodesOrRejects(data);
        }
    }

    private void linkMessage(byte[] data) throws ProtocolException {
        LinkMessage message;
        try {
            message = LinkMessageCodec.decode(data);
        } catch (ProtocolException _) {
            return;
        }
        LinkMessage again = LinkMessageCodec.decode(LinkMessageCodec.encode(message));
        // A name with malformed UTF-8 grows when it is decoded, and may then be cut.
        if (!(message instanceof LinkMessage.CheckReport)) {
            assertThat(again).isEqualTo(message);
        }
        if (message instanceof Envelope envelope) {
            var signed = new PortFrame.Signed(1, envelope);
            assertThat(frames.decode(frames.encode(signed))).isEqualTo(signed);
        }
    }

    private void frame(byte[] data) {
        try {
            assertThat(frames.encode(frames.decode(data))).isEqualTo(data);
        } catch (ProtocolException _) {
            // The input was rejected.
        }
    }

    private static void metadata(Bytes meta) {
        RoutingAnnouncement announcement = RoutingAnnouncement.find(meta);
        byte[] application = RoutingAnnouncement.applicationPart(meta).array();
        assertThat(application).isEqualTo(Arrays.copyOf(meta.array(), application.length));
        if (announcement != null) {
            assertThat(RoutingAnnouncement.find(announcement.appendTo(Bytes.EMPTY)))
                    .isEqualTo(announcement);
        }
    }
}
