package io.dunlin.daemon.api.spec;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.UpdatePolicy.FailureAction;
import io.dunlin.swarm.spec.Durations;
import io.dunlin.swarm.spec.Quantities;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link TaskChange} that configures rolling updates or rollbacks.
 *
 * @param atATime the number of tasks replaced at a time, or 0 for all
 * @param pause how long a new task must run before the next one is replaced, such as {@code 10s}
 * @param order {@code start-first} or {@code stop-first}
 * @param onFailure the action when too many new tasks fail: {@code pause}, {@code continue} or {@code rollback}
 * @param monitor how long each new task is watched for a failure, such as {@code 5s}
 * @param maxFailureRatio the fraction of tasks that may fail, such as {@code 0.2}
 */
public record TaskRollout(
        @Nullable Integer atATime,
        @Nullable String pause,
        @Nullable String order,
        @Nullable String onFailure,
        @Nullable String monitor,
        @Nullable String maxFailureRatio) {
    public static final TaskRollout NONE = new TaskRollout(null, null, null, null, null, null);

    /**
     * Returns the changed policy.
     *
     * @param purpose {@code update} or {@code rollback}, for error messages
     */
    UpdatePolicy applyTo(UpdatePolicy before, String purpose) {
        UpdatePolicy policy = atATime == null ? before : before.parallelism(atATime);
        policy = pause == null ? policy : policy.delay(delay(pause, purpose));
        policy = monitor == null ? policy : policy.monitor(Durations.parseUnbounded(monitor));
        policy = maxFailureRatio == null ? policy : policy.maxFailureRatio(Quantities.ratio(maxFailureRatio));
        if (order != null) {
            String chosen = oneOf(purpose + " order", order, List.of("start-first", "stop-first"));
            policy = policy.startFirst(chosen.equals("start-first"));
        }
        if (onFailure != null) {
            String chosen = oneOf(purpose + " failure action", onFailure, List.of("pause", "continue", "rollback"));
            policy = policy.failureAction(FailureAction.valueOf(chosen.toUpperCase(Locale.ROOT)));
        }
        return policy;
    }

    private static Duration delay(String text, String purpose) {
        Duration delay = Durations.parseUnbounded(text);
        if (delay.compareTo(Durations.MAX) > 0) {
            throw new BadInput("the " + purpose + " delay of " + delay.toHours() + "h is too long: the maximum is "
                    + Durations.format(Durations.MAX));
        }
        return delay;
    }

    /** Returns the allowed value that equals the given one, ignoring case. */
    private static String oneOf(String setting, String value, List<String> allowed) {
        return allowed.stream()
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new BadInput(
                        "invalid " + setting + " \"" + value + "\": expected " + String.join(" or ", allowed)));
    }
}
