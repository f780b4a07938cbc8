package io.dunlin.overlay;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.Endpoint;
import io.dunlin.node.Problem;
import io.dunlin.node.background.RestartingLoop;
import io.dunlin.overlay.attach.Member;
import io.dunlin.overlay.attach.ProgramReadiness;
import io.dunlin.vxlan.threads.BlockingThreads;
import java.io.Closeable;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Derives an overlay's health from its node, and reports changes to listeners. Thread-safe. */
final class HealthMonitor {
    private static final PrintableLog LOG = PrintableLog.of(HealthMonitor.class);

    /** The node computes its problems on request, so changes are found by polling. */
    private static final long POLL_MILLIS = 500;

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
        var stopped = new CountDownLatch(1);
        BlockingThreads.builder()
                .name("dunlin-health-watch-" + attached.node().name())
                .start(RestartingLoop.of(() -> report(listener, stopped)));
        return stopped::countDown;
    }

    private void report(Consumer<OverlayHealth> listener, CountDownLatch stopped) {
        OverlayHealth reported = null;
        boolean isLast;
        try {
            do {
                isLast = isClosed();
                OverlayHealth health = current();
                if (reported == null || health.differsFrom(reported)) {
                    reported = health;
                    deliver(listener, health);
                }
            } while (!isLast && !stopped.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException _) {
            LOG.warn(
                    "node {}: a health listener gets no more calls, because its thread was interrupted",
                    attached.node().name());
        }
    }

    private void deliver(Consumer<OverlayHealth> listener, OverlayHealth health) {
        try {
            listener.accept(health);
        } catch (Throwable e) {
            if (RestartingLoop.isOutOfMemory(e)) {
                throw e; // The loop restarts, and reports the health again.
            }
            LOG.error("node {}: a health listener has failed", attached.node().name(), e);
        }
    }
}
