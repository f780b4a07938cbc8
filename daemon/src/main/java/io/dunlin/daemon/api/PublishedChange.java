package io.dunlin.daemon.api;

import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.PublishedPort;
import java.util.ArrayList;
import java.util.List;

/**
 * Which ports a service is to publish beside those that it does, and which no more.
 *
 * @param added take the place of what was at the same port
 * @param removed each without a published number stands for all that lead to its target
 */
public record PublishedChange(List<PublishedPort> added, List<PublishedPort> removed) {
    public static final String ADD = "publishAdd";
    public static final String REMOVE = "publishRemove";

    public PublishedChange {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
    }

    public boolean isNothing() {
        return added.isEmpty() && removed.isEmpty();
    }

    /** Reads {@code "publishAdd":["8080:80"],"publishRemove":["80/udp"]}. */
    public static PublishedChange of(RequestFields fields) {
        return new PublishedChange(ports(fields, ADD), ports(fields, REMOVE));
    }

    /**
     * Reads a list of ports.
     *
     * @throws BadInput one of them cannot be, and what can
     */
    public static List<PublishedPort> ports(RequestFields fields, String field) {
        return ports(fields.texts(field));
    }

    /** As {@link #ports(RequestFields, String)}. */
    public static List<PublishedPort> ports(List<String> texts) {
        try {
            return texts.stream()
                    .flatMap(text -> PublishedPort.parse(text).stream())
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * What a service publishes then.
     *
     * @throws BadInput there is nothing to remove
     */
    public List<PublishedPort> of(String service, List<PublishedPort> before) {
        var after = new ArrayList<>(before);
        for (PublishedPort gone : removed) {
            boolean wasThere = after.removeIf(port -> port.protocol() == gone.protocol()
                    && port.target() == gone.target()
                    && (gone.published() == 0 || port.published() == gone.published()));
            if (!wasThere) {
                throw new BadInput("service \"" + service + "\" publishes no port for " + gone + ": it has "
                        + (before.isEmpty() ? "none" : PublishedPorts.of(before).text()));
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
