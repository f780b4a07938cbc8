package io.dunlin.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --network} option, for commands that act within one network. */
final class NetworkOption {
    @Option(
            names = "--network",
            paramLabel = "NAME",
            description = "Select the network. Optional if the node has only one.")
    private @Nullable String network;

    /** Returns the network name, or null if the option is absent. */
    @Nullable
    String value() {
        return network;
    }
}
