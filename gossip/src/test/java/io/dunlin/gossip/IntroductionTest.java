package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IntroductionTest {
    private final Introduction sample = new Introduction("db", 7, false, true, Set.of(1), Set.of(-2));
    private final byte[] bytes = HexFormat.of().parseHex("44496e7402000000070264620001000000010001fffffffe");

    @Test
    void theFormatIsFixedAndCanGrow() {
        assertThat(sample.encode().array()).isEqualTo(bytes);
        assertThat(Introduction.decode(Bytes.wrap(Arrays.copyOf(bytes, 99)))).isEqualTo(sample);
    }

    @Test
    void aTruncatedOneIsIgnored() {
        for (int length = 0; length < bytes.length; length++) {
            assertThat(Introduction.decode(Bytes.wrap(Arrays.copyOf(bytes, length))))
                    .isNull();
        }
    }
}
