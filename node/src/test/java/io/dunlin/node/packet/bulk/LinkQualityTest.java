package io.dunlin.node.packet.bulk;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class LinkQualityTest {
    @Test
    void acceptsTheRoundTripBetweenZonesButNotBetweenRegions() throws IOException {
        LinkQuality.checkRoundTrip(2000);
        assertThatIOException().isThrownBy(() -> LinkQuality.checkRoundTrip(20_000));
    }

    @Test
    void toleratesTheLossOfOneSegmentInAThousandButNotOfOneInAHundred() throws IOException {
        var quality = new LinkQuality();
        long bytes = 100_000 * 1448L;
        for (int check = 1; check <= 10; check++) {
            quality.check(check * bytes, (check - 1) * bytes, check * 100);
        }
        assertThatIOException()
                .isThrownBy(() -> quality.check(11 * bytes, 10 * bytes, 2000))
                .withMessageContaining("1000 retransmissions");
    }
}
