package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RingsTest {
    @Test
    void aRingThatCannotBeCopiedIsKept() {
        byte[] ring = {1, 2, 3, 4};
        // The JVM refuses an array of this length, whatever the size of its heap.
        assertThat(Rings.shrunk(ring, 0, 2, Integer.MAX_VALUE)).isSameAs(ring);
    }
}
