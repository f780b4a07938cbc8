package io.dunlin.node;

import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.syntax.PublishedPortParser;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A host port that forwards traffic from outside the overlay to a service.
 *
 * @param protocol {@link IpProtocol#TCP}, {@link IpProtocol#UDP} or {@link IpProtocol#SCTP}
 * @param address the host address to listen on, or null for all addresses of all hosts
 * @param published the port number on the hosts, or 0 to let the swarm's managers allocate one
 * @param target the service port to forward to. Services do not expose SCTP ports, so for SCTP this is the backend port
 * @param isOnHost true for {@code host} mode, false for {@code ingress} mode (the routing mesh). In host mode, only
 *     hosts with a backend listen, and they forward only to local backends. In ingress mode, every host listens and
 *     forwards to all backends
 * @param options the settings that control which client address backends see; TCP only
 */
public record PublishedPort(
        int protocol, @Nullable IpAddress address, int published, int target, boolean isOnHost, PortOptions options) {
    /**
     * The maximum number of published ports per service. The limit exists because each published port uses a socket on
     * every host.
     */
    public static final int MAX_PER_SERVICE = 1000;

    private static final int MAX_PORT = 65_535;

    /** The default ports for manager, gossip and data-path traffic. These ports cannot be published. */
    private static final Set<Integer> RESERVED_TCP = Set.of(2377, 7946);

    private static final Set<Integer> RESERVED_UDP = Set.of(7946, NodeConfig.VXLAN_PORT);

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public PublishedPort {
        if (protocol != IpProtocol.TCP && protocol != IpProtocol.UDP && protocol != IpProtocol.SCTP) {
            throw new IllegalArgumentException("invalid protocol " + protocol + " for a published port: expected "
                    + IpProtocol.TCP + " (TCP), " + IpProtocol.UDP + " (UDP) or " + IpProtocol.SCTP + " (SCTP)");
        }
        if (published < 0 || published > MAX_PORT) {
            throw new IllegalArgumentException("invalid published port " + published + ": expected 1 to " + MAX_PORT);
        }
        if (target < 1 || target > MAX_PORT) {
            throw new IllegalArgumentException("invalid target port " + target + ": expected 1 to " + MAX_PORT);
        }
        if (protocol == IpProtocol.SCTP && isOnHost && published == 0) {
            throw new IllegalArgumentException(
                    "published port " + target
                            + "/sctp with mode=host: SCTP ports are not allocated automatically, so specify one with published=");
        }
        if (reserved(protocol).contains(published)) {
            throw new IllegalArgumentException("published port " + published + "/" + name(protocol)
                    + " is reserved for traffic between nodes: choose another port");
        }
        if (protocol != IpProtocol.TCP && !options.equals(PortOptions.DEFAULT)) {
            throw new IllegalArgumentException("published port " + target + "/" + name(protocol) + " with " + options
                    + ": proxy=, snat= and balancer= apply only to TCP");
        }
    }

    private static Set<Integer> reserved(int protocol) {
        return switch (protocol) {
            case IpProtocol.TCP -> RESERVED_TCP;
            case IpProtocol.UDP -> RESERVED_UDP;
            default -> Set.of();
        };
    }

    /** Returns a TCP port that is published on all addresses of all hosts. */
    public static PublishedPort tcp(int published, int target) {
        return new PublishedPort(IpProtocol.TCP, null, published, target, false, PortOptions.DEFAULT);
    }

    /**
     * Parses the short or the long syntax of a published port. A range yields one element for each of its ports.
     * <pre>
     * [ADDRESS:][PUBLISHED:]TARGET[/tcp|/udp|/sctp]                                      8080:80, 192.0.2.1:8080:80, 53:53/udp, 8000-8009:8000-8009
     * [published=[ADDRESS:]PUBLISHED,]target=TARGET[,protocol=tcp|udp|sctp][,mode=ingress|host]
     *     [,proxy=v1|v2][,snat=true|false][,balancer=ADDRESS[/PREFIX]]...
     * </pre>
     *
     * @throws IllegalArgumentException if the string is invalid
     */
    public static List<PublishedPort> parse(String text) {
        return new PublishedPortParser(text).read();
    }

    /**
     * Validates the published ports of one service. Does not check for conflicts with other services.
     *
     * @throws IllegalArgumentException if the service cannot publish these ports
     */
    public static void check(ServiceSpec service, List<PublishedPort> ports) {
        String subject = "service \"" + service.name() + "\": ";
        if (ports.size() > MAX_PER_SERVICE) {
            throw new IllegalArgumentException(
                    subject + "too many published ports (" + ports.size() + "): expected at most " + MAX_PER_SERVICE);
        }
        var seen = new HashSet<List<Integer>>();
        for (PublishedPort port : ports) {
            if (service.mode() == Service.Mode.DNS_ROUND_ROBIN && !port.isOnHost) {
                throw new IllegalArgumentException(
                        subject + "port published with ingress mode can't be used with dnsrr mode");
            }
            if (port.published != 0 && !seen.add(List.of(port.protocol, port.published))) {
                throw new IllegalArgumentException(
                        subject + "port " + port.published + "/" + name(port.protocol) + " is published twice");
            }
            boolean isOffered = service.ports().isEmpty()
                    || port.protocol == IpProtocol.SCTP
                    || service.ports().stream()
                            .anyMatch(each -> each.protocol() == port.protocol && each.port() == port.target);
            if (!isOffered) {
                throw new IllegalArgumentException(subject + "cannot publish target port " + port.target + "/"
                        + name(port.protocol)
                        + ": the service exposes only "
                        + service.ports().stream().map(ServicePort::toString).toList());
            }
        }
    }

    /** Returns a copy with a different published port number. */
    public PublishedPort at(int number) {
        return new PublishedPort(protocol, address, number, target, isOnHost, options);
    }

    static String name(int protocol) {
        return switch (protocol) {
            case IpProtocol.UDP -> "udp";
            case IpProtocol.SCTP -> "sctp";
            default -> "tcp";
        };
    }

    /** Returns {@code tcp}, {@code udp} or {@code sctp}. */
    public String protocolName() {
        return name(protocol);
    }

    /** Returns the string representation of this port, which can be passed to {@link #parse}. */
    @Override
    public String toString() {
        String host = address == null ? "" : (address.isIpv4() ? address.toString() : "[" + address + "]") + ":";
        boolean hasOptions = !options.equals(PortOptions.DEFAULT);
        if (isOnHost || hasOptions) {
            return (published == 0 ? "" : "published=" + host + published + ",") + "target=" + target + ",protocol="
                    + protocolName() + ",mode=" + (isOnHost ? "host" : "ingress") + (hasOptions ? "," + options : "");
        }
        return host + (published == 0 ? host.isEmpty() ? "" : ":" : published + ":") + target + "/" + protocolName();
    }
}
