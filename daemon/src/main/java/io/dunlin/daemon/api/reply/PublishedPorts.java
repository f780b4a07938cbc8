package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The published ports of a service. The JSON field names match Docker's, so that scripts that read
 * {@code .Endpoint.Ports} work unchanged.
 */
public record PublishedPorts(@JsonProperty("Ports") List<Port> ports) {
    static final String NAME = "Endpoint";

    /**
     * A published port. The {@code proxy}, {@code snat} and {@code balancers} fields are extensions to Docker's format.
     *
     * @param protocol the transport protocol, such as {@code tcp}
     * @param mode {@code ingress} or {@code host}
     * @param address the host address on which the port is published, or null for every address on every host
     * @param proxy the PROXY protocol version used toward backends, {@code v1} or {@code v2}, or null if disabled
     * @param snat whether source NAT is applied, so that backends see the node's address instead of the client's
     * @param balancers the address ranges of upstream load balancers that send a PROXY protocol header with the
     *     client's address
     */
    public record Port(
            @JsonProperty("Protocol") String protocol,
            @JsonProperty("TargetPort") int target,
            @JsonProperty("PublishedPort") int published,
            @JsonProperty("PublishMode") String mode,

            @JsonProperty("HostIP") @Nullable String address,

            @Nullable String proxy,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean snat,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> balancers) {
        static Port of(PublishedPort port) {
            IpAddress address = port.address();
            PortOptions options = port.options();
            return new Port(
                    port.protocolName(),
                    port.target(),
                    port.published(),
                    port.isOnHost() ? "host" : "ingress",
                    address == null ? null : address.toString(),
                    options.proxy() == PortOptions.Proxy.NONE
                            ? null
                            : options.proxy().name().toLowerCase(Locale.ROOT),
                    options.snat(),
                    options.balancers().stream().map(Cidr::toString).toList());
        }

        String format() {
            String at = address == null ? "*" : address.contains(":") ? "[" + address + "]" : address;
            return at + ":" + published + "->" + target + "/" + protocol.toLowerCase(Locale.ROOT)
                    + (proxy == null ? "" : " proxy=" + proxy)
                    + (snat ? " snat=true" : "")
                    + balancers.stream().map(range -> " balancer=" + range).collect(Collectors.joining());
        }
    }

    public static PublishedPorts of(List<PublishedPort> ports) {
        return new PublishedPorts(ports.stream().map(Port::of).toList());
    }

    public String format() {
        return ports.stream().map(Port::format).collect(Collectors.joining(", "));
    }
}
