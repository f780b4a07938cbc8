package io.dunlin.cli;

import io.dunlin.daemon.api.spec.HostAddresses;
import io.dunlin.overlay.input.BadInput;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that set a swarm node's advertise, listen and data path addresses. They have the same names as Docker's.
 */
final class AddressOptions {
    @Option(
            names = "--advertise-addr",
            paramLabel = "IP|INTERFACE",
            description =
                    "Set the address advertised to other nodes. Optional if the host has one interface with an address; IPv4 is preferred.")
    private @Nullable String advertise;

    @Option(
            names = "--listen-addr",
            paramLabel = "IP|INTERFACE[:PORT]",
            description = "Set the address that the node listens on as a manager. Default: 0.0.0.0:2377.")
    private @Nullable String listen;

    @Option(
            names = {"--data-path-addr", "--datapath-addr"},
            paramLabel = "IP|INTERFACE",
            description = "Set the underlay address for data path traffic. Default: the advertised address.")
    private @Nullable String dataPath;

    @Option(
            names = "--data-path-port",
            paramLabel = "PORT",
            description =
                    "Set the UDP port for data path traffic, 1024 to 49151. Default: the swarm's port, or 4789 in a new swarm.")
    private @Nullable Integer dataPathPort;

    HostAddresses toAddresses() {
        if (dataPathPort != null && (dataPathPort < 1024 || dataPathPort > 49_151)) {
            throw new BadInput("invalid --data-path-port " + dataPathPort + ": expected 1024 to 49151");
        }
        return new HostAddresses(advertise, listen, dataPath, dataPathPort);
    }
}
