package io.dunlin.node.packet.workers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.shares.Contention;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.internal.NioPoller;
import io.dunlin.vxlan.io.internal.Poller;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NetworkTurnsTest {
    private final AtomicLong clock = new AtomicLong();

    /** A device that is always ready, and takes a whole slice in each turn. */
    private final class Flood implements Pollable, Poller.Duty {
        private final AtomicLong turns = new AtomicLong();

        @Override
        public int run(long nowNanos) {
            clock.addAndGet(Contention.LONG_TURN_NANOS);
            turns.incrementAndGet();
            return 64;
        }

        @Override
        public int descriptor() {
            return NO_DESCRIPTOR;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void signalTo(Signal signal) {}
    }

    private Flood add(Worker worker, int vni) throws IOException {
        var flood = new Flood();
        worker.addDevice("flood", flood, vni, flood, _ -> true);
        return flood;
    }

    @Test
    void aNetworkWithTwentyBusyDevicesGetsAsMuchTimeAsOneWithASingleDevice() throws IOException {
        try (var worker = new Worker("test", new NioPoller(), clock::get, List.of(), new ErrorLog("test"))) {
            worker.start();
            var greedy = new ArrayList<Flood>();
            for (int i = 0; i < 20; i++) {
                greedy.add(add(worker, 1));
            }
            Flood quiet = add(worker, 2);
            worker.call(() -> {
                greedy.forEach(flood -> flood.turns.set(0));
                return quiet.turns.getAndSet(0);
            });

            await(() -> quiet.turns.get() > 2000);

            List<Long> excess = worker.call(() -> greedy.stream()
                    .map(flood -> flood.turns.get() - quiet.turns.get() / 20)
                    .toList());
            assertThat(excess).allSatisfy(turns -> assertThat(turns).isBetween(-2L, 2L));
        }
    }

    @Test
    void theBatchOfTheDevicesIsSentBeforeAnotherSourceRunsAndAtTheEndOfTheCycle() throws IOException {
        var steps = new ArrayList<String>();
        var turns = new NetworkTurns(clock::get, (duty, _) -> run(duty), _ -> steps.add("send"));
        try (var poller = new NioPoller()) {
            int vni = 1;
            for (String name : List.of("first", "second", "socket", "third")) {
                var source = new Flood();
                Poller.Duty duty = _ -> steps.add(name) ? 1 : 0;
                poller.add(source, name.equals("socket") ? duty : turns.add(source, vni++, duty));
            }

            turns.run(poller, poller.poll(0), 0);
        }

        assertThat(steps).containsExactly("first", "second", "send", "socket", "third", "send");
    }

    /** Runs cycles over devices that are always ready, and records their turns and the sends. */
    private final class Cycles implements AutoCloseable {
        private final List<String> steps = new ArrayList<>();
        private final NetworkTurns turns = new NetworkTurns(clock::get, (duty, _) -> run(duty), _ -> steps.add("send"));
        private final NioPoller poller = new NioPoller();

        Cycles() throws IOException {}

        Pollable add(String name, int vni, long nanos) throws IOException {
            var source = new Flood();
            poller.add(source, turns.add(source, vni, _ -> {
                clock.addAndGet(nanos);
                return steps.add(name) ? 1 : 0;
            }));
            return source;
        }

        void remove(Pollable source) throws IOException {
            turns.remove(source);
            poller.remove(source);
        }

        /** Returns the steps of the last of some cycles. */
        List<String> lastOf(int count) throws IOException {
            for (int i = 0; i < count; i++) {
                steps.clear();
                turns.run(poller, poller.poll(0), clock.get());
            }
            return List.copyOf(steps);
        }

        @Override
        public void close() {
            poller.close();
        }
    }

    @Test
    void aQuietNetworksPacketsAreSentBeforeABusyNetworkRuns() throws IOException {
        try (var cycles = new Cycles()) {
            cycles.add("busy", 1, 2 * NetworkTurns.BUSY_NANOS);
            cycles.add("quiet", 2, NetworkTurns.BUSY_NANOS / 2);

            assertThat(cycles.lastOf(20)).containsExactly("quiet", "send", "busy", "send");
        }
    }

    @Test
    void slicesAreShortOnlyWhileAnotherNetworkIsActive() throws IOException {
        try (var cycles = new Cycles()) {
            for (int i = 0; i < 30; i++) {
                cycles.add("busy", 1, 10_000);
            }
            assertThat(cycles.lastOf(2)).filteredOn("busy"::equals).hasSize(25);

            Pollable quiet = cycles.add("quiet", 2, 10_000);
            assertThat(cycles.lastOf(2)).filteredOn("busy"::equals).hasSize(6);

            cycles.remove(quiet);
            clock.addAndGet(Contention.MEMORY_NANOS);
            assertThat(cycles.lastOf(1)).filteredOn("busy"::equals).hasSize(25);
        }
    }

    @Test
    void aStarvedWorkerYieldsOnlyWhileTwoNetworksAreActive() throws IOException {
        try (var cycles = new Cycles()) {
            cycles.add("interrupted", 1, Starvation.STARVED_NANOS);
            cycles.add("busy", 1, Starvation.RUN_NANOS);
            cycles.lastOf(2);
            assertThat(cycles.turns.shouldYield(clock.get())).isFalse();

            cycles.add("quiet", 2, 10_000);
            cycles.lastOf(2);
            assertThat(cycles.turns.shouldYield(clock.get())).isTrue();
        }
    }

    private static int run(Poller.Duty duty) {
        try {
            return duty.run(0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aDeviceThatIsRemovedWhileItWaitsDoesNotRun() throws IOException {
        try (var worker = new Worker("test", new NioPoller(), clock::get, List.of(), new ErrorLog("test"))) {
            worker.start();
            List<Flood> floods = List.of(add(worker, 1), add(worker, 1), add(worker, 1));
            worker.remove(floods.get(0));
            worker.remove(floods.get(1));
            long removed = floods.get(0).turns.get() + floods.get(1).turns.get();
            long kept = floods.get(2).turns.get();

            await(() -> floods.get(2).turns.get() > kept + 10);

            assertThat(floods.get(0).turns.get() + floods.get(1).turns.get()).isEqualTo(removed);
        }
    }
}
