package io.dunlin.ipsec.exchange;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class FragmentsTest {
    /** The check input of CRC-32C, whose checksum is e3069283. */
    private static final byte[] MESSAGE = "123456789".getBytes(US_ASCII);

    private final List<byte[]> parts = Fragments.split(MESSAGE, 11);
    private final Fragments receiver = new Fragments();

    @Test
    void hasTheDocumentedFormat() {
        assertThat(parts)
                .extracting(HexFormat.of()::formatHex)
                .containsExactly("020003e306928331323334", "020103e306928335363738", "020203e306928339");
    }

    @Test
    void reassemblesInAnyOrderAndDespiteDuplicates() {
        for (int index : new int[] {2, 0, 2, 0}) {
            assertThat(receiver.add(parts.get(index))).isNull();
        }
        assertThat(receiver.add(parts.get(1))).isEqualTo(MESSAGE);
    }

    @Test
    void aTruncatedFragmentYieldsNoMessage() {
        for (int length = 0; length < parts.getFirst().length; length++) {
            byte[] truncated = Arrays.copyOf(parts.getFirst(), length);
            if (Fragments.isValid(truncated)) {
                assertThat(receiver.add(truncated)).isNull();
                assertThat(receiver.add(parts.get(1))).isNull();
                assertThat(receiver.add(parts.get(2))).isNull();
            }
        }
    }
}
