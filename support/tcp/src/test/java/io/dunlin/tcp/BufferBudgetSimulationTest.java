package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.tcp.SimulatedPath.Conditions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates many connections that share a small budget, on virtual time. The near host has the budget under test. */
class BufferBudgetSimulationTest {
    private static final int LIMIT = 4 << 20;
    private static final long ALL = Long.MAX_VALUE;
    private static final Conditions LAN = new Conditions(100_000, 1_000_000_000, 50_000_000, 0, 0, 0, 0);

    private record Pair(SimulatedApplication near, SimulatedApplication far) {}

    private static final class Lab {
        final BufferBudget budget;
        final SimulatedPath path;
        final TcpListener listener;
        final byte[] buffer = new byte[1 << 16];
        long peak;

        Lab() {
            this(1, LAN, new BufferBudget(LIMIT), new BufferBudget(1L << 30));
        }

        Lab(long seed, Conditions weather, BufferBudget near, BufferBudget far) {
            budget = near;
            path = new SimulatedPath(seed, weather, near, far);
            listener = Objects.requireNonNull(path.right.tcp.listen(null, 80, 5, () -> {}));
        }

        Pair connect() {
            TcpConnection dialed = Objects.requireNonNull(path.left.tcp.connect(SimulatedPath.RIGHT, 80, 0, () -> {}));
            path.left.arm();
            var accepted = new ArrayList<TcpConnection>();
            until(() -> {
                TcpConnection next = listener.accept();
                return next != null && accepted.add(next);
            });
            return new Pair(
                    new SimulatedApplication(path.left, dialed, buffer),
                    new SimulatedApplication(path.right, accepted.getFirst(), buffer));
        }

        /** Runs the simulation until the condition holds, and returns the elapsed virtual nanoseconds. */
        long until(BooleanSupplier condition) {
            long began = path.time.now();
            while (!condition.getAsBoolean()) {
                if (path.time.now() - began > TimeUnit.HOURS.toNanos(1) || path.packets > 200_000) {
                    throw new AssertionError("no progress after " + path.packets + " packets");
                }
                path.time.step();
                peak = Math.max(peak, budget.used());
            }
            return path.time.now() - began;
        }

        void advanceTime(Duration time) {
            path.left.arm();
            path.right.arm();
            path.time.pass(time.toNanos());
            path.left.tcp.at(path.time.now());
            path.right.tcp.at(path.time.now());
        }

        long download() {
            Pair pair = connect();
            pair.near().readUpTo(ALL);
            pair.far().write(4_000_000);
            return until(() -> pair.near().hasReadEof);
        }

        long upload() {
            Pair pair = connect();
            pair.far().readUpTo(ALL);
            pair.near().write(4_000_000);
            return until(() -> pair.far().hasReadEof);
        }

        Pair stalledDownload() {
            Pair pair = connect();
            pair.near().readUpTo(20_000);
            pair.far().write(120_000);
            until(() -> pair.near().read == 20_000);
            advanceTime(Duration.ofMillis(20));
            return pair;
        }
    }

    @Test
    void peersThatStopReadingTakeOnlyASixteenthOfASharedHeap() {
        long heap = 128 << 20;
        var lab = new Lab(1, LAN, BufferBudget.ofSharedHeap(heap), new BufferBudget(1L << 30));
        for (int i = 0; i < 20; i++) {
            lab.connect().near().write(8_000_000);
            lab.advanceTime(Duration.ofMillis(100));
        }

        assertThat(lab.budget.used()).isBetween(heap / 128, heap / 16 + 20 * 3 * TcpStack.MIN_BUFFER);
        assertThat(lab.budget.limit()).as("the limit that admits connections").isEqualTo(heap / 2);
    }

