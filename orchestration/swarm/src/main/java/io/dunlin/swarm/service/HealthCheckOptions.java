package io.dunlin.swarm.service;

import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The individual health check options, as given on the command line, in the configuration file or in a control request.
 *
 * @param check {@code tcp:PORT} or {@code udp:PORT}, or null for no health check
 * @param interval the interval between probes, or null for the default
 * @param timeout the time to wait for a response, or null for the default
 * @param retries the number of consecutive failures that make a backend unhealthy, or null for the default
 */
public record HealthCheckOptions(
        @Nullable String check,
        @Nullable Duration interval,
        @Nullable Duration timeout,
        @Nullable Integer retries) {
    /**
     * Returns a copy of the service with this health check, or the service unchanged if no check is configured.
     *
     * @throws IllegalArgumentException if a setting is invalid, or is given without a check
     */
    public ServiceSpec of(ServiceSpec service) {
        if (check == null) {
            if (interval != null || timeout != null || retries != null) {
                throw new IllegalArgumentException(
                        "a health check interval, timeout or retry count needs a health check: add tcp:PORT or udp:PORT");
            }
            return service;
        }
        HealthCheck whole = HealthCheck.parse(check);
        whole = interval == null ? whole : whole.interval(interval);
        whole = timeout == null ? whole : whole.timeout(timeout);
        return service.health(retries == null ? whole : whole.retries(retries));
    }
}
