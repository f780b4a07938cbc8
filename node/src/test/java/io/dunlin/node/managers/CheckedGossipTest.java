package io.dunlin.node.managers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.AddressCluster;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class CheckedGossipTest {
    private static final class FakeManagers implements Managers {
        private Runnable onChange = () -> {};

        @Override
        public AddressAuthority addresses(IpAddress dataPath, AddressCluster cluster, LongSupplier nanoClock) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Allocations allocations() {
            return Allocations.UNCHECKED;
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

    @Test
    void allocationsAreAppliedAgainAfterAFailure() {
        var managers = new FakeManagers();
        var errors = new ErrorLog("me");
        var calls = new AtomicInteger();
        Consumer<Allocations> apply = _ -> {
            if (calls.incrementAndGet() == 2) { // The first call has the stored allocations.
                throw new OutOfMemoryError("simulated");
            }
        };
        var checked = CheckedGossip.start("me", managers, _ -> {}, apply, (_, _) -> {}, () -> 0, errors);
        try {
            managers.onChange.run();
            await(() -> calls.get() == 3);
            assertThat(errors.snapshot()).hasSize(1);
        } finally {
            checked.stop();
        }
    }
}
