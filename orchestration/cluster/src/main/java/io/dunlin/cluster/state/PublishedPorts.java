package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Outcome.Reason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a service's published ports for conflicts, and assigns port numbers where none were specified. Unlike an IP
 * address, a released port can be reused immediately, without quarantine.
 */
final class PublishedPorts {
    /**
     * The maximum number of published ports per service. It is limited because each published port needs a socket on
     * every node.
     */
    private static final int MAX_PORTS = 1000;

    private record Port(PublishedPort.Protocol protocol, int number) {
        static Port of(PublishedPort port) {
            return new Port(port.protocol(), port.published());
        }
    }

    private final ServiceEntry requested;
    private final Map<Port, ServiceEntry> others = new HashMap<>();

    PublishedPorts(ServiceEntry requested, Collection<ServiceEntry> all) {
        this.requested = requested;
        all.stream()
                .filter(other -> !other.id().equals(requested.id()))
                .forEach(other -> other.ports().forEach(port -> others.put(Port.of(port), other)));
    }

    /**
     * Returns a rejection if the service's requested ports are invalid or already in use, or empty if they can be
     * published.
     *
     * @param mayShare whether services may share a host-mode port if the scheduler can keep their tasks apart
     */
    Optional<Outcome> conflict(boolean mayShare) {
        if (requested.ports().size() > MAX_PORTS) {
            return rejected(
                    Reason.INVALID, "publishes " + requested.ports().size() + " ports: the maximum is " + MAX_PORTS);
        }
        var seen = new HashSet<Port>();
        for (PublishedPort port : requested.ports()) {
            if (!requested.hasVip() && !port.isHostMode()) {
                return rejected(Reason.INVALID, "port published with ingress mode can't be used with dnsrr mode");
            }
            if (port.published() == 0) {
                continue;
            }
            if (!seen.add(Port.of(port))) {
                return rejected(Reason.INVALID, "port " + port.published() + " is published twice");
            }
            ServiceEntry other = others.get(Port.of(port));
            if (other != null && !(mayShare && requested.hasTasks() && other.hasTasks() && other.hasHostPort(port))) {
                return Optional.of(Outcome.rejected(
                        Reason.EXISTS,
                        "port '" + port.published() + "' is already in use by service '" + other.name() + "' ("
                                + other.id() + ")" + (port.isHostMode() ? "" : " as an ingress port")));
            }
        }
        return Optional.empty();
    }

    private Optional<Outcome> rejected(Reason reason, String message) {
        return Optional.of(Outcome.rejected(reason, "service " + requested.name() + ": " + message));
    }

    /**
     * Assigns the first free port number to each published port that does not specify one. Returns the resulting ports,
     * or empty if the port range is exhausted. Host-mode ports are skipped, because each host assigns its own port for
     * each backend.
     */
    Optional<List<PublishedPort>> numbered() {
        Set<Port> taken = new HashSet<>(others.keySet());
        requested.ports().forEach(port -> taken.add(Port.of(port)));
        var numbered = new ArrayList<PublishedPort>();
        for (PublishedPort port : requested.ports()) {
            int number = port.published();
            if (number == 0 && !port.isHostMode()) {
                number = port.protocol().space().first();
                while (!taken.add(new Port(port.protocol(), number))) {
                    number++;
                }
                if (number > port.protocol().space().last()) {
                    return Optional.empty();
                }
            }
            numbered.add(port.published(number));
        }
        return Optional.of(numbered);
    }
}