    @Test
    void stalledDownloadsNeitherSlowOthersNorLoseData() {
        var lab = new Lab();
        long alone = lab.download();
        var stalled = new ArrayList<Pair>();
        for (int i = 0; i < 400; i++) { // Without a budget, they would hold 50 MB.
            stalled.add(lab.stalledDownload());
        }
        lab.advanceTime(Duration.ofMinutes(20)); // Longer than any timeout.

        assertThat(lab.budget.isUnderPressure()).isTrue();
        assertThat(lab.budget.stalledConnections()).isEqualTo(400);
        assertThat(lab.download()).isLessThan(2 * alone);
        for (Pair pair : stalled) {
            pair.near().readUpTo(ALL);
            assertThat(lab.until(() -> pair.near().hasReadEof)).isLessThan(1_000_000_000L);
            assertThat(pair.near().read).isEqualTo(120_000);
        }
        assertThat(lab.peak).isLessThanOrEqualTo(LIMIT);
        assertThat(lab.budget.stalledConnections()).isZero();
        assertThat(lab.budget.evictedConnections()).isZero();
    }

    @Test
    void stalledUploadsNeitherSlowOthersNorLoseData() {
        var lab = new Lab();
        long alone = lab.upload();
        var stalled = new ArrayList<Pair>();
        for (int i = 0; i < 200; i++) {
            stalled.add(lab.connect());
            stalled.getLast().near().write(200_000);
            lab.advanceTime(Duration.ofMillis(20));
        }
        lab.advanceTime(Duration.ofSeconds(30));

        assertThat(lab.upload()).isLessThan(2 * alone);
        for (Pair pair : stalled) {
            pair.far().readUpTo(ALL);
            lab.until(() -> pair.far().hasReadEof);
            assertThat(pair.far().read).isEqualTo(200_000);
        }
        assertThat(lab.peak).isLessThanOrEqualTo(LIMIT);
    }

    @Test
    void idleConnectionsThatAllReceiveAtOnceStayWithinTheLimitAndFinish() {
        var lab = new Lab();
        var all = new ArrayList<Pair>();
        for (int i = 0; i < 300; i++) {
            all.add(lab.connect());
        }
        all.forEach(pair -> pair.far().write(60_000));
        long end = lab.path.time.now() + Duration.ofSeconds(5).toNanos();
        lab.until(() -> lab.path.time.now() > end);

        all.forEach(pair -> pair.near().readUpTo(ALL));
        for (Pair pair : all) {
            lab.until(() -> pair.near().hasReadEof);
            assertThat(pair.near().read).isEqualTo(60_000);
        }
        assertThat(lab.peak).isBetween(LIMIT / 4L, (long) LIMIT);
    }

    @Test
    void anExhaustedBudgetResetsNoApplicationsConnection() {
        var lab = new Lab(1, LAN, new BufferBudget(1 << 18), new BufferBudget(1L << 30));
        var all = new ArrayList<Pair>();
        while (!lab.budget.isFull()) {
            all.add(lab.connect());
        }
        all.forEach(pair -> pair.far().write(20_000));
        lab.advanceTime(Duration.ofMinutes(20));
        assertThat(lab.budget.needsEviction(false)).isTrue();

        all.forEach(pair -> pair.near().readUpTo(ALL));
        for (Pair pair : all) {
            lab.until(() -> pair.near().hasReadEof);
            assertThat(pair.near().read).isEqualTo(20_000);
        }
        assertThat(lab.peak).isLessThanOrEqualTo((1 << 18) + 8192);
    }

    /** A peer under memory pressure leaves a whole window unacknowledged in the sender's buffer when it stalls. */
    @Test
    void writersThatPausedReadersBlockAreNotResetAndLeaveRoomForOthers() {
        var far = new BufferBudget(1 << 28);
        far.charge(5 << 25, 0);
        var lab = new Lab(1, LAN, new BufferBudget(LIMIT), far);
        long alone = lab.upload();
        var stalled = new ArrayList<Pair>();
        for (int i = 0; i < 150; i++) {
            stalled.add(lab.connect());
            stalled.getLast().near().write(200_000);
            lab.advanceTime(Duration.ofMillis(50));
        }
        lab.advanceTime(Duration.ofMinutes(20));
        assertThat(lab.budget.isCrowded()).isTrue();

        assertThat(lab.upload()).isLessThan(3 * alone);
        for (Pair pair : stalled) {
            pair.far().readUpTo(ALL);
            lab.until(() -> pair.far().hasReadEof);
            assertThat(pair.far().read).isEqualTo(200_000);
        }
        assertThat(lab.peak).isLessThanOrEqualTo(LIMIT);
    }

