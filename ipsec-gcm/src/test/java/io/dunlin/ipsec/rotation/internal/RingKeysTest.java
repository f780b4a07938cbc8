package io.dunlin.ipsec.rotation.internal;

import static io.dunlin.ipsec.rotation.internal.TestKeys.K1;
import static io.dunlin.ipsec.rotation.internal.TestKeys.K2;
import static io.dunlin.ipsec.rotation.internal.TestKeys.keyId;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringKey;
import static io.dunlin.ipsec.rotation.internal.TestKeys.ringOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RingKeysTest {
    private final KeyRing ring = ringOf(K1, K2);

    @Test
    void acceptsOnlyNewerKeysAndAtMostEight() {
        KeyRing full =
                ringOf(LongStream.rangeClosed(1, 8).mapToObj(TestKeys::keyId).toArray(KeyId[]::new));

        assertThatThrownBy(() -> ring.with(ringKey(K2), 0))
                .hasMessage("ring key %s cannot be added to key ring [%s, %s] current %s", K2, K1, K2, K1);
        assertThatThrownBy(() -> full.with(ringKey(keyId(9)), 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void closingWipesEveryKey() {
        assertThat(ring.keys()).noneMatch(TestKeys::isWiped);
        ring.close();
        assertThat(ring.keys()).allMatch(TestKeys::isWiped);
    }

    @Test
    void subkeysAreListedNewestFirstAndDependOnTheKeyAndThePurpose() {
        List<byte[]> subkeys = ring.derived("gossip");

        assertThat(subkeys)
                .containsExactly(ringKey(K2).derive("gossip"), ringKey(K1).derive("gossip"));
        assertThat(subkeys.getFirst())
                .isNotEqualTo(subkeys.getLast())
                .isNotEqualTo(ring.derived("other").getFirst());
    }

    @Test
    void aKeyHasTheLengthOfAes128OrAes256AndWipesItsSource() {
        byte[] source = bytes(32, 1);

        assertThat(new RingKey(K1, source).copy()).isEqualTo(bytes(32, 1));
        assertThat(source).containsOnly(0);
        assertThatThrownBy(() -> new RingKey(K1, bytes(24, 1))).hasMessageContaining("24 bytes");
    }

    @Test
    void aMixedPairKeyDependsOnTheClusterKeyAndWipesTheSecret() {
        byte[] secret = bytes(64, 2);

        assertThat(ringKey(K1).mix(secret, bytes(32, 3)).copy())
                .hasSize(16)
                .isNotEqualTo(ringKey(K2).mix(bytes(64, 2), bytes(32, 3)).copy());
        assertThat(secret).containsOnly(0);
    }

    @Test
    void anIndependentPairKeyDependsOnTheSecretButNotOnTheClusterKey() {
        assertThat(ringKey(K1).replace(bytes(64, 2), bytes(32, 3), 32).copy())
                .hasSize(32)
                .isEqualTo(ringKey(K2).replace(bytes(64, 2), bytes(32, 3), 32).copy())
                .isNotEqualTo(
                        ringKey(K1).replace(bytes(64, 4), bytes(32, 3), 32).copy());
    }

    private static byte[] bytes(int length, int value) {
        var bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    @Test
    void aReplacedKeyNeverBecomesCurrentAgain() {
        KeyRing promoted = ring.promote(K2);

        assertThatThrownBy(() -> promoted.promote(K1)).isInstanceOf(IllegalArgumentException.class);
    }
}
