package io.dunlin.ipsec.secret;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

class SecretBytesTest {
    @Test
    void closingWipesTheBytesAndRejectsFurtherUse() {
        var secret = new SecretBytes(new byte[] {1, 2, 3}, 2);
        MemorySegment stored = secret.use(segment -> segment);
        assertThat(secret.copy()).containsExactly(1, 2);

        secret.close();

        assertThat(stored.toArray(JAVA_BYTE)).containsExactly(0, 0);
        assertThatIllegalStateException().isThrownBy(secret::copy).withMessage("the key has been closed");
    }
}
