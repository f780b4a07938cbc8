package io.dunlin.docker.dns;

import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds out how many networks a container is in. Docker does not tell a driver about those of other drivers. */
final class RoutedDevices {
    private static final Path ROUTES = Path.of("/proc/thread-self/net/route");

    /** A container may have any number of routes, and must not stall its DNS proxy with them. */
    private static final int MAX_ROUTES = 1000;

    private RoutedDevices() {}

    /** Counts the interfaces that have an IPv4 route. */
    static long count(NetworkNamespace namespace) throws IOException {
        return namespace.callBriefly(() -> {
            try (var lines = Files.lines(ROUTES, StandardCharsets.ISO_8859_1)) {
                return lines.skip(1) // the heading
                        .limit(MAX_ROUTES)
                        .map(line -> line.substring(0, line.indexOf('\t')))
                        .filter(device -> !device.equals("*")) // as for an unreachable route
                        .distinct()
                        .count();
            }
        });
    }
}
