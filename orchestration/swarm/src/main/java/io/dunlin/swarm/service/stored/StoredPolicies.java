package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.EXTENDED;
import static io.dunlin.cluster.state.ServiceKeys.declare;
import static io.dunlin.swarm.service.stored.ServiceTasks.number;

import io.dunlin.swarm.service.stored.ServiceTasks.FailureAction;
import io.dunlin.swarm.service.stored.ServiceTasks.UpdateConfig;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the update and rollback policies in a service's settings. Keys that start with {@code tasks.v7.} require format
 * level 7, so they are written only for values other than the default.
 */
final class StoredPolicies {
    private static final String PARALLELISM = declare("renewal.atATime");
    private static final String DELAY = declare("renewal.pauseMillis");
    private static final String START_FIRST = declare("renewal.isStartFirst");
    private static final String ROLLBACK_ON_FAILURE = declare("renewal.isTakenBack");
    private static final String UPDATE = declare("tasks.v7.update.", EXTENDED);
    private static final String ROLLBACK = declare("tasks.v7.rollback.", EXTENDED);

    // The following keys are relative to UPDATE or ROLLBACK.
    private static final String MONITOR = "monitorMillis";
    private static final String MAX_FAILURE_RATIO = "maxFailureRatio";
    private static final String CONTINUE_ON_FAILURE = "continueOnFailure";

    private static final String ROLLBACK_PARALLELISM = ROLLBACK + "parallelism";
    private static final String ROLLBACK_DELAY = ROLLBACK + "delayMillis";
    private static final String ROLLBACK_START_FIRST = ROLLBACK + "startFirst";

    private StoredPolicies() {}

    static UpdateConfig update(Map<String, String> settings) {
        return new UpdateConfig(
                (int) number(settings, PARALLELISM),
                Duration.ofMillis(number(settings, DELAY)),
                monitor(settings, UPDATE),
                maxFailureRatio(settings, UPDATE),
                settings.containsKey(START_FIRST),
                settings.containsKey(ROLLBACK_ON_FAILURE) ? FailureAction.ROLLBACK : onFailure(settings, UPDATE));
    }

    static Optional<UpdateConfig> rollback(Map<String, String> settings) {
        if (!settings.containsKey(ROLLBACK_PARALLELISM)) {
            return Optional.empty();
        }
        return Optional.of(new UpdateConfig(
                (int) number(settings, ROLLBACK_PARALLELISM),
                Duration.ofMillis(number(settings, ROLLBACK_DELAY)),
                monitor(settings, ROLLBACK),
                maxFailureRatio(settings, ROLLBACK),
                settings.containsKey(ROLLBACK_START_FIRST),
                onFailure(settings, ROLLBACK)));
    }

    private static Duration monitor(Map<String, String> settings, String prefix) {
        return settings.containsKey(prefix + MONITOR)
                ? Duration.ofMillis(number(settings, prefix + MONITOR))
                : UpdateConfig.DEFAULT_MONITOR;
    }

    private static double maxFailureRatio(Map<String, String> settings, String prefix) {
        return Double.parseDouble(settings.getOrDefault(prefix + MAX_FAILURE_RATIO, "0"));
    }

    private static FailureAction onFailure(Map<String, String> settings, String prefix) {
        return settings.containsKey(prefix + CONTINUE_ON_FAILURE) ? FailureAction.CONTINUE : FailureAction.PAUSE;
    }

    /** Replaces both policies in the settings. */
    static void write(Map<String, String> settings, UpdateConfig update, Optional<UpdateConfig> rollback) {
        settings.keySet().removeIf(key -> key.startsWith(UPDATE) || key.startsWith(ROLLBACK));
        settings.put(PARALLELISM, Integer.toString(update.parallelism()));
        settings.put(DELAY, Long.toString(update.delay().toMillis()));
        flag(settings, START_FIRST, update.isStartFirst());
        flag(settings, ROLLBACK_ON_FAILURE, update.isRollbackOnFailure());
        writeFailureHandling(settings, UPDATE, update);
        rollback.ifPresent(policy -> {
            settings.put(ROLLBACK_PARALLELISM, Integer.toString(policy.parallelism()));
            settings.put(ROLLBACK_DELAY, Long.toString(policy.delay().toMillis()));
            flag(settings, ROLLBACK_START_FIRST, policy.isStartFirst());
            writeFailureHandling(settings, ROLLBACK, policy);
        });
    }

    private static void writeFailureHandling(Map<String, String> settings, String prefix, UpdateConfig policy) {
        if (!policy.monitor().equals(UpdateConfig.DEFAULT_MONITOR)) {
            settings.put(prefix + MONITOR, Long.toString(policy.monitor().toMillis()));
        }
        if (policy.maxFailureRatio() > 0) {
            settings.put(prefix + MAX_FAILURE_RATIO, Double.toString(policy.maxFailureRatio()));
        }
        flag(settings, prefix + CONTINUE_ON_FAILURE, policy.onFailure() == FailureAction.CONTINUE);
    }

    private static void flag(Map<String, String> settings, String key, boolean isSet) {
        settings.compute(key, (_, _) -> isSet ? "" : null);
    }
}
