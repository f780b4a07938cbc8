package io.dunlin.links.envelope;

import static io.dunlin.links.envelope.Samples.ANNOUNCEMENT;
import static io.dunlin.links.envelope.Samples.ENVELOPE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.transport.internal.Transport.Framer;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.ZeroKeys;
import io.dunlin.gossip.wire.internal.KeyAnnouncement;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutingFormatsTest {
    /** Built with Python's struct and hmac modules, from the format in the Javadoc. */
    private static final byte[] SIGNED = HexFormat.of()
            .parseHex("e700000035000000000000000901b30000000000000001fffffffffffffffe000000036869"
                    + "400812dcd7cf726cc1bdf692f8f7e0a5");

    private final KeyRing ring = ZeroKeys.ring(16);
    private final PortFrameCodec codec = new PortFrameCodec("blue", ring);

    @Test
    void aNodeIdIsTheStartOfTheHashOfTheName() {
        assertThat(NodeIds.of("n1")).isEqualTo(0x676b8bb84ce7267dL); // from sha256sum
        assertThat(NodeIds.standIn(1).getAddress().getHostAddress()).isEqualTo("100:0:0:0:0:0:0:1");
    }

    @Test
    void aSignedFrameHasTheDocumentedBytes() throws ProtocolException {
        assertThat(codec.encode(new PortFrame.Signed(9, ENVELOPE))).isEqualTo(SIGNED);
        assertThat(codec.decode(SIGNED)).isEqualTo(new PortFrame.Signed(9, ENVELOPE));
        assertThat(PortFrameCodec.frameLength(SIGNED, 4)).isEqualTo(Framer.INCOMPLETE);
        assertThat(PortFrameCodec.frameLength(SIGNED, 5)).isEqualTo(SIGNED.length);
    }

    @Test
    void aFrameThatIsChangedOrTruncatedAnywhereIsRejected() {
        for (int i = 0; i < SIGNED.length; i++) {
            byte[] changed = SIGNED.clone();
            changed[i] ^= 1;
            byte[] truncated = Arrays.copyOf(SIGNED, i);
            assertThatThrownBy(() -> codec.decode(changed)).isInstanceOf(ProtocolException.class);
            assertThatThrownBy(() -> codec.decode(truncated)).isInstanceOf(ProtocolException.class);
        }
    }

    @Test
    void aFrameNeedsTheLabelAndAnInstalledKey() throws ProtocolException {
        assertThatThrownBy(() -> new PortFrameCodec("red", ring).decode(SIGNED)).isInstanceOf(ProtocolException.class);
        assertThatThrownBy(() -> new PortFrameCodec("blue", null).decode(SIGNED))
                .isInstanceOf(ProtocolException.class);

        var _ = ring.install(Samples.TOKEN.array());
        var _ = ring.use(Samples.TOKEN.array());
        assertThat(codec.decode(SIGNED)).isInstanceOf(PortFrame.Signed.class);

        var _ = ring.remove(new byte[16]);
        assertThatThrownBy(() -> codec.decode(SIGNED)).isInstanceOf(ProtocolException.class);
    }

    @Test
    void aLinkMessageMayGrowButNotShrink() throws ProtocolException {
        for (LinkMessage message : Samples.CONTROL_MESSAGES) {
            byte[] bytes = LinkMessageCodec.encode(message);
            assertThat(LinkMessageCodec.decode(bytes)).isEqualTo(message);
            assertThat(LinkMessageCodec.decode(Arrays.copyOf(bytes, bytes.length + 3)))
                    .isEqualTo(message);
            for (int length = 0; length < bytes.length; length++) {
                byte[] truncated = Arrays.copyOf(bytes, length);
                assertThatThrownBy(() -> LinkMessageCodec.decode(truncated)).isInstanceOf(ProtocolException.class);
            }
        }
    }

    @Test
    void anAnnouncementLiesBetweenTheApplicationsMetadataAndTheKeyIds() {
        var keys = new RotatingKeys(ring);
        keys.rotate(List.of(HexFormat.of().parseHex("01".repeat(32))));

        Bytes meta = keys.announce(ANNOUNCEMENT.appendTo(Bytes.utf8("A")));

        assertThat(KeyAnnouncement.strip(meta))
                .hasToString("41" + "01" + "010000000000000005" + "01040a0000011f0a" + "12" + "44527465");
        assertThat(RoutingAnnouncement.find(meta)).isEqualTo(ANNOUNCEMENT);
        assertThat(RoutingAnnouncement.applicationPart(meta)).isEqualTo(Bytes.utf8("A"));
    }

    @Test
    void theLongestAnnouncementFitsOrIsLeftOut() {
        var longest = new RoutingAnnouncement(true, Collections.nCopies(4, 1L), Collections.nCopies(4, Samples.V6));

        assertThat(longest.appendTo(Bytes.wrap(new byte[359])).length())
                .isEqualTo(Message.MAX_META - KeyAnnouncement.MAX_LENGTH);
        assertThat(longest.appendTo(Bytes.wrap(new byte[360])).length()).isEqualTo(360);
    }

    @Test
    void metadataThatOnlyEndsLikeAnAnnouncementIsKept() {
        for (String text : List.of("DRte", "xDRte", "abc\u0003DRte", "\u0000DRte")) {
            assertThat(RoutingAnnouncement.find(Bytes.utf8(text))).isNull();
            assertThat(RoutingAnnouncement.applicationPart(Bytes.utf8(text)).text())
                    .isEqualTo(text);
        }
    }
}