    @Test
    void anExhaustedBudgetResetsEvictableConnectionsAndAnActiveOneFinishes() {
        var lab = new Lab(1, LAN, new BufferBudget(1 << 18), new BufferBudget(1L << 30));
        var all = new ArrayList<Pair>();
        while (!lab.budget.isFull()) {
            all.add(lab.connect());
        }
        var reported = new AtomicLong();
        all.forEach(pair -> pair.near().connection.allowEviction(reported::incrementAndGet));
        Pair active = all.removeLast();
        all.forEach(pair -> pair.far().write(20_000));
        lab.advanceTime(Duration.ofSeconds(2));
        assertThat(lab.budget.evictedConnections()).isZero();

        active.far().readUpTo(ALL).write(100_000);
        active.near().readUpTo(ALL).write(100_000);
        lab.until(() -> active.near().hasReadEof && active.far().hasReadEof);
        lab.advanceTime(Duration.ofSeconds(15));

        assertThat(List.of(active.near().read, active.far().read)).containsOnly(100_000L);
        assertThat(lab.peak).isLessThanOrEqualTo((1 << 18) + 8192);
        assertThat(all.stream().filter(pair -> pair.near().connection.failure() == TcpFailure.RESET))
                .isNotEmpty()
                .hasSize((int) lab.budget.evictedConnections())
                .hasSize(reported.intValue());
    }

    @Test
    void aFullBudgetRefusesAtOnceAndRecovers() {
        var far = new BufferBudget(1 << 18);
        var lab = new Lab(1, LAN, new BufferBudget(LIMIT), far);
        var all = new ArrayList<Pair>();
        while (!far.isFull()) {
            all.add(lab.connect());
        }

        TcpConnection refused = Objects.requireNonNull(lab.path.left.tcp.connect(SimulatedPath.RIGHT, 80, 0, () -> {}));
        lab.advanceTime(Duration.ofMillis(1));
        assertThat(refused.failure()).isEqualTo(TcpFailure.REFUSED);
        assertThat(lab.path.right.tcp.connect(SimulatedPath.LEFT, 80, 0, () -> {}))
                .isNull();
        assertThat(far.refusedConnections()).isEqualTo(2);

        all.forEach(pair -> pair.far().connection.abort());
        assertThat(lab.connect().near().connection.isConnected()).isTrue();
    }

    @Test
    void timeWaitTakesASixteenthAtMost() {
        var lab = new Lab();
        for (int i = 0; i < 1000; i++) {
            Pair pair = lab.connect();
            pair.near().connection.close();
            lab.advanceTime(Duration.ofMillis(1));
            pair.far().connection.close();
            lab.advanceTime(Duration.ofMillis(1));
            assertThat(pair.far().connection.state()).isEqualTo(TcpState.CLOSED);
            assertThat(pair.far().connection.failure()).isNull();
        }
        assertThat(lab.budget.used()).isBetween(LIMIT / 17L, LIMIT / 16L);
        lab.advanceTime(Duration.ofMinutes(2));
        assertThat(lab.budget.used()).isZero();
    }

    enum Ending {
        BOTH_FINISH,
        ABORT,
        CLOSE_WITH_UNREAD_DATA,
        RESET_THEN_READ,
        RESET_THEN_CLOSE,
        RESET_THEN_STACK_CLOSES,
        TIMEOUT_THEN_CLOSE,
        STACK_CLOSES
    }

