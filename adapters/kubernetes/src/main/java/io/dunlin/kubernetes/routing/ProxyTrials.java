package io.dunlin.kubernetes.routing;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Finds out whether a Service whose members are not ready has backends elsewhere, as in a mesh of clusters. The program's own
 * connection cannot be the test: the kernel repeats it until a member is ready, and a pool would keep it in clear text. Thread-safe.
 */
public final class ProxyTrials {
    /** How long the view may lag behind kube-proxy, if it was a member that has answered. */
    static final Duration VIEW_LAG = Duration.ofMillis(300);

    /** How long other backends are assumed to stay, and how long a trial that has been lost is awaited. */
    static final Duration LIFETIME = Duration.ofSeconds(10);

    /** What a connection through the kernel has met. */
    public enum Outcome {
        ACCEPTED,
        REFUSED,
        UNKNOWN
    }

    /** A trial, with the time of its end, or of its start while it is running. */
    private record Trial(Outcome outcome, long at, boolean isRunning) {}

    private final BiConsumer<InetSocketAddress, Consumer<Outcome>> connector;
    private final LongSupplier nanoClock;

    /** Guarded by this. */
    private final Map<InetSocketAddress, Trial> trials = new HashMap<>();

    /** Creates an instance, whose connector tries an address once, in the background, and reports the outcome. */
    public ProxyTrials(BiConsumer<InetSocketAddress, Consumer<Outcome>> connector, LongSupplier nanoClock) {
        this.connector = connector;
        this.nanoClock = nanoClock;
    }

    /** Returns the outcome for a connection that began at the given time, and starts a trial if that is not known. */
    synchronized Outcome of(InetSocketAddress clusterIp, long since) {
        long now = nanoClock.getAsLong();
        trials.values().removeIf(trial -> now - trial.at() > LIFETIME.toNanos());
        Trial trial = trials.get(clusterIp);
        if (trial != null && trial.outcome() == Outcome.ACCEPTED) {
            return now - trial.at() >= VIEW_LAG.toNanos() ? Outcome.ACCEPTED : Outcome.UNKNOWN;
        }
        if (trial != null && trial.outcome() == Outcome.REFUSED && trial.at() - since >= 0) {
            return Outcome.REFUSED;
        }
        if (trial == null || !trial.isRunning()) {
            trials.put(clusterIp, new Trial(Outcome.UNKNOWN, now, true));
            connector.accept(clusterIp, outcome -> onOutcome(clusterIp, outcome));
        }
        return Outcome.UNKNOWN;
    }

    private synchronized void onOutcome(InetSocketAddress clusterIp, Outcome outcome) {
        trials.put(clusterIp, new Trial(outcome, nanoClock.getAsLong(), false));
    }
}
