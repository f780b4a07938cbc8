package io.dunlin.lb;

import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.NETWORK;
import static io.dunlin.lb.BalancerFixture.VNI;
import static io.dunlin.lb.BalancerFixture.WEB;
import static io.dunlin.lb.BalancerFixture.backend;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each mistake with the load balancer either works, or fails at once with its cause. */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MisuseTest extends RedispatchFixture {
    @Test
    @SuppressWarnings("NullAway")
    void nullIsRejectedByName() {
        assertRejects("services", () -> new Balancer(bench.flows, null, bench.counters, _ -> true));
        assertRejects("counters", () -> new Balancer(bench.flows, bench.services, null, _ -> true));
        assertRejects("mayAnswer", () -> new Balancer(bench.flows, bench.services, bench.counters, null));
        assertRejects("flows", () -> new FlowSweep(null, bench.services, 2));
        assertRejects("services", () -> new FlowSweep(bench.flows, null, 2));
        assertRejects("clients", () -> bench.flows.keepWhileOpen(null));
        assertRejects("node", () -> ServiceTable.empty(null));
        assertRejects("network", () -> Service.named(null, "web"));
        assertRejects("strategy", () -> WEB.strategy(null));
        assertRejects("timeouts", () -> WEB.timeouts(null));
        assertRejects("state", () -> new Backend("web.1", WEB.vips(), "node-01", 1, null, 0));
        assertRejects("network", () -> new NamedEndpoint(null, "web.1", List.of()));
        assertRejects(
                "readiness",
                () -> bench.services
                        .get()
                        .with(edit -> edit.putService(WEB, Collections.singletonMap(backend(1), null))));
    }

    @Test
    void listsAndArraysMayBeReused() {
        IpAddress[] addresses = {ONE.address()};
        var backends = new ArrayList<>(List.of(Backend.of("web.1", "node-01", addresses)));
        Service service = WEB.backends(backends);
        addresses[0] = TWO.address();
        backends.clear();
        bench.change(_ -> service);
        assertThat(syn(CLIENT)).isEqualTo(ONE);
    }

    @Test
    void aFinishedEditRejectsChanges() {
        var edits = new ArrayList<ServiceTable.Edit>();
        var _ = bench.services.get().with(edits::add);
        assertThatIllegalStateException()
                .isThrownBy(() -> edits.getFirst().putService(WEB))
                .withMessageContaining("inside ServiceTable.with");
    }

    @Test
    void aServiceKeepsItsVipIfItsChangeIsRejected() {
        bench.services.set(bench.services.get().with(edit -> {
            edit.putService(Service.named(NETWORK, "api").vip("10.0.0.6"));
            assertThatIllegalArgumentException()
                    .isThrownBy(
                            () -> edit.putService(Service.named(NETWORK, "web").vip("10.0.0.6")));
        }));
        assertThat(syn(CLIENT)).isEqualTo(ONE);
    }

    @Test
    void enablingRedispatchAgainKeepsTheFirstRedispatcherWorking() {
        var _ = bench.balancer.enableRedispatch(1);
        syn(CLIENT);
        assertThat(after(500)).hasSize(1);
    }

    @Test
    void aBatchMayBeLargerThanAnnounced() {
        try (var large = new PacketBatch(200, 1500)) {
            IntStream.range(0, 100).forEach(_ -> syn(newClient()));
            assertThat(after(500, large)).hasSize(100);
        }
        var other = new BalancerFixture();
        other.connect(CLIENT);
        other.change(web -> web.backends(List.of()));
        other.batch.clear();
        var sweep = new FlowSweep(other.flows, other.services, 1);
        while (sweep.dueNanos(other.now) == other.now) {
            sweep.run(other.batch, other.now);
        }
        assertThat(sweep.vni(1)).isEqualTo(VNI);
    }

    @Test
    void aBatchThatAllowsNoProgressIsRejected() {
        try (var small = new PacketBatch(1, 1500)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> bench.sweep.run(small, 0))
                    .withMessageContaining("at least 2");
            small.append(20);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> redispatcher.run(small, 0))
                    .withMessageContaining("full");
        }
    }

    @Test
    void aSecondThreadMayTakeOverButNotOverlap() {
        whenIdleSocketIsChecked(() -> {
            assertOverlaps(() -> bench.balancer.outbound(bench.batch, 0, VNI, bench.now));
            assertOverlaps(() -> bench.balancer.inbound(bench.batch, 0, VNI, bench.now));
            assertOverlaps(() -> redispatcher.run(bench.batch, bench.now));
        });
        assertConnectedTo(ONE);
        onSecondThread(() -> assertConnectedTo(ONE));
    }

    @Test
    void twoThreadsCannotShareASweep() {
        whenIdleSocketIsChecked(() -> assertOverlaps(() -> bench.sweep.run(bench.batch, bench.now)));
        assertThat(bench.sweepAll()).isZero();
    }

    @Test
    void aCallbackThatUsesTheLockedTableFailsAndLeavesItUsable() {
        whenIdleSocketIsChecked(bench.flows::size);
        assertThatIllegalStateException().isThrownBy(bench::sweepAll).withMessageContaining("ClientSockets.isOpen");
        assertThatIllegalStateException().isThrownBy(() -> assertConnectedTo(ONE));
        bench.flows.keepWhileOpen((_, _, _, _, _, _) -> true);
        assertThat(bench.sweepAll()).isZero();
        assertConnectedTo(ONE);
    }

    private void whenIdleSocketIsChecked(Runnable action) {
        bench.connect(CLIENT);
        bench.advanceTime(Duration.ofHours(3));
        bench.flows.keepWhileOpen((_, _, _, _, _, _) -> {
            action.run();
            return true;
        });
    }

    private static void assertOverlaps(Runnable call) {
        assertThatThrownBy(() -> onSecondThread(call)).hasCauseInstanceOf(ConcurrentModificationException.class);
    }

    private static void onSecondThread(Runnable call) {
        CompletableFuture.runAsync(call, Thread.ofPlatform().daemon()::start).join();
    }

    private static void assertRejects(String argument, ThrowingCallable call) {
        assertThatNullPointerException().isThrownBy(call).withMessage(argument);
    }
}
