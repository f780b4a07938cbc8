package io.dunlin.node;

import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Configures the DNS server that a node provides to its workloads. Immutable; each setter returns a modified copy.
 *
 * @param upstream the upstream servers for external names; not used for {@linkplain NetworkSpec#internal internal}
 *     networks. If null, each query uses the servers that are currently listed in the host's {@code /etc/resolv.conf}
 * @param ttlSeconds the TTL of the DNS records for a network's services and endpoints; see {@link ZoneSpec#ttlSeconds()}
 * @param namespaceFiles the directory in which {@code ip netns exec} looks for per-namespace resolv.conf files, or null
 *     to disable these files. The node writes a resolv.conf for each named namespace that has an endpoint, unless one
 *     already exists. It removes the file when the endpoint is detached
 */
public record NamesConfig(
        @Nullable UpstreamConfig upstream,
        int ttlSeconds,
        @Nullable Path namespaceFiles) {
    /** The defaults: the host's DNS servers, a TTL of 5 seconds, and {@code /etc/netns}. */
    public static final NamesConfig DEFAULT =
            new NamesConfig(null, ZoneSpec.DEFAULT_TTL_SECONDS, Path.of("/etc/netns"));

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public NamesConfig {
        var _ = ZoneSpec.named("any").ttlSeconds(ttlSeconds); // validates the TTL
    }

    /** Sets the upstream DNS servers for external names, overriding the host's servers. */
    public NamesConfig upstream(UpstreamConfig servers) {
        return new NamesConfig(servers, ttlSeconds, namespaceFiles);
    }

    /** Sets the TTL, in seconds, of the DNS records for a network's services and endpoints. */
    public NamesConfig ttlSeconds(int seconds) {
        return new NamesConfig(upstream, seconds, namespaceFiles);
    }

    /**
     * Disables writing resolv.conf files for network namespaces. Workloads must then be configured by other means to
     * use the gateway address as their DNS server.
     */
    public NamesConfig withoutNamespaceFiles() {
        return new NamesConfig(upstream, ttlSeconds, null);
    }
}
