package io.dunlin.daemon.api.spec;

import org.jspecify.annotations.Nullable;

/**
 * The addresses that a host uses when it initializes or joins a swarm. A null component selects the default.
 *
 * @param advertise the IP address or interface advertised to other nodes
 * @param listen the IP address or interface, with an optional port, on which the host listens as a manager
 * @param dataPath the IP address or interface of the data path
 * @param dataPathPort the UDP port of the data path
 */
public record HostAddresses(
        @Nullable String advertise,
        @Nullable String listen,
        @Nullable String dataPath,
        @Nullable Integer dataPathPort) {
    /** Selects the default for every address. */
    public static final HostAddresses DEFAULTS = new HostAddresses(null, null, null, null);
}
