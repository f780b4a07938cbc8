package io.dunlin.docker.dns;

import io.dunlin.docker.engine.Engine;
import io.dunlin.lb.dns.upstream.internal.ResolvConf;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Determines which network namespace Docker's embedded resolver uses to forward a container's DNS queries. Queries
 * forwarded from the container's own namespace leave through its interface, so they reach the node without a DNS proxy.
 *
 * @param resolvConf the path of the host's resolv.conf
 */
public record DockerForwarding(Engine engine, Path resolvConf) {
    /**
     * The first Docker major version that sends all upstream DNS queries from the host's network namespace. Older
     * versions do so only for loopback servers in the host's resolv.conf.
     */
    private static final int ALWAYS_FROM_HOST = 28;

    /**
     * Returns true if the container's external DNS queries bypass the node, or if that cannot be ruled out. This method
     * blocks while it queries the Docker daemon.
     */
    public boolean bypassesNode(String container) {
        try {
            return !engine.hasOwnDnsServers(container)
                    && (engine.majorVersion() >= ALWAYS_FROM_HOST || hostUsesLoopback());
        } catch (IOException e) {
            return true;
        }
    }

    private boolean hostUsesLoopback() throws IOException {
        return ResolvConf.parse(Files.readString(resolvConf, StandardCharsets.ISO_8859_1), _ -> {})
                .nameservers()
                .stream()
                .anyMatch(server -> server.toInetAddress().isLoopbackAddress());
    }
}
