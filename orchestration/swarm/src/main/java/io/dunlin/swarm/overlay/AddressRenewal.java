package io.dunlin.swarm.overlay;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Moves the endpoints of a temporary node to new addresses if the managers refuse their {@linkplain HeldAddresses
 * claims}, as they usually do after the node has joined again. Thread-safe; a dedicated thread waits for the managers.
 */
final class AddressRenewal {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    private final OverlayNode node;
    private final FailureLog failures;
    private final Flag refusals = new Flag();
    private final Loop loop;

    /** The renewals that have begun, and not succeeded. Confined to the thread. */
    private final Set<String> unfinished = new HashSet<>();

    AddressRenewal(OverlayNode node, Consumer<String> log) {
        this.node = node;
        this.failures = new FailureLog(log);
        this.loop = node.supervisor()
                .loop("dunlin-address-renewal", Loop.OnFailure.RESTART, new Rounds(this::renewAll, this::awaitRound));
    }

    void start() {
        node.health().include(() -> FailureLog.asProblems(failures.all()));
        loop.start();
    }

    /** Starts a round. Does not block. */
    void onRefused() {
        refusals.set();
    }

    private void awaitRound() throws InterruptedException {
        refusals.awaitAndClear(unfinished.isEmpty() ? Flag.FOREVER : RETRY_INTERVAL.toNanos());
    }

    private void renewAll() {
        var reasons = new HashMap<String, String>();
        for (OverlayNetwork network : node.networks()) {
            for (Endpoint endpoint : network.endpoints()) {
                String activity = "cannot renew the addresses of endpoint "
                        + endpoint.spec().name() + " in network "
                        + network.spec().name();
                try {
                    // An attempt withdraws the refused claim, even if it fails.
                    if (endpoint.refusal().isPresent() || unfinished.contains(activity)) {
                        unfinished.add(activity);
                        endpoint.renewAddresses();
                        unfinished.remove(activity);
                    }
                } catch (IOException | RuntimeException e) {
                    reasons.put(activity, FailureLog.describe(e));
                }
            }
        }
        unfinished.retainAll(reasons.keySet());
        if (!Thread.currentThread().isInterrupted()) {
            failures.replace(reasons);
        }
    }

    /** Stops the thread without waiting for it. Idempotent. */
    void stop() {
        loop.stop();
    }
}
