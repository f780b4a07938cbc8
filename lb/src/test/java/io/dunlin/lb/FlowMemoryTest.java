package io.dunlin.lb;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a flow table that needs to grow when memory is exhausted. */
@Timeout(120)
@Tag("slow")
class FlowMemoryTest {
    /** The initial allocation of each of the 64 shards, in bytes. */
    private static final int INITIAL_BYTES = 64 * FlowRecord.BYTES;

    private static final int CAPACITY = 64 * 52;

    private boolean isScarce = true;
    private boolean isHeapScarce;
    private int refusals;

    private final BalancerFixture bench = new BalancerFixture(
            new FlowTable(1 << 14, new Random(1), new FlowMemory(this::allocate, this::allocateWords)));

    private Memory allocate(int bytes) {
        if (isScarce && bytes > INITIAL_BYTES) {
            refusals++;
            throw new OutOfMemoryError("Cannot reserve " + bytes + " bytes of direct buffer memory");
        }
        return Memory.allocate(bytes);
    }

    private long[] allocateWords(int words) {
        if (isHeapScarce) {
            refusals++;
            throw new OutOfMemoryError("Java heap space");
        }
        return new long[words];
    }

    @Test
    void keepsWorkingAtItsCurrentCapacity() {
        connect(1, 10_000);
        assertThat(refusals).isEqualTo(1); // The other shards did not try to allocate.
        assertThat(bench.flows.memoryRefused()).isEqualTo(1);
        assertThat(bench.flows.size()).isBetween(CAPACITY * 9 / 10, CAPACITY);
        assertThat(bench.flows.evictedSettled()).isPositive();
        assertThat(counted()).isEqualTo(bench.flows.size());
    }

    @Test
    void growsWhenThereIsMemoryAgain() {
        connect(1, 10_000);
        isScarce = false;
        bench.advanceTime(FlowMemory.BACKOFF.minus(Duration.ofSeconds(1)));
        connect(10_001, 11_000);
        assertThat(bench.flows.size()).isLessThanOrEqualTo(CAPACITY);
        bench.advanceTime(Duration.ofSeconds(1));
        int before = bench.flows.size();
        long evicted = bench.flows.evictedSettled() + bench.flows.evictedOpening();
        connect(11_001, 16_000);
        assertThat(bench.flows.evictedSettled() + bench.flows.evictedOpening() - evicted)
                .isLessThan(64); // A full shard evicts before it grows.
        assertThat(bench.flows.size()).isGreaterThan(before + 4900);
        assertThat(refusals).isEqualTo(1);
        for (int n = 11_001; n <= 16_000; n++) {
            bench.out(TestPackets.tcp(client(n), BalancerFixture.VIP, TestPackets.ACK, 1000, 5000, 1));
            assertThat(bench.source()).isEqualTo(client(n)); // The packet was translated, not reset by the node.
        }
    }

    @Test
    void refusesAConnectionThatItCannotIndex() {
        // All flows from one client port hash to one group, so the overflow must be indexed as strays.
        bench.services.setRelease(
                ServiceTable.empty("node-01").with(edit -> edit.putService(BalancerFixture.WITH_ALL_PORTS)));
        isHeapScarce = true;
        int carried = 0;
        for (int port = 1; port <= 100; port++) {
            var verdict = bench.out(
                    TestPackets.tcp(client(7), new AddressPort(BalancerFixture.VIP.address(), port), TestPackets.SYN));
            assertThat(verdict).isEqualTo(carried < 30 ? Balancer.Verdict.REWRITTEN : Balancer.Verdict.ANSWERED);
            carried += verdict == Balancer.Verdict.REWRITTEN ? 1 : 0;
        }
        assertThat(refusals).isEqualTo(1);
        assertThat(bench.flows.memoryRefused()).isEqualTo(1);
        assertThat(bench.flows.size()).isEqualTo(carried);
        assertThat(counted()).isEqualTo(carried);
        for (int port = 1; port <= carried; port++) { // The accepted flows can still be found.
            var end = new AddressPort(BalancerFixture.VIP.address(), port);
            bench.out(TestPackets.tcp(client(7), end, TestPackets.ACK, 1000, 5000, 1));
            assertThat(bench.source()).isEqualTo(client(7));
        }
        isHeapScarce = false;
        isScarce = false;
        bench.advanceTime(FlowMemory.BACKOFF);
        assertThat(bench.out(TestPackets.tcp(client(7), BalancerFixture.VIP, TestPackets.SYN)))
                .isEqualTo(Balancer.Verdict.REWRITTEN);
    }

    private int counted() {
        int counted = 0;
        for (int n = 1; n <= 3; n++) {
            counted += bench.services.getPlain().flows(BalancerFixture.VNI, "web", "web." + n);
        }
        return counted;
    }

    /**
     * The capacity of a full table: 64 shards, each with a 64th of a million plus six standard deviations, plus a
     * sixteenth of that.
     */
    private static final int FULL = 64 * 18_224;

    @Test
    void aFullTableAndFourWorkersFitTheLaunchersMemoryLimit() throws IOException, InterruptedException {
        assertThat(full(List.of("@" + Path.of("../cli/jvm.options")))).isEqualTo(FULL + " flows, refused 0 times");
    }

    @Test
    void aFullTableIsSmallerUnderALowerMemoryLimit() throws IOException, InterruptedException {
        assertThat(full(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:MaxDirectMemorySize=112m")))
                .matches("[5-9]\\d{5} flows, refused 1 times");
    }

    /** Returns the output of {@link FullTable}, run with four workers' batches in a JVM with the given flags. */
    private static String full(List<String> flags) throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FullTable.class.getName(), "8"));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var output = process.inputReader()) {
            String said = String.join("\n", output.lines().toList());
            assertThat(process.waitFor()).as(said).isZero();
            return said;
        } finally {
            process.destroyForcibly();
        }
    }

    private void connect(int first, int last) {
        for (int n = first; n <= last; n++) {
            bench.connect(client(n));
        }
    }

    private static AddressPort client(int n) {
        return new AddressPort(IpAddress.parse("10.0.1.1"), n);
    }
}
