package io.dunlin.cli;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.forward.ForwardingSpec;
import io.dunlin.daemon.forward.LeadingNode;
import io.dunlin.gossip.wire.PrintableText;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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
final class ConnectCommand implements Callable<Integer> {
    /** How long to wait for an error message from the node after a connection has closed without data. */
    private static final long PATIENCE_SECONDS = 1;

    private static final int MOST_NEWS = 8;

    @Mixin
    private WayOptions forwarding = new WayOptions();

    @Parameters(
            index = "0",
            paramLabel = "NAME:PORT",
            description = "The target: a service name, endpoint name or IP address, and a port.")
    private String target = "";

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /** A message from the node: first the socket that it listens on for this command, then any errors. */
    private sealed interface News {
        record Listens(Path socket) implements News {}

        record Trouble(String line) implements News {}

        record Refusal(BadInput reason) implements News {}
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        var _ = ForwardingSpec.parse(null, target, false); // Validates the target before contacting or starting a node.
        var news = new ArrayBlockingQueue<News>(MOST_NEWS);
        try (LeadingNode node = forwarding.open(this::say)) {
            Thread.ofVirtual().start(() -> listen(node, news));
            Path socket = switch (news.take()) {
                case News.Listens(Path path) -> path;
                case News.Trouble(String line) -> throw new IOException(line);
                case News.Refusal(BadInput reason) -> throw reason;
            };
            long received =
                    Pipe.join(socket, new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
            if (received == 0 && news.poll(PATIENCE_SECONDS, TimeUnit.SECONDS) instanceof News.Trouble(String line)) {
                throw new IOException(line);
            }
        }
        return ExitCode.OK;
    }

    private void say(String line) {
        spec.commandLine().getErr().println(PrintableText.of(line));
    }

    private void listen(LeadingNode node, BlockingQueue<News> news) {
        try {
            node.forward(
                    null,
                    target,
                    false,
                    (path, _) -> news.add(new News.Listens(Path.of(path))),
                    line -> news.offer(new News.Trouble(line)));
        } catch (BadInput e) {
            news.add(new News.Refusal(e));
        } catch (IOException e) {
            news.offer(new News.Trouble(String.valueOf(e.getMessage())));
        }
    }
}
