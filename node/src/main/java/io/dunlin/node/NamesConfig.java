package io.dunlin.node;

import io.dunlin.lb.dns.NamespaceResolvConf;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Configures the DNS server that a node provides to its workloads. Immutable; each setter returns a modified copy.
 *
 * @param upstream the servers that resolve external names, except for {@linkplain NetworkSpec#internal internal}
 *     networks. If null, the servers listed in the host's {@code /etc/resolv.conf} at the time of the query are used
 * @param ttlSeconds the TTL of the records for a network's own names; see {@link ZoneSpec#ttlSeconds}
 * @param namespaceFiles the directory in which {@code ip netns exec} looks for the resolv.conf of a namespace, or null
 *     to write no such files. The node writes one for each named namespace that has an endpoint, unless the file
 *     exists, and removes it with the endpoint
 */
public record NamesConfig(
        @Nullable UpstreamConfig upstream,
        int ttlSeconds,
        @Nullable Path namespaceFiles) {
    /** The defaults: the host's DNS servers, a TTL of 5 seconds, and {@code /etc/netns}. */
    public static final NamesConfig DEFAULT =
            new NamesConfig(null, ZoneSpec.DEFAULT_TTL_SECONDS, NamespaceResolvConf.ROOT);

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public NamesConfig {
        var _ = ZoneSpec.named("any").ttlSeconds(ttlSeconds); // validates the TTL
    }

    /** Sets the servers that resolve external names, instead of those of the host. */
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

    /** Returns the DNS zone settings for a network. */
    ZoneSpec zone(NetworkSpec network) {
        return new ZoneSpec(network.name(), network.subnets(), network.isInternal(), ttlSeconds);
    }
}
