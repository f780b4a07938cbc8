package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.EXTENDED;
import static io.dunlin.cluster.state.ServiceKeys.declare;
import static io.dunlin.swarm.service.stored.ReplicasCodec.flag;
import static io.dunlin.swarm.service.stored.ReplicasCodec.number;

import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.UpdatePolicy.FailureAction;
import io.dunlin.swarm.spec.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the update and rollback policies to and from their stored form. The keys that need format level 7 are
 * written only for values other than the default.
 */
final class UpdatePolicyCodec {
    private static final Keys UPDATE = new Keys(
            declare("tasks.v7.update.", EXTENDED),
            declare("renewal.atATime"),
            declare("renewal.pauseMillis"),
            declare("renewal.isStartFirst"));
    private static final Keys ROLLBACK = new Keys(
            declare("tasks.v7.rollback.", EXTENDED),
            declare("tasks.v7.rollback.parallelism", EXTENDED),
            declare("tasks.v7.rollback.delayMillis", EXTENDED),
            declare("tasks.v7.rollback.startFirst", EXTENDED));
    private static final String ROLLBACK_ON_FAILURE = declare("renewal.isTakenBack");

    // These keys follow a policy's prefix.
    private static final String MONITOR = "monitorMillis";
    private static final String MAX_FAILURE_RATIO = "maxFailureRatio";
    private static final String CONTINUE_ON_FAILURE = "continueOnFailure";

    /** The keys of one policy. Those that release 0.2.0 already wrote do not have the prefix. */
    private record Keys(String prefix, String parallelism, String delay, String startFirst) {}

    private UpdatePolicyCodec() {}

    static UpdatePolicy update(Map<String, String> settings) {
        UpdatePolicy policy = read(settings, UPDATE);
        return settings.containsKey(ROLLBACK_ON_FAILURE) ? policy.failureAction(FailureAction.ROLLBACK) : policy;
    }

    static Optional<UpdatePolicy> rollback(Map<String, String> settings) {
        return settings.containsKey(ROLLBACK.parallelism) ? Optional.of(read(settings, ROLLBACK)) : Optional.empty();
    }

    private static UpdatePolicy read(Map<String, String> settings, Keys keys) {
        int parallelism = (int) number(settings, keys.parallelism);
        Duration delay = Duration.ofMillis(number(settings, keys.delay));
        Duration monitor = settings.containsKey(keys.prefix + MONITOR)
                ? Duration.ofMillis(number(settings, keys.prefix + MONITOR))
                : UpdatePolicy.DEFAULT.monitor();
        double ratio = Double.parseDouble(settings.getOrDefault(keys.prefix + MAX_FAILURE_RATIO, "0"));
        check(parallelism, delay, monitor, ratio);
        boolean continues = settings.containsKey(keys.prefix + CONTINUE_ON_FAILURE);
        return UpdatePolicy.DEFAULT
                .parallelism(parallelism)
                .delay(delay)
                .monitor(monitor)
                .maxFailureRatio(ratio)
                .startFirst(settings.containsKey(keys.startFirst))
                .failureAction(continues ? FailureAction.CONTINUE : FailureAction.PAUSE);
    }

    /** {@link UpdatePolicy} has the same limits, but these are the released messages for a stored value. */
    private static void check(int parallelism, Duration delay, Duration monitor, double ratio) {
        if (parallelism < 0 || delay.isNegative()) {
            throw new IllegalArgumentException(
                    "the update parallelism and delay must not be negative: " + parallelism + ", " + delay);
        }
        if (monitor.isNegative() || monitor.compareTo(Durations.MAX) > 0) {
            throw new IllegalArgumentException("invalid monitor period of " + monitor.toSeconds() + "s: expected 0 to "
                    + Durations.MAX.toHours() + "h");
        }
        if (!(ratio >= 0 && ratio <= 1)) {
            throw new IllegalArgumentException("invalid maximum failure ratio " + ratio + ": expected 0 to 1");
        }
    }

    /** Replaces both policies in the settings. */
    static void write(Map<String, String> settings, Replicas replicas) {
        settings.keySet().removeIf(key -> key.startsWith(UPDATE.prefix) || key.startsWith(ROLLBACK.prefix));
        write(settings, UPDATE, replicas.update());
        flag(settings, ROLLBACK_ON_FAILURE, replicas.update().failureAction() == FailureAction.ROLLBACK);
        if (replicas.hasRollbackPolicy()) {
            write(settings, ROLLBACK, replicas.rollback());
        }
    }

    private static void write(Map<String, String> settings, Keys keys, UpdatePolicy policy) {
        settings.put(keys.parallelism, Integer.toString(policy.parallelism()));
        settings.put(keys.delay, Long.toString(policy.delay().toMillis()));
        if (!policy.monitor().equals(UpdatePolicy.DEFAULT.monitor())) {
            settings.put(keys.prefix + MONITOR, Long.toString(policy.monitor().toMillis()));
        }
        if (policy.maxFailureRatio() > 0) {
            settings.put(keys.prefix + MAX_FAILURE_RATIO, Double.toString(policy.maxFailureRatio()));
        }
        flag(settings, keys.startFirst, policy.isStartFirst());
        flag(settings, keys.prefix + CONTINUE_ON_FAILURE, policy.failureAction() == FailureAction.CONTINUE);
    }
}
