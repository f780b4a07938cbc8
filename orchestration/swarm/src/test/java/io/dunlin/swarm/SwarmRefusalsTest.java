package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.AllocationTimeoutException;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a swarm's node tells its caller what to retry, as a node without managers does. */
@Timeout(120)
@Tag("slow")
class SwarmRefusalsTest {
    private static final NetworkSpec SHOP = NetworkSpec.named("shop");

    private static EndpointSpec endpoint(String name) {
        return EndpointSpec.named(name).sockets();
    }

    private static void assertRefused(Reason reason, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void theManagersRefusalsHaveReasons() throws IOException {
        try (var hosts = MemorySwarm.start()) {
            SwarmNode manager = hosts.manager("manager");
            SwarmNode worker = hosts.worker("worker");
            manager.swarm()
                    .createNetwork(
                            SwarmNetworkSpec.named("shop").subnet("10.7.0.0/30").plaintext());
            manager.swarm().createNetwork(SwarmNetworkSpec.named("other"));
            var _ = manager.overlay().network(SHOP).attach(endpoint("db"));

            assertRefused(Reason.MISMATCH, () -> worker.overlay().network(SHOP.subnet("10.9.0.0/24")));
            assertRefused(Reason.MISMATCH, () -> worker.overlay().network(SHOP.encrypted()));
            OverlayNetwork shop = worker.overlay().network(SHOP);
            assertRefused(Reason.EXHAUSTED, () -> shop.attach(endpoint("web")));
            assertRefused(
                    Reason.ADDRESS_IN_USE, () -> shop.attach(endpoint("web").address("10.7.0.2")));
            assertRefused(Reason.NOT_FOUND, () -> worker.overlay().network(NetworkSpec.named("none")));
            assertThat(worker.overlay()
                            .network(NetworkSpec.named("other"), NetworkOptions.DEFAULT.existing())
                            .options())
                    .isEqualTo(NetworkOptions.DEFAULT);
        }
    }

    @Test
    void callsWithoutManagersCanBeRetried() throws IOException {
        try (var hosts = MemorySwarm.start()) {
            SwarmNode manager = hosts.manager("manager");
            SwarmNode worker = hosts.worker("worker");
            manager.swarm().createNetwork(SwarmNetworkSpec.named("shop"));
            OverlayNetwork shop = worker.overlay().network(SHOP);
            hosts.cutOff("worker");

            assertThatThrownBy(() -> shop.attach(endpoint("web"))).isInstanceOf(AllocationTimeoutException.class);
            assertRefused(Reason.UNAVAILABLE, () -> worker.overlay().network(NetworkSpec.named("other")));
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> shop.attach(endpoint("web"))).isInstanceOf(InterruptedIOException.class);
            assertThat(Thread.interrupted()).isTrue();

            hosts.reconnect("worker");
            assertThat(shop.attach(endpoint("web")).spec().addresses()).hasSize(1);
        }
    }
}
