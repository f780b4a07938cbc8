package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnixDatagramTest {
    private static final int BUFFER_SIZE = 64;

    private final CallState state = new CallState();
    private int receiver = -1;

    @TempDir
    private Path directory;

    @BeforeEach
    void needLinux() {
        Assumptions.assumeTrue(
                Linux.unavailableReason().isEmpty(),
                () -> Linux.unavailableReason().orElse(""));
    }

    @AfterEach
    void close() {
        if (receiver >= 0) {
            FileCalls.close(receiver);
        }
    }

    /**
     * Binds a socket to a name in the kernel's format: a NUL-terminated path, or an abstract name with a leading NUL.
     */
    private void receiveAt(String kernelsName) throws IOException {
        receiver = LinuxException.check(
                SocketCalls.socket(state, SocketCalls.AF_UNIX, SocketCalls.SOCK_DGRAM, 0), "socket", "test");
        byte[] name = kernelsName.getBytes(UTF_8);
        try (var arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(2 + name.length, 2);
            address.set(JAVA_SHORT, 0, (short) 1);
            MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
            LinuxException.check(SocketCalls.bind(state, receiver, address, 2 + name.length), "bind", "test");
        }
    }

    private String received() throws IOException {
        try (var arena = Arena.ofConfined()) {
            MemorySegment memory = arena.allocate(BUFFER_SIZE);
            int bytes = LinuxException.check(
                    SocketCalls.recv(state, receiver, memory.address(), BUFFER_SIZE, SocketCalls.MSG_DONTWAIT),
                    "recv",
                    "test");
            return new String(memory.asSlice(0, bytes).toArray(JAVA_BYTE), UTF_8);
        }
    }

    @Test
    void sendsToAPath() throws IOException {
        Path path = directory.resolve("socket");
        receiveAt(path + "\0");

        UnixDatagram.send(path.toString(), "READY=1".getBytes(UTF_8));

        assertThat(received()).isEqualTo("READY=1");
    }

    @Test
    void sendsToAnAbstractName() throws IOException {
        String name = "dunlin-test-" + UUID.randomUUID();
        receiveAt("\0" + name);

        UnixDatagram.send("@" + name, "READY=1".getBytes(UTF_8));

        assertThat(received()).isEqualTo("READY=1");
    }

    @Test
    void offersUntilTheQueueIsFull() throws IOException {
        Path path = directory.resolve("socket");
        receiveAt(path + "\0");

        int taken = 0;
        while (taken < 100_000 && UnixDatagram.offer(path.toString(), new byte[] {1})) {
            taken++;
        }

        assertThat(taken).isBetween(1, 99_999); // depends on net.unix.max_dgram_qlen and the socket buffer size
    }

    @Test
    void failsIfNoSocketIsBound() {
        assertThatThrownBy(() -> UnixDatagram.send(directory + "/nobody", new byte[1]))
                .isInstanceOf(LinuxException.class)
                .hasMessageStartingWith("connect " + directory + "/nobody: ENOENT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "relative", "vsock:2:1234"})
    void rejectsInvalidAddresses(String address) {
        assertThatIllegalArgumentException().isThrownBy(() -> UnixDatagram.send(address, new byte[1]));
    }

    @Test
    void refusesAPathThatIsTooLong() {
        assertThatIllegalArgumentException().isThrownBy(() -> UnixDatagram.send("/" + "x".repeat(107), new byte[1]));
    }
}
