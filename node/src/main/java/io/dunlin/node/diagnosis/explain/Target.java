package io.dunlin.node.diagnosis.explain;

import io.dunlin.common.text.Excerpt;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a user wants to reach.
 *
 * @param host a name or an IP address
 */
public record Target(String host, Port port) {
    private static final int MAX_PORT = 65_535;
    private static final Pattern SYNTAX = Pattern.compile(
            "(?:(?<name>[\\w.-]{1,253}?)\\.?|\\[(?<ipv6>[\\p{XDigit}:.]{2,45})])"
                    + ":(?<port>\\d{1,5})(?:/(?<protocol>tcp|udp))?",
            Pattern.CASE_INSENSITIVE);

    /**
     * Parses {@code NAME:PORT[/tcp|/udp]}.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    public static Target parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        int number = parts.matches() ? Integer.parseInt(parts.group("port")) : 0;
        if (number < 1 || number > MAX_PORT) {
            throw new IllegalArgumentException("invalid target \"" + Excerpt.of(text)
                    + "\": expected NAME:PORT[/udp] with a port from 1 to 65535, such as db:5432, dns:53/udp or"
                    + " [fd00::2]:80");
        }
        int protocol = "udp".equalsIgnoreCase(parts.group("protocol")) ? IpProtocol.UDP : IpProtocol.TCP;
        return new Target(
                Objects.requireNonNullElse(parts.group("name"), parts.group("ipv6")), new Port(protocol, number));
    }

    /** Returns the host's address if it is a literal. */
    Optional<IpAddress> literal() {
        try {
            return Optional.of(IpAddress.parse(host));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // It is a name.
        }
    }

    /** Returns the host's addresses in a network, which may be none, or empty if the host is not part of it. */
    Optional<List<IpAddress>> resolve(NetworkSpec network, ServiceDirectory directory) {
        Optional<IpAddress> literal = literal();
        if (literal.isPresent()) {
            return literal.filter(address -> network.subnetOf(address).isPresent())
                    .map(List::of);
        }
        Zone zone = directory.zone(Objects.requireNonNull(network.vni()).value());
        return zone == null ? Optional.empty() : zone.addressesOf(host);
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port.number() + (port.isTcp() ? "" : "/udp");
    }
}
