package io.dunlin.overlay;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.Endpoint;
import io.dunlin.node.Problem;
import io.dunlin.overlay.attach.Member;
import io.dunlin.overlay.attach.ProgramReadiness;
import java.io.Closeable;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Derives an overlay's health from its node, and reports changes to listeners. Thread-safe. */
final class HealthMonitor {
    private static final PrintableLog LOG = PrintableLog.of(HealthMonitor.class);

    /** The node computes its problems on request, so changes are found by polling. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Member.Attached attached;
    private final ProgramReadiness readiness;

    HealthMonitor(Member.Attached attached, ProgramReadiness readiness) {
        this.attached = attached;
        this.readiness = readiness;
    }

    OverlayHealth current() {
        Endpoint endpoint = attached.endpoint();
        InetAddress address = endpoint.spec().addresses().getFirst().toInetAddress();
        if (isClosed()) {
            var closed =
                    new Problem(Problem.FATAL, "endpoint " + endpoint.spec().name(), "it is closed");
            return new OverlayHealth(List.of(closed), Optional.of("closed"), address);
        }
        return new OverlayHealth(attached.node().health().problems(), readiness.whyNotReady(), address);
    }

    private boolean isClosed() {
        return attached.endpoint().socketHost().isClosed();
    }

    Closeable watch(Consumer<OverlayHealth> listener) {
        var watch = new Watch(listener);
        attached.node()
                .supervisor()
                .loop("dunlin-health-watch-" + attached.node().name(), Loop.OnFailure.RESTART, watch)
                .start();
        return watch.stopped::set;
    }

    /** Reports the changes to one listener, until it is stopped or has been told that the endpoint is closed. */
    private final class Watch implements Loop.Step {
        private final Consumer<OverlayHealth> listener;
        private final Flag stopped = new Flag();
        private @Nullable OverlayHealth reported;

        Watch(Consumer<OverlayHealth> listener) {
            this.listener = listener;
        }

        @Override
        public boolean run() throws InterruptedException {
            if (reported != null && stopped.await(POLL_NANOS)) {
                return false;
            }
            boolean isLast = isClosed();
            OverlayHealth health = current();
            if (reported == null || health.differsFrom(reported)) {
                deliver(listener, health);
                reported = health;
            }
            return !isLast;
        }
    }

    private void deliver(Consumer<OverlayHealth> listener, OverlayHealth health) {
        try {
            listener.accept(health);
        } catch (Throwable e) {
            if (Supervisor.isOutOfMemory(e)) {
                throw e; // The loop restarts, and reports the health again.
            }
            // The listener gets each state only once, and its failure is no fault of the node.
            LOG.error("node {}: a health listener has failed", attached.node().name(), e);
        }
    }
}
