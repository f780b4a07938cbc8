package io.dunlin.common.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HexFormat;
import java.util.Random;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.junit.jupiter.api.Test;

class HkdfTest {
    private static final byte[] NONE = {};

    /** These are the test cases A.1 to A.3. */
    @Test
    void computesTheKeysOfRfc5869() {
        byte[] input = HexFormat.of().parseHex("0b".repeat(22));
        assertThat(HexFormat.of().formatHex(Hkdf.derive(range(0, 13), range(0xf0, 10), 42, input)))
                .isEqualTo("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf34007208d5b887185865");
        assertThat(HexFormat.of().formatHex(Hkdf.derive(range(0x60, 80), range(0xb0, 80), 82, range(0, 80))))
                .isEqualTo("b11e398dc80327a1c8e7f78c596a49344f012eda2d4efad8a050cc4c19afa97c59045a99cac7827271cb41c6"
                        + "5e590e09da3275600c2f09b8367793a9aca3db71cc30c58179ec3e87c14c01d5c1f3434f1d87");
        assertThat(HexFormat.of().formatHex(Hkdf.derive(NONE, NONE, 42, input)))
                .isEqualTo("8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d9d201395faa4b61a96c8");
    }

    @Test
    void computesTheSameKeysAsTheJdk() throws Exception {
        var random = new Random(5869);
        for (int i = 0; i < 300; i++) {
            byte[] salt = range(i, random.nextInt(3) * random.nextInt(50));
            byte[] info = range(i + 1, random.nextInt(3) * random.nextInt(50));
            byte[] first = range(i + 2, random.nextInt(1, 70));
            byte[] second = range(i + 3, random.nextInt(3) * 16);
            int length = i == 0 ? 255 * 32 : random.nextInt(1, 100);
            assertThat(Hkdf.derive(salt, info, length, first, second))
                    .isEqualTo(byJdk(salt, info, length, first, second));
        }
    }

    @Test
    void rejectsALengthThatTheBlockCounterCannotReach() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Hkdf.derive(NONE, NONE, 255 * 32 + 1, range(0, 16)))
                .withMessage("invalid key length of 8161 bytes: expected 1 to 8160");
    }

    private static byte[] byJdk(byte[] salt, byte[] info, int length, byte[]... inputs) throws Exception {
        var builder = HKDFParameterSpec.ofExtract().addSalt(salt);
        for (byte[] input : inputs) {
            builder.addIKM(input);
        }
        return KDF.getInstance("HKDF-SHA256").deriveData(builder.thenExpand(info, length));
    }

    private static byte[] range(int first, int length) {
        var bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (first + i);
        }
        return bytes;
    }
}
