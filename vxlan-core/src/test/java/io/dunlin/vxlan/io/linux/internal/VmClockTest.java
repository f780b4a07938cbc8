package io.dunlin.vxlan.io.linux.internal;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays the hypervisor, with a file in place of the device. */
class VmClockTest {
    @TempDir
    Path directory;

    private final List<String> warnings = new ArrayList<>();

    @BeforeEach
    void needsLinux() {
        assumeTrue(Linux.isAvailable(), "needs Linux's system calls");
    }

    private LongSupplier generation(Path device) {
        System.setProperty("dunlin.vmclock", device.toString());
        try {
            return VmClock.generation(warnings::add);
        } finally {
            System.clearProperty("dunlin.vmclock");
        }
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
        LongSupplier clock = generation(device);
        assertThat(clock.getAsLong()).isEqualTo(7);

        Files.write(device, page(0x300, 8), WRITE);
        assertThat(clock.getAsLong()).isEqualTo(8);
    }

    @Test
    void aMachineMayLackTheDeviceOrItsCounter() throws IOException {
        assertThat(generation(directory.resolve("vmclock")).getAsLong()).isZero();
        assertThat(generation(Files.write(directory.resolve("old"), page(0xff, 7)))
                        .getAsLong())
                .isZero();
        assertThat(warnings).isEmpty();
    }

    /** Root may open any file, so a socket stands for a device that the process may not open. */
    @ParameterizedTest
    @ValueSource(strings = {"open", "mmap"})
    void aDeviceThatCannotBeReadIsReportedOnce(String failingCall) throws IOException {
        Path device = directory.resolve("vmclock");
        try (var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            if (failingCall.equals("open")) {
                socket.bind(UnixDomainSocketAddress.of(device));
            } else {
                Files.createDirectory(device);
            }
            assertThat(generation(device).getAsLong()).isZero();
            assertThat(generation(device).getAsLong()).isZero();
        }
        assertThat(warnings).singleElement().asString().contains("cannot read " + device, "snapshot", failingCall);
    }
}
