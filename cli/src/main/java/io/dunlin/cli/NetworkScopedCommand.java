package io.dunlin.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** The base class of client commands that operate within one network, which is selected with {@code --network}. */
abstract class NetworkScopedCommand extends ClientCommand {
    @Mixin
    private NetworkOption network = new NetworkOption();

    final @Nullable String network() {
        return network.value();
    }
}