    @ParameterizedTest
    @EnumSource
    void allMemoryIsReleasedHoweverAConnectionEnds(Ending ending) {
        var lab = new Lab();
        Pair pair = lab.stalledDownload();
        pair.near().write(200_000);
        pair.near().connection.keepAlive(true);
        pair.near().connection.chargeOverhead(1000);
        lab.advanceTime(Duration.ofSeconds(1));
        assertThat(lab.budget.used()).isGreaterThan(100_000);
        if (ending.name().startsWith("RESET")) {
            pair.far().connection.abort();
            lab.advanceTime(Duration.ofSeconds(1));
            assertThat(lab.budget.used()).as("unread data still counts").isGreaterThan(50_000);
        }

        switch (ending) {
            case BOTH_FINISH -> {
                pair.near().readUpTo(ALL);
                pair.far().readUpTo(ALL);
                lab.advanceTime(Duration.ofMinutes(2));
            }
            case ABORT -> pair.near().connection.abort();
            case CLOSE_WITH_UNREAD_DATA, RESET_THEN_CLOSE ->
                pair.near().connection.close();
            case RESET_THEN_READ -> pair.near().readUpTo(ALL);
            case TIMEOUT_THEN_CLOSE -> {
                lab.path.isPartitioned = true;
                lab.until(() -> pair.near().connection.failure() == TcpFailure.TIMED_OUT);
                pair.near().connection.close();
            }
            case STACK_CLOSES, RESET_THEN_STACK_CLOSES -> lab.path.left.tcp.closeAll();
        }

        assertThat(lab.budget.used()).isZero();
        assertThat(lab.budget.stalledConnections()).isZero();
    }

    @Test
    void unacceptedConnectionsAreReleasedWithTheListener() {
        var far = new BufferBudget(LIMIT);
        var lab = new Lab(1, LAN, new BufferBudget(LIMIT), far);
        TcpConnection dialed = Objects.requireNonNull(lab.path.left.tcp.connect(SimulatedPath.RIGHT, 80, 0, () -> {}));
        assertThat(dialed.write(lab.buffer, 0, 50_000)).isEqualTo(50_000);
        lab.advanceTime(Duration.ofSeconds(1));
        dialed.abort();
        lab.advanceTime(Duration.ofSeconds(1));
        assertThat(far.used()).isGreaterThan(50_000);

        lab.listener.close();

        assertThat(far.used()).isZero();
    }

    /** Both sides are under pressure, send at once, and stall at random. A failure names its seed. */
    @Test
    void pruningOnBothSidesOfALossyPathLosesNoData() {
        long pruned = 0;
        for (long seed = 1; seed <= (Boolean.getBoolean("dunlin.long") ? 5000 : 100); seed++) {
            try {
                pruned += converse(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(pruned).isGreaterThan(100);
    }

    private static long converse(long seed) {
        var random = new Random(seed);
        var weather = new Conditions(
                random.nextLong(1, 20_000_000),
                0,
                0,
                random.nextDouble() / 16,
                random.nextDouble() / 4,
                random.nextDouble() / 8,
                0);
        List<BufferBudget> budgets = List.of(new BufferBudget(LIMIT), new BufferBudget(LIMIT / 8));
        budgets.forEach(budget -> budget.charge((int) (budget.limit() * 5 / 8), 0));
        var lab = new Lab(seed, weather, budgets.getFirst(), budgets.getLast());
        Pair pair = lab.connect();
        List<SimulatedApplication> both = List.of(pair.near(), pair.far());
        int bytes = random.nextInt(1, 300_000);
        both.forEach(each -> each.write(bytes));
        for (int i = 0; i < 12; i++) {
            SimulatedApplication reader = both.get(random.nextInt(2));
            reader.readUpTo(reader.read + random.nextInt(1, 1 << random.nextInt(1, 17)));
            lab.advanceTime(Duration.ofMillis(random.nextInt(1 << random.nextInt(1, 14))));
        }
        // One side finishes while the other still does not read
        for (SimulatedApplication reader : random.nextBoolean() ? both : both.reversed()) {
            reader.readUpTo(ALL);
            lab.until(() -> reader.hasReadEof);
            assertThat(reader.read).isEqualTo(bytes);
        }
        lab.advanceTime(Duration.ofHours(1));
        budgets.forEach(budget -> assertThat(budget.used()).isEqualTo(budget.limit() * 5 / 8));
        return lab.budget.prunedBuffers();
    }
}
