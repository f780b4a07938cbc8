package io.dunlin.cli;

import io.dunlin.cli.log.LogFormat;
import io.dunlin.cli.log.LogLevel;
import io.dunlin.cli.log.ProgramLog;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.EndpointRequests.ForwardPort;
import io.dunlin.daemon.forward.ForwardingNode;
import io.dunlin.daemon.forward.TemporaryNode;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.LinkOptions;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.HostName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/**
 * The options that select which node forwards local connections to an overlay network. By default, a node already
 * running on this host is used. With {@code --join}, a temporary node is started in this process.
 */
final class ForwardingOptions {
    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    @Mixin
    private NetworkOption network = new NetworkOption();

    @Mixin
    private JoinOptions join = new JoinOptions();

    /** A node running on this host, reached through its control socket. */
    private record RunningNode(
            ControlClient client, @Nullable String network) implements ForwardingNode {
        @Override
        public void forward(
                String listen,
                @Nullable String target,
                boolean isUdp,
                BiConsumer<String, String> onStart,
                Consumer<String> onError)
                throws IOException {
            client.forward(new ForwardPort(network, listen, target, isUdp, false), onStart, onError);
        }

        @Override
        public void connect(String target, Consumer<PrivateSocket> onStart, Consumer<String> onError)
                throws IOException {
            try {
                connect(target, true, onStart, onError);
            } catch (BadInput e) {
                // A node of 0.8.0 does not know the field, and its refusals have no codes.
                if (!String.valueOf(e.getMessage()).contains("unknown field \"framed\"")) {
                    throw e;
                }
                connect(target, false, onStart, onError);
            }
        }

        private void connect(String target, boolean isFramed, Consumer<PrivateSocket> onStart, Consumer<String> onError)
                throws IOException {
            client.forward(
                    new ForwardPort(network, null, target, false, isFramed),
                    (path, _) -> onStart.accept(new PrivateSocket(Path.of(path), isFramed)),
                    onError);
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }

    /** Returns whether {@link #open} reads a join token from standard input. */
    boolean readsStandardInput() {
        return join.readsStandardInput();
    }

    /**
     * Connects to the running node or, with {@code --join}, starts a temporary node. The temporary node leaves the
     * cluster when the program exits, even if it is terminated by a signal.
     *
     * @param notes receives progress messages and warnings
     */
    ForwardingNode open(Consumer<String> notes) throws IOException, InterruptedException {
        if (!join.isPresent()) {
            return new RunningNode(ControlClient.connect(nodeOptions.socket()), network.value());
        }
        if (nodeOptions.isPresent()) {
            throw new BadInput(
                    "--join cannot be combined with --node or --control: it starts a temporary node instead of using a running one");
        }
        // Log only errors, because the command prints its own progress messages.
        ProgramLog.configure(LogLevel.ERROR, LogFormat.TEXT);
        String name = HostName.temporary();
        Optional<TemporaryNode.SwarmAccess> swarm = join.swarm(name, notes);
        Callable<TemporaryNode> start;
        if (swarm.isPresent()) {
            start = () -> TemporaryNode.join(swarm.get(), network.value(), notes);
        } else {
            GossipConfig gossip = join.config(name, notes);
            start = () -> TemporaryNode.join(gossip, LinkOptions.DEFAULT, network.value(), notes);
        }
        TemporaryNode node = new CloseOnExit<>(start).start();
        notes.accept(node.joinMessage());
        return node;
    }
}
