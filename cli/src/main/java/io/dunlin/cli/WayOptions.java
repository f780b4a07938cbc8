package io.dunlin.cli;

import io.dunlin.cli.log.LogFormat;
import io.dunlin.cli.log.LogLevel;
import io.dunlin.cli.log.ProgramLog;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.EndpointRequests.ForwardPort;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.forward.LeadingNode;
import io.dunlin.daemon.forward.TemporaryNode;
import io.dunlin.daemon.lifecycle.Readiness;
import io.dunlin.gossip.GossipConfig;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** Which node leads connections from this host into a network: one that runs here, or with {@code --join} the command itself. */
final class WayOptions {
    @Mixin
    private NodeChoice choice = new NodeChoice();

    @Mixin
    private NetworkOption network = new NetworkOption();

    @Mixin
    private JoinOptions join = new JoinOptions();

    /** A node that runs here, and is asked. */
    private record Asked(ControlClient client, @Nullable String network) implements LeadingNode {
        @Override
        public void forward(
                @Nullable String listen,
                @Nullable String target,
                boolean isUdp,
                BiConsumer<String, String> onStart,
                Consumer<String> troubles)
                throws IOException {
            client.forward(new ForwardPort(network, listen, target, isUdp), onStart, troubles);
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }

    /**
     * Finds the node, or starts it, which then leaves when the program ends, whatever ends it.
     *
     * @param notes gets a line for whatever takes time, and what the person should know
     */
    LeadingNode open(Consumer<String> notes) throws IOException, InterruptedException {
        if (!join.areGiven()) {
            return new Asked(ControlClient.connect(choice.socket()), network.given());
        }
        if (choice.isGiven()) {
            throw new BadInput(
                    "--join makes this command a node of its own, and --node and --control ask another one: keep one");
        }
        ProgramLog.configure(LogLevel.ERROR, LogFormat.TEXT); // what matters is said in this program's own words
        GossipConfig gossip = join.config(HostName.temporary(), notes);
        var readiness = (TemporaryNode.Readiness) node ->
                new Readiness(node::waitsFor, System::nanoTime, Thread::sleep).await("node " + node.name(), notes);
        TemporaryNode node =
                new LeavingAtTheEnd<>(() -> TemporaryNode.join(gossip, network.given(), readiness, notes)).start();
        notes.accept(node.welcome());
        return node;
    }
}
