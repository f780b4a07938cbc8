package io.dunlin.vxlan.io.linux.internal;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays the hypervisor, with a file in place of the device. */
class VmClockTest {
    @TempDir
    Path directory;

    @BeforeEach
    void needsLinux() {
        assumeTrue(Linux.isAvailable(), "needs Linux's system calls");
    }

    private static byte[] page(long flags, long generation) {
        return ByteBuffer.allocate(4096)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(new byte[] {'V', 'C', 'L', 'K'})
                .putInt(4096)
                .putLong(24, flags)
                .putLong(104, generation)
                .array();
    }

    @Test
    void aChangeOfTheCounterIsVisibleAtOnce() throws IOException {
        Path device = Files.write(directory.resolve("vmclock"), page(0x300, 7));
        VmClock clock = VmClock.map(device).orElseThrow();
        assertThat(clock.getAsLong()).isEqualTo(7);

        Files.write(device, page(0x300, 8), WRITE);
        assertThat(clock.getAsLong()).isEqualTo(8);
    }

    @Test
    void aMachineMayLackTheDeviceOrItsCounter() throws IOException {
        assertThat(VmClock.map(directory.resolve("vmclock"))).isEmpty();
        assertThat(VmClock.map(Files.write(directory.resolve("old"), page(0xff, 7))))
                .isEmpty();
        assertThatIOException().isThrownBy(() -> VmClock.map(directory)).withMessageContaining("mmap");
    }
}
