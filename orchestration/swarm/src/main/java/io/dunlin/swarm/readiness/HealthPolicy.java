package io.dunlin.swarm.readiness;

import io.dunlin.node.HealthCheck;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The timing of a health check. The components and their defaults are those of the Dockerfile's {@code HEALTHCHECK}.
 *
 * @param interval the time from the end of one probe to the start of the next
 * @param retries the number of consecutive failures that make a task unhealthy
 * @param startPeriod the time after the start during which failures are not counted, unless a probe has passed
 * @param startInterval the interval during the start period, until a probe passes
 */
record HealthPolicy(Duration interval, Duration timeout, int retries, Duration startPeriod, Duration startInterval) {
    private static final HealthPolicy DEFAULT =
            new HealthPolicy(Duration.ofSeconds(30), Duration.ofSeconds(30), 3, Duration.ZERO, Duration.ofSeconds(5));

    private static final Duration UNLIMITED = ChronoUnit.CENTURIES.getDuration();

    /** The start interval for a task that is expected to pass at any moment. */
    private static final Duration QUICK_INTERVAL = Duration.ofSeconds(1);

    /** The longest start period that is added for an adopted task. */
    private static final Duration ADOPTION_PERIOD = Duration.ofMinutes(1);

    /** Returns the policy of a health command. Each option that is set and not zero overrides the image's value. */
    static HealthPolicy ofCommand(TaskSpec spec, Optional<TaskHealthCheck> image) {
        return new HealthPolicy(
                first(spec.get(TaskOption.HEALTH_INTERVAL), image.map(TaskHealthCheck::interval), DEFAULT.interval),
                first(spec.get(TaskOption.HEALTH_TIMEOUT), image.map(TaskHealthCheck::timeout), DEFAULT.timeout),
                spec.get(TaskOption.HEALTH_RETRIES)
                        .filter(count -> count > 0)
                        .or(() -> image.map(TaskHealthCheck::retries).filter(count -> count > 0))
                        .orElse(DEFAULT.retries),
                first(
                        spec.get(TaskOption.HEALTH_START_PERIOD),
                        image.map(TaskHealthCheck::startPeriod),
                        DEFAULT.startPeriod),
                first(
                        spec.get(TaskOption.HEALTH_START_INTERVAL),
                        image.map(TaskHealthCheck::startInterval),
                        DEFAULT.startInterval));
    }

    /**
     * Returns the policy of a service's TCP or UDP check. The start period is unlimited by default, because the check's
     * short intervals would otherwise kill every task that starts slowly.
     */
    static HealthPolicy ofPortCheck(HealthCheck check, TaskSpec spec) {
        return new HealthPolicy(
                check.interval(),
                check.timeout(),
                check.retries(),
                first(spec.get(TaskOption.HEALTH_START_PERIOD), Optional.empty(), UNLIMITED),
                first(
                        spec.get(TaskOption.HEALTH_START_INTERVAL),
                        Optional.empty(),
                        min(check.interval(), QUICK_INTERVAL)));
    }

    private static Duration first(Optional<Duration> option, Optional<Duration> image, Duration fallback) {
        return Stream.concat(option.stream(), image.stream())
                .filter(Duration::isPositive)
                .findFirst()
                .orElse(fallback);
    }

    private static Duration min(Duration one, Duration other) {
        return Collections.min(List.of(one, other));
    }

    /**
     * Returns the policy for a task that was adopted after a restart of the node. Such a task was probably serving, so
     * a failed first probe is repeated soon. Its dependencies were unreachable while the node was down, so it gets a
     * start period to reconnect.
     */
    HealthPolicy afterAdoption() {
        Duration period = startPeriod.equals(UNLIMITED)
                ? ADOPTION_PERIOD
                : Collections.max(List.of(startPeriod, min(interval, ADOPTION_PERIOD)));
        return new HealthPolicy(interval, timeout, retries, period, min(startInterval, min(interval, QUICK_INTERVAL)));
    }

    /** Returns the longest time that the check needs for its first verdict, or zero if there is no such limit. */
    Duration verdictTime() {
        return startPeriod.equals(UNLIMITED)
                ? Duration.ZERO
                : startPeriod.plus(interval.plus(timeout).multipliedBy(retries));
    }

    /** Returns the delay before the next probe of a task that has not passed a probe yet. */
    Duration startingDelay(Duration uptime) {
        Duration left = startPeriod.minus(uptime);
        return left.isPositive() ? min(startInterval, left) : interval;
    }
}
