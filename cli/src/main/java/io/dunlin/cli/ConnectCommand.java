package io.dunlin.cli;

import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.forward.ForwardingNode;
import io.dunlin.daemon.forward.ForwardingNode.PrivateSocket;
import io.dunlin.daemon.forward.ForwardingSpec;
import io.dunlin.overlay.input.BadInput;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code overlay-node connect}: connects standard input and output to a workload. */
@Command(
        name = "connect",
        description = {
            "Connect standard input and output to a workload or service.",
            "Works like netcat, and exits when the remote side closes the connection."
        },
        footer = {
            "  printf 'GET / HTTP/1.0\\r\\n\\r\\n' | overlay-node connect web:80",
            "  ssh -o ProxyCommand='overlay-node connect %%h:%%p' user@build"
        })
final class ConnectCommand extends ConsoleCommand implements Callable<Integer> {
    /** How long to wait for an error message from the node after a connection has failed. */
    private static final long ERROR_TIMEOUT_SECONDS = 1;

    private static final int MAX_EVENTS = 8;

    @Mixin
    private ForwardingOptions forwarding = new ForwardingOptions();

    @Parameters(
            index = "0",
            paramLabel = "NAME:PORT",
            description = "The target: a service name, endpoint name or IP address, and a port.")
    private String target = "";

    /**
     * An event reported by the node. The first event carries the path of the Unix domain socket to connect to; later
     * events report errors.
     */
    private sealed interface Event {
        record Listening(PrivateSocket socket) implements Event {}

        record Failed(String line) implements Event {}

        record Rejected(BadInput reason) implements Event {}
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        var _ = ForwardingSpec.parse(null, target, false); // Validates the target before contacting or starting a node.
        if (forwarding.readsStandardInput()) {
            throw new BadInput(
                    "--token-file - cannot be used with connect, which sends standard input to the target: name a file");
        }
        var events = new ArrayBlockingQueue<Event>(MAX_EVENTS);
        try (ForwardingNode node = forwarding.open(this::printNotice)) {
            Thread.ofPlatform().daemon().start(() -> listen(node, events));
            PrivateSocket socket = switch (events.take()) {
                case Event.Listening(PrivateSocket listening) -> listening;
                case Event.Failed(String line) -> throw new IOException(line);
                case Event.Rejected(BadInput reason) -> throw reason;
            };
            boolean hasResponded;
            try {
                hasResponded = Pipe.join(
                        socket, new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
            } catch (EOFException | SocketException e) {
                // Input that the node has not read turns its close into a reset.
                throwReportedError(events);
                throw new IOException(target + ": the connection was reset, so the output may be incomplete", e);
            }
            if (!hasResponded) {
                throwReportedError(events);
            }
        }
        return ExitCode.OK;
    }

    private static void throwReportedError(BlockingQueue<Event> events) throws IOException, InterruptedException {
        if (events.poll(ERROR_TIMEOUT_SECONDS, TimeUnit.SECONDS) instanceof Event.Failed(String line)) {
            throw new IOException(line);
        }
    }

    private void listen(ForwardingNode node, BlockingQueue<Event> events) {
        try {
            node.connect(
                    target,
                    socket -> events.add(new Event.Listening(socket)),
                    line -> events.offer(new Event.Failed(line)));
        } catch (BadInput e) {
            events.add(new Event.Rejected(e));
        } catch (IOException e) {
            events.offer(new Event.Failed(String.valueOf(e.getMessage())));
        }
    }
}
