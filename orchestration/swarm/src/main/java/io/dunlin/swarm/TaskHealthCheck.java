package io.dunlin.swarm;

import java.time.Duration;
import java.util.List;

/**
 * The health check that an image declares. A value of zero selects the default, and a task's {@linkplain
 * TaskOption#HEALTH_CMD options} override each component separately.
 *
 * @param command the program and its arguments; empty if the image declares only the timing
 * @param interval the time between checks
 * @param timeout the time after which a check fails
 * @param retries the number of consecutive failures that make the task unhealthy
 * @param startPeriod the time after the start during which failures are not counted
 * @param startInterval the time between checks during the start period
 */
public record TaskHealthCheck(
        List<String> command,
        Duration interval,
        Duration timeout,
        int retries,
        Duration startPeriod,
        Duration startInterval) {
    public TaskHealthCheck {
        command = List.copyOf(command);
    }
}
