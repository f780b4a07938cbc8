package io.dunlin.agent.options;

import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.common.text.Excerpt;
import io.dunlin.nio.routing.HostFirewall.Exposure;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses the options that say how the JVM uses the host's networks: {@code private}, {@code listen} and {@code host-port}. */
final class HostOptions {
    private static final int MAX_PORT = 65_535;

    private HostOptions() {}

    /**
     * Returns the policy that the options describe.
     *
     * @throws BadInput if a value is invalid, or contradicts another
     */
    static HostPolicy parse(OptionValues values) {
        boolean isPrivate = !values.isFalse(Option.PRIVATE);
        Optional<Exposure> listen = values.one(
                Option.LISTEN, text -> OptionValues.isFirst(text, "both", "overlay") ? Exposure.ALL : Exposure.NONE);
        Exposure wildcard = listen.orElse(isPrivate ? Exposure.LOOPBACK : Exposure.ALL);
        List<Integer> ports = values.all(Option.HOST_PORT, HostOptions::port);
        if (isPrivate && wildcard == Exposure.ALL) {
            throw new BadInput(
                    values.source(Option.LISTEN) + " is \"both\", but this JVM is private: remove it, and open"
                            + " single ports with host-port=PORT, or add private=false");
        }
        if (!ports.isEmpty() && wildcard == Exposure.ALL) {
            throw new BadInput(values.source(Option.HOST_PORT)
                    + " has no effect, because all ports are open to the host: remove it, or remove private=false");
        }
        return new HostPolicy(isPrivate, wildcard, Set.copyOf(ports));
    }

    static int port(String text) {
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("invalid port \"" + Excerpt.of(text) + "\": expected 1 to " + MAX_PORT);
        }
        return port;
    }
}
