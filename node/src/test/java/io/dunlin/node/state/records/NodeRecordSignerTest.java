package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class NodeRecordSignerTest {
    private static final NodeRecord RECORD = NodeRecord.of(4789, IpAddress.parse("192.0.2.2"), 4789, 1);

    private final NodeRecordSigner signer = new NodeRecordSigner(new DigestAuthenticator("a"));
    private final Bytes signed = signer.encode("a", 5, RECORD);

    private static Row row(String owner, long generation, byte[] value) {
        return new Row(NodeRecord.TABLE, owner, Bytes.wrap(value), owner, generation, 1);
    }

    @Test
    void aSignedRecordDecodesLikeAnUnsignedOne() {
        assertThat(NodeRecord.decode(signed)).contains(RECORD);
        assertThat(new NodeRecordSigner(PeerAuthenticator.NONE).encode("a", 5, RECORD))
                .isEqualTo(RECORD.encode());
    }

    @Test
    void aSignatureHoldsForOneSignerNameAndGeneration() {
        assertThat(signer.accepts(row("a", 5, signed.array()))).isTrue();
        var other = new NodeRecordSigner(new DigestAuthenticator("b"));
        assertThat(signer.accepts(row("a", 5, other.encode("a", 5, RECORD).array())))
                .isFalse();
        assertThat(signer.accepts(row("a", 5, signer.encode("b", 5, RECORD).array())))
                .isFalse();
        assertThat(signer.accepts(row("a", 6, signed.array()))).isFalse();
        assertThat(signer.accepts(row("a", 5, RECORD.encode().array()))).isFalse();
    }

    @Test
    void everyFlippedBitAndEveryTruncationIsRefused() {
        for (int i = 0; i < signed.length(); i++) {
            assertThat(signer.accepts(row("a", 5, Arrays.copyOf(signed.array(), i))))
                    .isFalse();
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] damaged = signed.array().clone();
                damaged[i] ^= (byte) (1 << bit);
                assertThat(signer.accepts(row("a", 5, damaged))).isFalse();
            }
        }
    }
}
