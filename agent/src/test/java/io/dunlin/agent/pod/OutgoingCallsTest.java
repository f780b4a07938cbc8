package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.nio.routing.ConnectRoute;
import io.dunlin.nio.routing.PendingRoute;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class OutgoingCallsTest {
    private static final InetSocketAddress WEB = new InetSocketAddress(InetAddress.getLoopbackAddress(), 80);

    private final PendingRoute route =
            new PendingRoute(choice -> new ConnectRoute(choice.isOverlay(), choice.target(), null), () -> 0);
    private Decision decision = new Decision.Undecided("it is blocked", true);
    private long now = route.since();
    private final OutgoingCalls calls = new OutgoingCalls((_, _) -> () -> decision, _ -> {}, () -> now);

    @Test
    void aWaitingCallIsAProblemUntilItIsDecided() throws IOException {
        calls.route(WEB, route);
        assertThat(route.isDone()).isFalse();
        assertThat(calls.failure()).contains("it is blocked");

        decision = new Decision.Encrypted(WEB);
        calls.decideWaiting();

        assertThat(route.get().isOverlay()).isTrue();
        assertThat(calls.failure()).isEmpty();
    }

    @Test
    void aCallWaitsAsLongAsTheKernelsWould() {
        calls.route(WEB, route);
        now += OutgoingCalls.MAX_WAIT.toNanos();
        calls.decideWaiting();
        assertThat(route.isDone()).isFalse();

        now++;
        calls.decideWaiting();

        assertThatThrownBy(route::get).hasMessage("Connection timed out: it is blocked");
    }

    @Test
    void aCallThatWasGivenUpIsNotCounted() {
        calls.route(WEB, route);
        route.cancel();
        decision = new Decision.Encrypted(WEB);

        calls.decideWaiting();

        assertThat(calls.encrypted()).isZero();
    }
}
