package io.dunlin.cli;

import io.dunlin.daemon.forward.ForwardingNode;
import io.dunlin.daemon.forward.ForwardingSpec;
import io.dunlin.gossip.wire.PrintableText;
import java.io.IOException;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The base class of commands that forward local connections to an overlay network through a node. They run until
 * interrupted with Ctrl-C.
 */
abstract class ForwardingCommand {
    @Mixin
    private ForwardingOptions forwarding = new ForwardingOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /**
     * Forwards connections until the node stops. The first three parameters are those of {@link ForwardingNode#forward}.
     *
     * @param startMessage formats the startup message from the listen address and the network name
     */
    final void forward(String listen, @Nullable String target, boolean isUdp, BinaryOperator<String> startMessage)
            throws IOException, InterruptedException {
        Consumer<String> notes = line -> spec.commandLine().getErr().println(PrintableText.of(line));
        // Validates the arguments before contacting or starting a node.
        var _ = ForwardingSpec.parse(listen, target, isUdp);
        try (ForwardingNode node = forwarding.open(notes)) {
            node.forward(
                    listen,
                    target,
                    isUdp,
                    (address, where) -> {
                        var out = spec.commandLine().getOut();
                        out.println(PrintableText.of(startMessage.apply(address, where)));
                        out.flush();
                    },
                    notes);
        }
    }
}
