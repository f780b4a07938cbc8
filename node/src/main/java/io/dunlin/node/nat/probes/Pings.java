package io.dunlin.node.nat.probes;

import io.dunlin.node.packet.path.ProbeStage;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The probes that a user has requested, and that have no response yet. Not thread-safe. */
final class Pings {
    private record Pending(IpAddress vtep, long sentNanos, CompletableFuture<Duration> result) {}

    private final Map<Integer, Pending> byNumber = new HashMap<>();

    /** Registers a probe that is about to be sent. The caller cancels the result when it stops waiting. */
    void add(ProbeStage.Probe probe, long nowNanos, CompletableFuture<Duration> result) {
        byNumber.values().removeIf(pending -> pending.result().isDone());
        byNumber.put(probe.number(), new Pending(probe.to(), nowNanos, result));
    }

    void onResponse(IpAddress sender, int number, long nowNanos) {
        Pending pending = byNumber.get(number);
        if (pending != null && pending.vtep().equals(sender)) {
            byNumber.remove(number);
            pending.result().complete(Duration.ofNanos(nowNanos - pending.sentNanos()));
        }
    }
}
