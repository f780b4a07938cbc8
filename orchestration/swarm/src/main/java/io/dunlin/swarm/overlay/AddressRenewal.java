package io.dunlin.swarm.overlay;

import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.background.RestartingLoop;
import io.dunlin.vxlan.threads.BlockingThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Moves the endpoints of a temporary node to new addresses if the managers refuse their {@linkplain HeldAddresses
 * claims}, as they usually do after the node has joined again. Thread-safe; a dedicated thread waits for the managers.
 */
final class AddressRenewal {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final OverlayNode node;
    private final FailureLog failures;
    private final Semaphore refusals = new Semaphore(0);
    private final Thread thread;

    /** The reasons for the failures of the last round, by activity. Confined to the thread. */
    private Map<String, String> failed = Map.of();

    AddressRenewal(OverlayNode node, Consumer<String> log) {
        this.node = node;
        this.failures = new FailureLog(log);
        this.thread = BlockingThreads.builder().name("dunlin-address-renewal").unstarted(RestartingLoop.of(this::run));
    }

    void start() {
        node.health().include(() -> FailureLog.asProblems(failures.all()));
        thread.start();
    }

    /** Starts a round. Does not block. */
    void onRefused() {
        refusals.release();
    }

    private void run() {
        try {
            while (true) {
                if (failed.isEmpty()) {
                    refusals.acquire();
                } else {
                    var _ = refusals.tryAcquire(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                }
                failed = renewAll();
                if (!Thread.currentThread().isInterrupted()) {
                    failures.replace(failed);
                }
            }
        } catch (InterruptedException _) {
            // The node is closing.
        }
    }

    private Map<String, String> renewAll() {
        var reasons = new HashMap<String, String>();
        for (OverlayNetwork network : node.networks()) {
            for (Endpoint endpoint : network.endpoints()) {
                String activity = "cannot renew the addresses of endpoint "
                        + endpoint.spec().name() + " in network "
                        + network.spec().name();
                try {
                    // An attempt withdraws the refused claim, even if it fails.
                    if (endpoint.refusal().isPresent() || failed.containsKey(activity)) {
                        endpoint.renewAddresses();
                    }
                } catch (IOException | RuntimeException e) {
                    reasons.put(activity, FailureLog.describe(e));
                }
            }
        }
        return reasons;
    }

    /** Stops the thread without waiting for it. Idempotent. */
    void stop() {
        thread.interrupt();
    }
}
