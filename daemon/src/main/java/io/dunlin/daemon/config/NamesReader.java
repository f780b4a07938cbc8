package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.NamesConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How a node answers for names: {@code names} of its file, and servers as people write them. */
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
        List<InetSocketAddress> servers = from.each("upstream", "192.0.2.53", NamesReader::server);
        var timeout = from.optional("timeout", "5s", NodeFile::duration);
        var ttl = from.optional("ttl", "5s", NodeFile::duration);
        boolean writesFiles =
                from.optional("namespaceFiles", "true", NodeFile::yesOrNo).orElse(true);
        if (timeout.isPresent() && !hasServers) {
            throw new BadInput(
                    from.place() + "\"timeout\" is that of \"upstream\": give both (like upstream: [192.0.2.53])");
        }
        try {
            NamesConfig names = hasServers ? upstream(servers, timeout.orElse(null)) : NamesConfig.DEFAULT;
            names = ttl.isPresent() ? names.ttlSeconds(wholeSeconds(ttl.get())) : names;
            return writesFiles ? names : names.withoutNamespaceFiles();
        } catch (IllegalArgumentException e) {
            throw new BadInput(from.place() + e.getMessage(), e);
        }
    }

    private static NamesConfig upstream(List<InetSocketAddress> servers, @Nullable Duration timeout) {
        UpstreamConfig upstream = UpstreamConfig.of(List.of()).servers(servers);
        return NamesConfig.DEFAULT.upstream(timeout == null ? upstream : upstream.timeout(timeout));
    }

    private static int wholeSeconds(Duration time) {
        if (!time.equals(Duration.ofSeconds(time.toSeconds())) || time.toSeconds() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("time to live of " + time + ": allowed are whole seconds, up to a week");
        }
        return (int) time.toSeconds();
    }

    /**
     * Reads an address with or without a port.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static InetSocketAddress server(String text) {
        HostPort server = TypedAddress.parse(text, DNS_PORT);
        if (server.port() == 0) {
            throw new IllegalArgumentException("\"" + text + "\": port 0: allowed are 1 to 65535");
        }
        return new InetSocketAddress(address(server.host()), server.port());
    }

    /** A link-local address is only good with its interface, as in {@code fe80::1%eth0} (RFC 4007 section 11). */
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
                throw new IllegalArgumentException(
                        "\"" + text + "\": only link-local addresses have an interface, as in fe80::1%eth0");
            }
            if (found == null) {
                throw new IllegalArgumentException("\"" + text + "\": this host has no interface " + device
                        + " (ip address lists those there are)");
            }
            return Inet6Address.getByAddress(null, address.getAddress(), found.getIndex());
        } catch (IOException e) {
            throw new IllegalArgumentException("\"" + text + "\": " + e.getMessage(), e);
        }
    }
}
