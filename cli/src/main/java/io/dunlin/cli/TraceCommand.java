package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code overlay-node trace}: traces packets through a running node. */
@Command(
        name = "trace",
        description = {
            "Trace packets through a node.",
            "Prints the stages that each packet passes through, as packets arrive. Exits after the last packet, or on Ctrl-C."
        },
        footer = {
            "  overlay-node trace",
            "  overlay-node trace --node host1 --packets 100",
            "  overlay-node trace --service db --verdict refused"
        })
final class TraceCommand extends ConsoleCommand implements Callable<Integer> {
    private static final int MAX_PACKETS = 10_000;

    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    @Mixin
    private FlowFilterOptions filter = new FlowFilterOptions();

    @Option(
            names = "--packets",
            paramLabel = "N",
            defaultValue = "10",
            description = "Set the number of packets to trace, 1 to " + MAX_PACKETS + ". Default: ${DEFAULT-VALUE}.")
    private int packets;

    @Override
    public Integer call() throws IOException {
        if (packets < 1 || packets > MAX_PACKETS) {
            throw new BadInput("invalid --packets " + packets + ": expected 1 to " + MAX_PACKETS);
        }
        FlowSelection selection = filter.selection();
        try (var client = ControlClient.connect(nodeOptions.socket())) {
            filter.unknownNames(client).forEach(this::printNotice);
            client.trace(packets, selection, line -> {
                printLine(line);
                return !out().checkError();
            });
        }
        return ExitCode.OK;
    }
}
