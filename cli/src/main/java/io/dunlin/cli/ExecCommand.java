package io.dunlin.cli;

import io.dunlin.cli.demo.Tools;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.request.EndpointRequests.AttachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.DetachEndpoint;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.node.EndpointSpec;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node exec}: runs a program in a temporary network namespace with its own endpoint. */
@Command(
        name = "exec",
        description = {
            "Run a program in a network.",
            "The program gets its own network namespace, an IP address and the network's DNS. Exits with the program's exit code."
                    + " Requires root and ip (iproute2)."
        },
        footer = {
            "  overlay-node exec --network backend -- curl http://web/",
            "  overlay-node exec --network backend --gateway -- bash"
        })
final class ExecCommand extends ConsoleCommand implements Callable<Integer> {
    private static final Path NAMESPACES = Path.of("/run/netns"); // ip-netns(8)

    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    @Mixin
    private NetworkOption network = new NetworkOption();

    @Option(
            names = "--gateway",
            description = "Allow the program to reach addresses outside the overlay, through the node.")
    private boolean hasGateway;

    @Parameters(paramLabel = "COMMAND", arity = "1..*", description = "The program and its arguments, after --.")
    private List<String> command = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        String name = "exec-" + ProcessHandle.current().pid();
        Path socket = nodeOptions.socket();
        ControlClient.connect(socket).close(); // Without a node, the host is left untouched.
        ip("netns", "add", name);
        var isCleanedUp = new AtomicBoolean();
        Runnable cleanUp = () -> {
            if (isCleanedUp.compareAndSet(false, true)) {
                cleanUp(socket, name);
            }
        };
        Runtime.getRuntime().addShutdownHook(new Thread(cleanUp)); // Also cleans up after Ctrl-C.
        try {
            ip("-n", name, "link", "set", "lo", "up");
            try (var node = ControlClient.connect(socket)) {
                EndpointSpec endpoint = EndpointSpec.named(name)
                        .namespace(NAMESPACES.resolve(name).toString());
                EndpointsReply attached = node.sendAndWait(
                        new AttachEndpoint(network.value(), EndpointJson.of(endpoint, hasGateway)),
                        () -> printNotice("waiting for an address"));
                String pendingReason = attached.endpoints().getFirst().waitsFor();
                if (pendingReason != null) {
                    throw new BadInput("cannot attach the program to the network: " + pendingReason);
                }
            }
            var commandLine = new ArrayList<>(List.of(Tools.locate("ip"), "netns", "exec", name));
            commandLine.addAll(command);
            return new ProcessBuilder(commandLine).inheritIO().start().waitFor();
        } finally {
            cleanUp.run();
        }
    }

    private void cleanUp(Path socket, String name) {
        try (var node = ControlClient.connect(socket)) {
            var _ = node.send(new DetachEndpoint(network.value(), name));
        } catch (BadInput | IOException e) {
            // Nothing to detach: the endpoint was never attached, or the node has stopped.
        }
        try {
            ip("netns", "del", name);
        } catch (BadInput | IOException e) {
            printNotice("cannot delete namespace " + name + ": " + OneLine.of(e));
        }
    }

    private static void ip(String... arguments) throws IOException {
        var commandLine = new ArrayList<>(List.of(Tools.locate("ip")));
        commandLine.addAll(List.of(arguments));
        Process program;
        try {
            program = new ProcessBuilder(commandLine).redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new BadInput("cannot run \"ip\": install iproute2", e);
        }
        String output = new String(program.getInputStream().readAllBytes(), Charset.defaultCharset()).strip();
        try {
            if (program.waitFor() != 0) {
                throw new BadInput(String.join(" ", commandLine) + ": " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
