package io.dunlin.daemon.config;

import io.dunlin.common.text.Excerpt;
import io.dunlin.common.text.GoDuration;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the DNS settings: the {@code names} section of the configuration file, and the addresses of upstream servers.
 */
public final class NamesReader {
    private static final int DNS_PORT = 53;

    private NamesReader() {}

    static NamesConfig read(MappingReader top) {
        if (!top.has("names")) {
            return NamesConfig.DEFAULT;
        }
        var from = top.mapping(
                "names", "{upstream: [192.0.2.53], ttl: 5s}", "upstream", "timeout", "ttl", "namespaceFiles");
        boolean hasServers = from.has("upstream");
        List<InetSocketAddress> servers = from.list("upstream", "192.0.2.53", NamesReader::server);
        var timeout = from.optional("timeout", "5s", GoDuration::parse);
        var ttl = from.optional("ttl", "5s", GoDuration::parse);
        boolean writesFiles = from.flag("namespaceFiles", true);
        if (timeout.isPresent() && !hasServers) {
            throw new BadInput(
                    from.location() + "\"timeout\" requires \"upstream\": set both (e.g. upstream: [192.0.2.53])");
        }
        try {
            NamesConfig names = hasServers ? upstream(servers, timeout.orElse(null)) : NamesConfig.DEFAULT;
            names = ttl.isPresent() ? names.ttlSeconds(wholeSeconds(ttl.get())) : names;
            return writesFiles ? names : names.withoutNamespaceFiles();
        } catch (IllegalArgumentException e) {
            throw new BadInput(from.location() + e.getMessage(), e);
        }
    }

    private static NamesConfig upstream(List<InetSocketAddress> servers, @Nullable Duration timeout) {
        UpstreamConfig upstream = UpstreamConfig.of(List.of()).servers(servers);
        return NamesConfig.DEFAULT.upstream(timeout == null ? upstream : upstream.timeout(timeout));
    }

    private static int wholeSeconds(Duration time) {
        if (!time.equals(Duration.ofSeconds(time.toSeconds())) || time.toSeconds() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("invalid TTL " + time + ": expected whole seconds, up to one week");
        }
        return (int) time.toSeconds();
    }

    /**
     * Parses the address of a DNS server, with an optional port.
     *
     * @throws IllegalArgumentException if the string is not a valid address
     */
    public static InetSocketAddress server(String text) {
        HostPort server = TypedAddress.parse(text, DNS_PORT);
        if (server.port() == 0) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\": invalid port 0: expected 1 to 65535");
        }
        return new InetSocketAddress(address(server.host()), server.port());
    }

    /**
     * Parses an IP address. A link-local IPv6 address needs its interface as the zone ID, as in {@code fe80::1%eth0}
     * (RFC 4007 section 11).
     */
    private static InetAddress address(String text) {
        int percent = text.indexOf('%');
        if (percent < 0) {
            return IpAddress.parse(text).toInetAddress();
        }
        InetAddress address = IpAddress.parse(text.substring(0, percent)).toInetAddress();
        String device = text.substring(percent + 1);
        try {
            NetworkInterface found = NetworkInterface.getByName(device);
            if (!(address instanceof Inet6Address) || !address.isLinkLocalAddress()) {
                throw new IllegalArgumentException("\"" + Excerpt.of(text)
                        + "\": only link-local addresses can specify an interface, as in fe80::1%eth0");
            }
            if (found == null) {
                throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\": this host has no interface " + device
                        + " (ip address lists the available interfaces)");
            }
            return Inet6Address.getByAddress(null, address.getAddress(), found.getIndex());
        } catch (IOException e) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\": " + e.getMessage(), e);
        }
    }
}
