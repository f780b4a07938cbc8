package io.dunlin.cli;

import io.dunlin.daemon.forward.ForwardingNode;
import io.dunlin.daemon.forward.ForwardingSpec;
import java.io.IOException;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/**
 * The base class of commands that forward local connections to an overlay network through a node. They run until
 * interrupted with Ctrl-C.
 */
abstract class ForwardingCommand extends ConsoleCommand {
    @Mixin
    private ForwardingOptions forwarding = new ForwardingOptions();

    /**
     * Forwards connections until the node stops. The first three parameters are those of {@link ForwardingNode#forward}.
     *
     * @param startMessage formats the startup message from the listen address and the network name
     */
    final void forward(String listen, @Nullable String target, boolean isUdp, BinaryOperator<String> startMessage)
            throws IOException, InterruptedException {
        // Validates the arguments before contacting or starting a node.
        var _ = ForwardingSpec.parse(listen, target, isUdp);
        try (ForwardingNode node = forwarding.open(this::printNotice)) {
            node.forward(
                    listen,
                    target,
                    isUdp,
                    (address, where) -> {
                        printLine(startMessage.apply(address, where));
                        out().flush();
                    },
                    this::printNotice);
        }
    }
}
