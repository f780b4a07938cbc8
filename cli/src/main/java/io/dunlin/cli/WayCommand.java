package io.dunlin.cli;

import io.dunlin.daemon.forward.ForwardingSpec;
import io.dunlin.daemon.forward.LeadingNode;
import io.dunlin.gossip.wire.PrintableText;
import java.io.IOException;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that has a node lead connections from its host into a network, until Ctrl-C. */
abstract class WayCommand {
    @Mixin
    private WayOptions way = new WayOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /**
     * Returns when the node ends.
     *
     * @param listen as in {@link LeadingNode#forward}, and so are the next two
     * @param text says what has begun, of the address that the node listens at and of the network
     */
    final void lead(String listen, @Nullable String target, boolean isUdp, BinaryOperator<String> text)
            throws IOException, InterruptedException {
        Consumer<String> notes = line -> spec.commandLine().getErr().println(PrintableText.of(line));
        var _ = ForwardingSpec.parse(listen, target, isUdp); // what is wrong is said before anything begins
        try (LeadingNode node = way.open(notes)) {
            node.forward(
                    listen,
                    target,
                    isUdp,
                    (address, where) -> {
                        var out = spec.commandLine().getOut();
                        out.println(PrintableText.of(text.apply(address, where)));
                        out.flush();
                    },
                    notes);
        }
    }
}
