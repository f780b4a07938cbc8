package io.dunlin.node.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The identity and the existing default routes of a network namespace.
 *
 * @param namespace a unique identifier of the namespace, or an empty string if there is no namespace
 * @param hasIpv4Route whether the namespace has an IPv4 default route
 */
public record NamespaceInfo(String namespace, boolean hasIpv4Route, boolean hasIpv6Route) {
    public static final NamespaceInfo NONE = new NamespaceInfo("", false, false);

    // The per-thread /proc directory is used because each thread may be in a different network namespace.
    private static final Path THREAD = Path.of("/proc/thread-self");

    /**
     * Reads the identity and default routes of the calling thread's network namespace.
     *
     * @param ignoredDevices the interfaces whose routes do not count
     */
    static NamespaceInfo read(List<String> ignoredDevices) throws IOException {
        String namespace = Files.readSymbolicLink(THREAD.resolve("ns/net")).toString();
        List<KernelRoute> routes = KernelRoute.read().stream()
                .filter(route -> !ignoredDevices.contains(route.device()))
                .toList();
        return new NamespaceInfo(
                namespace,
                routes.stream().anyMatch(route -> route.isDefault(true)),
                routes.stream().anyMatch(route -> route.isDefault(false)));
    }
}
