package io.dunlin.daemon.api.spec;

import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.node.PublishedPort;
import io.dunlin.overlay.input.BadInput;
import java.util.ArrayList;
import java.util.List;

/**
 * A change to the published ports of a service.
 *
 * @param added the ports to publish; each replaces an existing entry with the same protocol and host port
 * @param removed the ports to unpublish; an entry without a host port matches every published port with the same
 *     protocol and target port
 */
public record PublishedChange(List<PublishedPort> added, List<PublishedPort> removed) {
    public static final PublishedChange NONE = new PublishedChange(List.of(), List.of());

    public PublishedChange {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
    }

    /**
     * Parses ports such as {@code 8080:80} and {@code 53/udp}.
     *
     * @throws BadInput if a port is invalid
     */
    public static List<PublishedPort> parse(List<String> ports) {
        return BadInput.validated(() -> ports.stream()
                .flatMap(text -> PublishedPort.parse(text).stream())
                .toList());
    }

    /** Returns the string representation of each port. This is the inverse of {@link #parse}. */
    public static List<String> format(List<PublishedPort> ports) {
        return ports.stream().map(PublishedPort::toString).toList();
    }

    /**
     * Returns the ports that a service publishes after this change.
     *
     * @throws BadInput if a port to remove is not published
     */
    public List<PublishedPort> applyTo(String service, List<PublishedPort> before) {
        var after = new ArrayList<>(before);
        for (PublishedPort removal : removed) {
            boolean wasPublished = after.removeIf(port -> port.protocol() == removal.protocol()
                    && port.target() == removal.target()
                    && (removal.published() == 0 || port.published() == removal.published()));
            if (!wasPublished) {
                throw new BadInput("service \"" + service + "\" does not publish " + removal + " (published: "
                        + (before.isEmpty() ? "none" : PublishedPorts.of(before).format()) + ")");
            }
        }
        for (PublishedPort port : added) {
            after.removeIf(other -> port.published() != 0
                    && other.protocol() == port.protocol()
                    && other.published() == port.published());
            after.add(port);
        }
        return after;
    }
}
