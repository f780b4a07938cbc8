package io.dunlin.cli;

import io.dunlin.daemon.api.spec.HostAddresses;
import io.dunlin.daemon.errors.BadInput;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a host is in its swarm, by Docker's options. */
final class AddressOptions {
    @Option(
            names = "--advertise-addr",
            paramLabel = "IP|INTERFACE",
            description =
                    "The address that the swarm's nodes reach this host at. Not needed where it has a single one.")
    private @Nullable String advertise;

    @Option(
            names = "--listen-addr",
            paramLabel = "IP|INTERFACE[:PORT]",
            description = "Where it listens if it is a manager. Default: 0.0.0.0:2377.")
    private @Nullable String listen;

    @Option(
            names = {"--data-path-addr", "--datapath-addr"},
            paramLabel = "IP|INTERFACE",
            description = "The node's own address on the underlay. Default: the advertised one.")
    private @Nullable String dataPath;

    @Option(
            names = "--data-path-port",
            paramLabel = "PORT",
            description = "The UDP port of data paths, 1024 to 49151. Default: 4789, or what the swarm has.")
    private @Nullable Integer dataPathPort;

    HostAddresses given() {
        if (dataPathPort != null && (dataPathPort < 1024 || dataPathPort > 49_151)) {
            throw new BadInput("--data-path-port " + dataPathPort + ": allowed are 1024 to 49151");
        }
        return new HostAddresses(advertise, listen, dataPath, dataPathPort);
    }
}
