package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs a node in a separate process, and attaches the network namespaces that a test names to one /24. */
final class SandboxHostProcess {
    private static final String ANSWER = "> ";

    /** Shorter than the replacement of a host, whose addresses are needed for the next one. */
    private static final Duration QUARANTINE = Duration.ofSeconds(1);

    private final Process process;
    private final BufferedReader output;
    private final PrintWriter input;

    private SandboxHostProcess(Process process) {
        this.process = process;
        this.output = process.inputReader();
        this.input = new PrintWriter(process.outputWriter(), true);
    }

    /**
     * Answers one command per line, and closes the node at the end of the input.
     *
     * @param arguments name, data-path address, state file, seeds
     */
    public static void main(String[] arguments) throws IOException {
        NodeConfig config = NodeConfig.named(arguments[0])
                .plaintext()
                .dataPath(arguments[1])
                .pools(PoolsConfig.DEFAULT
                        .ranges(IpamConfig.defaults().quarantine(QUARANTINE))
                        .stateFile(Path.of(arguments[2])))
                .gossip(GossipConfig.named(arguments[0])
                        .listen(arguments[1])
                        .join(Arrays.copyOfRange(arguments, 3, arguments.length)));
        try (var node = OverlayNode.start(config)) {
            OverlayNetwork network = node.network(NetworkSpec.named("boxes"));
            System.out.println(ANSWER + "ready");
            var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                System.out.println(ANSWER + answer(line, node, network));
            }
        }
    }

    private static String answer(String command, OverlayNode node, OverlayNetwork network) throws IOException {
        if (command.startsWith("reclaim ")) {
            String dead = command.substring("reclaim ".length());
            Await.await(() -> !node.parts().membership.isAlive(dead)
                    && network.peers().all().stream()
                            .allMatch(peer -> peer.isHeld() || !peer.node().equals(dead)));
            return String.valueOf(node.reclaimAddresses(dead));
        }
        return switch (command) {
            case "detach" -> {
                for (Endpoint endpoint : network.endpoints()) {
                    endpoint.close();
                }
                yield "detached";
            }
            case "conflicts" ->
                node.health().problems().stream()
                        .filter(problem -> problem.subject().contains("boxes"))
                        .toList()
                        .toString();
            default -> {
                String name = node.name() + "." + network.endpoints().size();
                Endpoint endpoint = network.attach(EndpointSpec.named(name).namespace(command));
                yield endpoint.spec().addresses().getFirst().toString();
            }
        };
    }

    /** Starts the process, and waits until it is attached to the network. */
    static SandboxHostProcess start(NamespaceLab lab, String host, String dataPath, Path state, List<String> seeds) {
        var arguments = new ArrayList<>(List.of(host, dataPath, state.toString()));
        arguments.addAll(seeds);
        var started = new SandboxHostProcess(
                JavaProgram.start(lab, host, SandboxHostProcess.class, arguments.toArray(String[]::new)));
        JavaProgram.await(started.output, ANSWER);
        return started;
    }

    /** Attaches a namespace, and returns its address. A failure ends the process, and throws its output. */
    String attach(Path namespace) {
        return ask(namespace.toString());
    }

    String ask(String command) {
        input.println(command);
        return JavaProgram.await(output, ANSWER);
    }

    /** Closes the node, and waits for the process to exit. */
    void close() {
        input.close();
        var _ = output.lines().count(); // A full pipe would block the process.
        process.onExit().join();
    }

    /** Kills the process with SIGKILL. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }
}
