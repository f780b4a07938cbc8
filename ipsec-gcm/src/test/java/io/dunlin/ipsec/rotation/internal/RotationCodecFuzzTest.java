package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Grant;

/**
 * Decodes arbitrary bytes as a message. They must be rejected with the documented exception, or re-encode to the same
 * bytes.
 */
class RotationCodecFuzzTest {
    @FuzzTest
    void readsAnyBytes(byte[] data) {
        RotationMessage message;
        try {
            message = RotationCodec.decode(data);
        } catch (MalformedMessageException e) {
            return;
        }
        assertThat(RotationCodec.encode(message)).isEqualTo(data);
        if (message instanceof Grant(RingKey key, long _)) {
            key.close();
        }
    }
}
