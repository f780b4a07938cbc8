package io.dunlin.node.managers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.AddressCluster;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.peers.LatestRows;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.shortages.FailingAllocations;
import io.dunlin.shortages.HeapShortage;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class CheckedGossipTest {
    private static final Vni VNI = new Vni(7);

    private final FakeManagers managers = new FakeManagers();
    private final ErrorLog errors = new ErrorLog("me");
    private final RecordingNode node = new RecordingNode();

    private static final class FakeManagers implements Managers {
        private Runnable onChange = () -> {};
        private volatile Allocations allocations = Allocations.UNCHECKED;

        @Override
        public AddressAuthority addresses(IpAddress dataPath, AddressCluster cluster, LongSupplier nanoClock) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Allocations allocations() {
            return allocations;
        }

        @Override
        public Runnable watchAllocations(Runnable listener) {
            onChange = listener;
            return () -> {};
        }

        @Override
        public boolean isRemoved(String node) {
            return false;
        }

        @Override
        public void onKeyRotationRequested(Runnable rotate) {}

        @Override
        public void stop() {}
    }

    private static class RecordingNode implements CheckedGossip.Node {
        final AtomicInteger allocations = new AtomicInteger();
        private volatile LatestRows rows = LatestRows.EMPTY;

        @Override
        public void allocate(Allocations latest) {
            allocations.incrementAndGet();
        }

        @Override
        public void learn(List<Update> batch) {
            rows = rows.with(batch);
        }

        @Override
        public void replace(LatestRows latest) {
            rows = latest;
        }

        @Override
        public void reject(String owner, String reason) {}

        List<RowChange> changes() {
            return rows.replay().stream()
                    .map(update -> ((Update.Changed) update).change())
                    .toList();
        }
    }

    private record Granting(Predicate<String> isGranted) implements Allocations {
        @Override
        public Optional<Admission> admit(String owner, Vni network, List<IpAddress> addresses, Admission announced) {
            return Optional.of(announced).filter(_ -> isGranted.test(owner));
        }

        @Override
        public boolean mayDefine(String owner, Vni network, ServiceSpec service) {
            return false;
        }
    }

    private static Row endpoint(String owner) {
        var record = new EndpointRecord(VNI, 0, List.of(IpAddress.parse("10.0.0.2")));
        return new Row(EndpointRecord.TABLE, RowKey.of(VNI, "web"), record.encode(), owner, 1, 1);
    }

    private static RowChange added(String owner) {
        return new RowChange.Added(endpoint(owner));
    }

    private static RowChange failed(String owner) {
        return new RowChange.Removed(endpoint(owner), RowChange.Cause.OWNER_FAILED);
    }

    private static List<Update> batch(RowChange... changes) {
        return Stream.of(changes).<Update>map(Update.Changed::new).toList();
    }

    @Test
    void allocationsAreAppliedAgainAfterAFailure() {
        var failing = new RecordingNode() {
            @Override
            public void allocate(Allocations latest) {
                if (allocations.incrementAndGet() == 2) { // The first call has the stored allocations.
                    throw new OutOfMemoryError("simulated");
                }
            }
        };
        var checked = CheckedGossip.start("me", managers, failing, () -> 0, errors);
        try {
            managers.onChange.run();
            await(() -> failing.allocations.get() == 3);
            assertThat(errors.snapshot()).hasSize(1);
        } finally {
            checked.stop();
        }
    }

    @Test
    void aFailedCheckIsAProblemUntilAllRowsHaveBeenCheckedAgain() {
        var isBroken = new AtomicBoolean();
        managers.allocations = new Granting(owner -> {
            if (isBroken.get()) {
                throw new IllegalStateException("simulated bug");
            }
            return !owner.equals("forger");
        });
        var checked = CheckedGossip.start("me", managers, node, () -> 0, errors);
        try {
            checked.learn(batch(added("a"), failed("a")));
            isBroken.set(true);
            checked.learn(batch(added("b"), added("forger")));
            checked.learn(batch(added("c")));
            assertThat(checked.problems()).singleElement().asString().contains("simulated bug");
            assertThat(node.changes()).containsExactly(added("a"), failed("a"));

            isBroken.set(false);
            await(() -> checked.problems().isEmpty());
            assertThat(node.changes()).containsExactly(added("a"), failed("a"), added("b"), added("c"));
        } finally {
            checked.stop();
        }
    }

    @Test
    @ExtendWith(FailingAllocations.class)
    void aRevocationReachesTheNodeAfterAShortageOfMemory() throws Exception {
        managers.allocations = new Granting(_ -> true);
        var checked = CheckedGossip.start("me", managers, node, () -> 0, errors);
        checked.stop(); // The test takes the steps of the thread, so that they meet the shortage.
        HeapShortage.atEachAllocation(shortage -> {
            shortage.retry(() -> checked.learn(batch(added("a"))));
            for (boolean isGranted : new boolean[] {true, false}) {
                managers.allocations = new Granting(_ -> isGranted);
                managers.onChange.run();
                assertThat(shortage.allows(checked::recheck)).isTrue();
                checked.recheck();
                assertThat(node.changes()).hasSize(isGranted ? 1 : 0);
            }
            checked.learn(batch(new RowChange.Removed(endpoint("a"), RowChange.Cause.REMOVED)));
            managers.allocations = new Granting(_ -> true);
            managers.onChange.run();
            checked.recheck();
        });
    }
}
