package io.dunlin.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** The base class of commands that send a request about an object in one of the node's networks. */
abstract class NetworkScopedCommand extends ClientCommand {
    @Mixin
    private NetworkOption network = new NetworkOption();

    final @Nullable String network() {
        return network.value();
    }
}
