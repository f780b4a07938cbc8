package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.tcp.SimulatedPath.Conditions;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every byte arrives exactly once and in order, whatever happens to the packets. A failure reports its
 * seed.
 */
class TransferSimulationTest {
    private static final int FIRST_HISTORIES = 20;
    private static final int HISTORIES = Boolean.getBoolean("dunlin.long") ? 10_000 : 200;
    private static final int PORT = 80;
    private static final long LIMIT = Duration.ofHours(2).toNanos();

    /** Runs a transfer and returns the elapsed virtual seconds. */
    private static double transfer(SimulatedPath path, long seed, long bytes, long back) {
        var client = new Transfer(path.left, seed, bytes, ~seed, back);
        var server = new Transfer(path.right, ~seed, back, seed, bytes);
        var listener = new AtomicReference<@Nullable TcpListener>();
        listener.set(path.right.tcp.listen(null, PORT, 5, () -> {
            TcpListener here = listener.get();
            TcpConnection next = here == null ? null : here.accept();
            if (next != null) {
                server.connection = next;
                next.onChange(server::run);
                server.run();
            }
        }));
        TcpConnection dialled =
                Objects.requireNonNull(path.left.tcp.connect(SimulatedPath.RIGHT, PORT, 0, client::run));
        client.connection = dialled;
        path.left.arm();
        while (!(client.hasRead && server.hasRead) && path.time.now() < LIMIT) {
            path.time.step();
        }
        assertThat(client.hasRead && server.hasRead)
                .as("seed %s: %s, %s", seed, dialled.state(), dialled.failure())
                .isTrue();
        return path.time.now() / 1e9;
    }

    @Test
    void aCleanPathIsFullyUtilized() {
        var path = new SimulatedPath(
                1,
                new Conditions(
                        Duration.ofMillis(10).toNanos(),
                        100_000_000,
                        Duration.ofMillis(20).toNanos(),
                        0,
                        0,
                        0,
                        0));

        assertThat(transfer(path, 1, 20_000_000, 1000)).isBetween(1.6, 2.4); // 160 Mbit at 100 Mbit/s
        assertThat(path.marks).isPositive();
        assertThat(path.lost).as("as routers mark packets in time").isLessThan(path.packets / 100);
    }

    @Test
    void aFaultyPathDelaysButLosesNoData() {
        transferOverFaultyPaths(1, FIRST_HISTORIES);
    }

    /** The error hits whichever call, segment or timer is sending. The caller survives it, as a node's threads do. */
    @Test
    void aHeapThatIsBrieflyFullNeitherCorruptsNorStallsAConnection() {
        for (long seed = 1; seed <= 50; seed++) {
            var path = new SimulatedPath(seed, new Conditions(1_000_000, 0, 0, 0.05, 0.1, 0, 0));
            TcpListener listener = Objects.requireNonNull(path.right.tcp.listen(null, PORT, 5, () -> {}));
            TcpConnection dialed =
                    Objects.requireNonNull(path.left.tcp.connect(SimulatedPath.RIGHT, PORT, 0, () -> {}));
            path.left.arm();
            path.time.pass(Duration.ofMinutes(1).toNanos());
            var reader = new SimulatedApplication(
                            path.right, Objects.requireNonNull(listener.accept()), new byte[1 << 16])
                    .readUpTo(Long.MAX_VALUE);
            path.left.tcp.at(path.time.now());
            new SimulatedApplication(path.left, dialed, new byte[0]).write(300_000);

            path.errorRate = 0.1;
            while (!reader.hasReadEof) {
                try {
                    path.time.step(); // This fails if no packet and no timer is pending.
                } catch (OutOfMemoryError expected) {
                    path.left.arm();
                    path.right.arm();
                }
            }

            assertThat(reader.read).as("seed %s", seed).isEqualTo(300_000);
            assertThat(path.errors).isPositive();
        }
    }

    @Test
    void aReadReturnsItsDataAlthoughTheWindowUpdateFindsNoMemory() {
        var path = new SimulatedPath(1, Conditions.ideal(1_000_000));
        TcpListener listener = Objects.requireNonNull(path.right.tcp.listen(null, PORT, 5, () -> {}));
        TcpConnection dialed = Objects.requireNonNull(path.left.tcp.connect(SimulatedPath.RIGHT, PORT, 0, () -> {}));
        path.time.pass(Duration.ofMillis(10).toNanos());
        TcpConnection accepted = Objects.requireNonNull(listener.accept());
        new SimulatedApplication(path.left, dialed, new byte[0]).write(10_000_000);
        path.time.pass(Duration.ofSeconds(1).toNanos());

        path.right.tcp.at(path.time.now());
        path.failsNext = true; // The read opens the window, which is announced.
        var buffer = new byte[accepted.available()];
        assertThat(accepted.read(buffer, 0, buffer.length)).isEqualTo(buffer.length);
        assertThat(path.errors).isOne();
    }

    @Tag("slow")
    @Test
    void manyFaultyPathsLoseNoData() {
        transferOverFaultyPaths(FIRST_HISTORIES + 1, HISTORIES);
    }

    private void transferOverFaultyPaths(long firstSeed, long lastSeed) {
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            var random = new Random(seed);
            var weather = new Conditions(
                    random.nextLong(50_000_000),
                    random.nextBoolean() ? 0 : 10_000_000,
                    30_000_000,
                    random.nextDouble() / 8,
                    random.nextDouble() / 4,
                    random.nextDouble() / 8,
                    random.nextDouble() / 50);
            var path = new SimulatedPath(seed, weather);
            path.removedOptions = Stream.of(
                            SegmentOptions.SACK_PERMITTED, SegmentOptions.TIMESTAMPS, SegmentOptions.WINDOW_SCALE)
                    .filter(_ -> random.nextInt(4) == 0)
                    .collect(Collectors.toSet());
            transfer(path, seed, random.nextInt(1_000_000), random.nextInt(1_000_000));
        }
    }
}
