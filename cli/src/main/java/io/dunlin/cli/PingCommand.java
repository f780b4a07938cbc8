package io.dunlin.cli;

import io.dunlin.cli.output.PingTranscript;
import io.dunlin.common.text.GoDuration;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.PingReply;
import io.dunlin.daemon.api.request.NodeRequests.Ping;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.JsonText;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node ping}: probes the paths from a running node to others. */
@Command(
        name = "ping",
        description = {
            "Probe the path to another node.",
            "Shows each round-trip time, and whether the path is direct, punched through NAT, relayed or a TCP link."
                    + " The probes travel between the nodes' data paths, so they need no ICMP and do not reach workloads."
                    + " Exits with 1 if a node never answers."
        },
        footer = {
            "  overlay-node ping host2",
            "  overlay-node ping web                     # the nodes of a service's backends",
            "  overlay-node ping --until-direct laptop   # wait for hole punching"
        })
final class PingCommand extends ConsoleCommand implements Callable<Integer> {
    private static final int DEFAULT_COUNT = 4;
    private static final int DEFAULT_COUNT_UNTIL_DIRECT = 10;
    private static final Duration MIN_INTERVAL = Duration.ofMillis(10);
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);

    @Parameters(
            paramLabel = "NODE|NAME",
            description = "A node, or an endpoint or service whose nodes to probe, by name or address."
                    + " NAME.NETWORK selects one network.")
    private String target = "";

    @Option(
            names = {"-c", "--count"},
            paramLabel = "N",
            description = "Stop after N probes per node, or never if N is 0. Default: " + DEFAULT_COUNT + ", or "
                    + DEFAULT_COUNT_UNTIL_DIRECT + " with --until-direct.")
    private @Nullable Integer count;

    @Option(names = "--interval", paramLabel = "TIME", description = "Set the pause between probes. Default: 1s.")
    private String interval = "1s";

    @Option(names = "--timeout", paramLabel = "TIME", description = "Set the timeout of each probe. Default: 2s.")
    private @Nullable String timeout;

    @Option(
            names = "--until-direct",
            description = "Stop as soon as every path is direct or punched, and exit with 1 if one never is.")
    private boolean isUntilDirect;

    @Option(names = "--json", description = "Print each probe as one line of JSON.")
    private boolean json;

    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    /** One line of the JSON output. The sequence number starts at 1, and is the same for all nodes of a round. */
    record JsonProbe(long sequence, String node, boolean answered, PathReply path) {}

    @Override
    public Integer call() throws IOException {
        long rounds = rounds();
        Duration pause = interval();
        var transcript = new PingTranscript();
        try (var client = ControlClient.connect(nodeOptions.socket())) {
            long sequence = 0;
            do {
                print(++sequence, client.sendAndWait(new Ping(target, timeout)), transcript);
            } while (sequence < rounds
                    && !(isUntilDirect && transcript.notDirect().isEmpty())
                    && !out().checkError() // The reader of a pipe has exited.
                    && ClientCommand.pause(pause));
        }
        if (!json) {
            transcript.summary().forEach(this::printLine);
        }
        return exitCode(transcript);
    }

    private void print(long sequence, PingReply reply, PingTranscript transcript) throws IOException {
        List<String> lines = transcript.add(reply);
        if (!json) {
            lines.forEach(this::printLine);
            return;
        }
        for (PingReply.Probe probe : reply.probes()) {
            out().println(JsonText.line(new JsonProbe(sequence, probe.node(), probe.answered(), probe.path())));
        }
    }

    private int exitCode(PingTranscript transcript) {
        boolean isSilent = !transcript.silent().isEmpty();
        List<String> failed = isSilent || !isUntilDirect ? transcript.silent() : transcript.notDirect();
        if (failed.isEmpty()) {
            return ExitCode.OK;
        }
        String names = String.join(", ", failed);
        printNotice(
                isSilent
                        ? "no reply from " + names
                                + ": see \"overlay-node status\", and run \"overlay-node netcheck\" on both nodes"
                        : "no direct path to " + names + ": run \"overlay-node netcheck\" on both nodes");
        return ExitCode.FAILED;
    }

    private long rounds() {
        if (count == null) {
            return isUntilDirect ? DEFAULT_COUNT_UNTIL_DIRECT : DEFAULT_COUNT;
        }
        if (count < 0) {
            throw new BadInput("invalid --count " + count + ": expected a positive number, or 0 for no limit");
        }
        return count == 0 ? Long.MAX_VALUE : count;
    }

    private Duration interval() {
        Duration pause = BadInput.validated("--interval: ", () -> GoDuration.parse(interval));
        if (pause.compareTo(MIN_INTERVAL) < 0 || pause.compareTo(MAX_INTERVAL) > 0) {
            throw new BadInput("invalid --interval " + interval + ": expected 10ms to 1h");
        }
        return pause;
    }
}
