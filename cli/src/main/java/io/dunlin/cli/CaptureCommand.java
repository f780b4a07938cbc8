package io.dunlin.cli;

import io.dunlin.daemon.api.client.CaptureClient;
import io.dunlin.daemon.api.request.CaptureRequests.CapturePackets;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.node.CaptureOptions;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code overlay-node capture}: writes the packets of a running node's endpoints as pcapng. */
@Command(
        name = "capture",
        description = {
            "Capture the packets of local endpoints.",
            "Writes the unencrypted IP packets that the node's endpoints send and receive as pcapng, until Ctrl-C."
        },
        footer = {
            "  overlay-node capture --network backend -w backend.pcapng",
            "  overlay-node capture --endpoint web -w - | wireshark -k -i -",
            "  overlay-node capture --count 20 -w - | tcpdump -n -r -"
        })
final class CaptureCommand extends ConsoleCommand implements Callable<Integer> {
    /** How long Ctrl-C waits for the buffered packets to be written. */
    private static final long DRAIN_SECONDS = 5;

    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    @Mixin
    private NetworkOption network = new NetworkOption();

    @Option(
            names = "--endpoint",
            paramLabel = "NAME",
            description = "Capture only this local endpoint. Repeatable. Default: all, including those attached later.")
    private List<String> endpoints = new ArrayList<>();

    @Option(
            names = {"-w", "--write"},
            paramLabel = "FILE",
            required = true,
            description = "Write to this file or named pipe, or to standard output if it is -.")
    private Path file = Path.of("");

    @Option(
            names = {"-c", "--count"},
            paramLabel = "N",
            description = "Exit after this many packets.")
    private @Nullable Long count;

    @Option(
            names = {"-s", "--snapshot-length"},
            paramLabel = "BYTES",
            description = "Record only the first bytes of each packet, 1 to " + CaptureOptions.MAX_SNAP_LENGTH
                    + ". Default: whole packets.")
    private @Nullable Integer snapLength;

    @Override
    public Integer call() throws IOException {
        if (count != null && count < 1) {
            throw new BadInput("invalid --count " + count + ": expected 1 or more");
        }
        if (snapLength != null && (snapLength < 1 || snapLength > CaptureOptions.MAX_SNAP_LENGTH)) {
            throw new BadInput(
                    "invalid --snapshot-length " + snapLength + ": expected 1 to " + CaptureOptions.MAX_SNAP_LENGTH);
        }
        CaptureOutput.requireNoTerminal(file);
        var request = new CapturePackets(network.value(), endpoints, snapLength, count);
        // The file is opened second, so that a rejected request leaves an earlier capture intact.
        try (var client = CaptureClient.start(nodeOptions.socket(), request);
                var output = CaptureOutput.open(file)) {
            transfer(client, output);
        }
        return ExitCode.OK;
    }

    private void transfer(CaptureClient client, CaptureOutput output) throws IOException {
        var done = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> drain(client, done)));
        try {
            err().println("capturing; press Ctrl-C to stop");
            CaptureClient.Totals totals = client.transferTo(output);
            err().println(totals.packets() + (totals.packets() == 1 ? " packet" : " packets") + " captured, "
                    + totals.dropped() + " dropped from the capture");
        } catch (CaptureOutput.ReaderExitedException e) {
            err().println("capture stopped: " + e.getMessage());
        } finally {
            done.countDown();
        }
    }

    /** Lets a capture that is interrupted by a signal write its remaining packets and its statistics. */
    private void drain(CaptureClient client, CountDownLatch done) {
        try {
            if (done.getCount() > 0) {
                client.stop();
            }
            if (!done.await(DRAIN_SECONDS, TimeUnit.SECONDS)) {
                err().println("the capture is incomplete: its last packets were not written within " + DRAIN_SECONDS
                        + " s");
            }
        } catch (IOException e) {
            err().println("cannot stop the capture: " + OneLine.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
