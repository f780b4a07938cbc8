package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.SENT_TO_NODES;
import static io.dunlin.cluster.state.ServiceKeys.declare;

import io.dunlin.cluster.state.PublishedPort.Protocol;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts a service's published ports to and from the service's entry in the cluster state. The managers assign the
 * port numbers. Each port's host address and options are opaque to the managers and are interpreted only by the nodes.
 */
public final class PortCodec {
    /**
     * The settings key for the comma-separated host addresses, one per published port. An empty element means all
     * addresses.
     */
    private static final String ADDRESSES = declare("publishedAt", SENT_TO_NODES);

    /**
     * The settings key for the semicolon-separated {@link PortOptions}, one per published port. An empty element means
     * no options.
     */
    private static final String OPTIONS = declare("publishedWith", SENT_TO_NODES);

    private PortCodec() {}

    public static ServiceEntry set(ServiceEntry service, List<PublishedPort> ports) {
        SortedMap<String, String> settings = new TreeMap<>(service.settings());
        if (ports.stream().allMatch(port -> port.address() == null)) {
            settings.remove(ADDRESSES);
        } else {
            settings.put(ADDRESSES, ports.stream().map(PortCodec::address).collect(Collectors.joining(",")));
        }
        if (ports.stream().allMatch(port -> port.options().equals(PortOptions.DEFAULT))) {
            settings.remove(OPTIONS);
        } else {
            settings.put(
                    OPTIONS,
                    ports.stream().map(port -> port.options().toString()).collect(Collectors.joining(";")));
        }
        return service.publish(ports.stream().map(PortCodec::entry).toList()).settings(settings);
    }

    private static String address(PublishedPort port) {
        return port.address() == null ? "" : port.address().toString();
    }

    private static io.dunlin.cluster.state.PublishedPort entry(PublishedPort port) {
        Protocol protocol = switch (port.protocol()) {
            case IpProtocol.UDP -> Protocol.UDP;
            case IpProtocol.SCTP -> Protocol.SCTP;
            default -> Protocol.TCP;
        };
        return new io.dunlin.cluster.state.PublishedPort(protocol, port.published(), port.target(), port.isOnHost());
    }

    public static List<PublishedPort> of(ServiceEntry service) {
        String[] addresses = service.settings().getOrDefault(ADDRESSES, "").split(",", -1);
        String[] options = service.settings().getOrDefault(OPTIONS, "").split(";", -1);
        var ports = new ArrayList<PublishedPort>();
        for (int i = 0; i < service.ports().size(); i++) {
            var port = service.ports().get(i);
            String at = i < addresses.length ? addresses[i] : "";
            ports.add(new PublishedPort(
                    protocol(port.protocol()),
                    at.isEmpty() ? null : IpAddress.parse(at),
                    port.published(),
                    port.target(),
                    port.isHostMode(),
                    i < options.length ? PortOptions.parse(options[i]) : PortOptions.DEFAULT));
        }
        return ports;
    }

    private static int protocol(Protocol protocol) {
        return switch (protocol) {
            case TCP -> IpProtocol.TCP;
            case UDP -> IpProtocol.UDP;
            case SCTP -> IpProtocol.SCTP;
        };
    }
}
