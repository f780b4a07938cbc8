package io.dunlin.daemon.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.reconcile.RejectedStateException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NetworkStartupTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final AtomicInteger attempts = new AtomicInteger();

    private NetworkStartup startRefusedOnce(Reason reason) {
        Runnable attempt = () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new RejectedStateException("refused", new RefusedException(reason, "refused"));
            }
        };
        var startup = new NetworkStartup(Supervisor.standalone(), "host1", attempt, log::add);
        startup.start();
        return startup;
    }

    @Test
    void anUnavailableClusterIsTriedAgain() throws InterruptedException {
        assertThat(startRefusedOnce(Reason.UNAVAILABLE).await(TIMEOUT)).isTrue();
        assertThat(attempts).hasValue(2);
        assertThat(log).containsExactly("node host1 keeps waiting: refused");
    }

    @Test
    void anyOtherRefusalFailsTheStart() {
        assertThatThrownBy(() -> startRefusedOnce(Reason.MISMATCH).await(TIMEOUT))
                .isInstanceOf(RejectedStateException.class);
        assertThat(attempts).hasValue(1);
    }
}
