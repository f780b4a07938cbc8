package io.dunlin.cluster.state;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * How much of the cluster state a service occupies.
 *
 * @param ownBytes the size of its settings. The task specification is counted at least twice, to reserve space for the
 *     copy that is kept for a rollback. Otherwise an update that shrinks the specification could be rejected
 * @param previousBytes the size of its previous definition, which {@code ownBytes} does not include
 * @param bytesPerTask the size of one task, which has its own copy of the specification
 */
public record ServiceSize(long ownBytes, long previousBytes, long bytesPerTask) {
    /** The approximate size of one task's identifiers and status, in bytes. */
    private static final int TASK_OVERHEAD = 150;

    private static final int SETTING_OVERHEAD = 8;

    public static ServiceSize of(ServiceEntry service) {
        long run = bytes(service.run());
        long own = Math.max(0, run - bytes(service.previousRun()));
        long previous = 0;
        for (Map.Entry<String, String> setting : service.settings().entrySet()) {
            if (ServiceVersions.isPrevious(setting.getKey())) {
                previous += bytes(setting);
            } else {
                own += bytes(setting);
            }
        }
        return new ServiceSize(own, previous, run + TASK_OVERHEAD);
    }

    /** Returns the total length of a service's settings, in characters. */
    public static long characters(ServiceEntry service) {
        return service.settings().entrySet().stream()
                .mapToLong(
                        each -> (long) each.getKey().length() + each.getValue().length())
                .sum();
    }

    /** Returns the stored size of a setting or label. */
    public static long bytes(Map.Entry<String, String> entry) {
        return bytes(entry.getKey()) + bytes(entry.getValue()) + SETTING_OVERHEAD;
    }

    private static long bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
