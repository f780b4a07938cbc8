package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.Memory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class UnusedPagesTest {
    @Test
    void releasesWholePagesInsideAndNothingAround() {
        Assumptions.assumeTrue(
                Linux.unavailableReason().isEmpty(),
                () -> Linux.unavailableReason().orElse(""));
        Memory all = Memory.allocate(1 << 20);
        all.segment().fill((byte) 7);
        UnusedPages.release(Memory.of(all.segment().asSlice(100_001, 500_000)));
        assertThat(all.u8(350_000)).isZero();
        assertThat(all.toArray(0, 100_001)).containsOnly(7);
        assertThat(all.toArray(600_001, 100_000)).containsOnly(7);
    }
}
