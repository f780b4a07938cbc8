package io.dunlin.cli;

import io.dunlin.cli.demo.Demo;
import io.dunlin.cli.demo.DemoLauncher;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node demo}: runs a demonstration swarm on this machine. */
@Command(
        name = "demo",
        description = {
            "Run a demo swarm on this machine.",
            "Starts three managers, two workers and a host with only a Linux VXLAN device, each in its own network namespace. Runs ping, curl and"
                    + " iperf3 (if installed) over an encrypted network, and shows the results live and as a table. Kills the leader while a client"
                    + " sends requests to a service by name. Finally, puts three JVMs on an encrypted network with the Java agent. Takes about a minute.",
            "Cleans up on exit, including Ctrl-C. Does not need root if user namespaces are enabled. Where the swarm cannot run, only"
                    + " the part with the Java agent does."
        },
        footer = {
            "  overlay-node demo",
            "  overlay-node demo --agent   # only the Java agent: no root, any operating system",
            "  overlay-node demo --keep    # keep the swarm running",
            "  overlay-node demo --json results.json --megabytes 1000"
        })
final class DemoCommand extends ConsoleCommand implements Callable<Integer> {
    private static final int MAX_MEGABYTES = 10_000;

    @Option(
            names = "--agent",
            description = "Run only the part with the Java agent, which needs no root, no namespaces and no Linux.")
    private boolean agentOnly;

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the results to FILE as JSON.")
    private @Nullable Path json;

    @Option(
            names = "--keep",
            description = "Keep the swarm running after the checks until Ctrl-C, and print commands for exploring it.")
    private boolean keep;

    @Option(
            names = "--megabytes",
            paramLabel = "N",
            defaultValue = "200",
            description = "Set the size of the bulk transfer in megabytes, 1 to " + MAX_MEGABYTES
                    + ". Default: ${DEFAULT-VALUE}.")
    private int megabytes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (megabytes < 1 || megabytes > MAX_MEGABYTES) {
            throw new BadInput("invalid --megabytes " + megabytes + ": expected 1 to " + MAX_MEGABYTES);
        }
        if (json != null) {
            Path directory = json.toAbsolutePath().getParent();
            if (Files.isDirectory(json)
                    || directory == null
                    || !Files.isWritable(Files.exists(json) ? json : directory)) {
                throw new BadInput("cannot write --json " + json + ": expected a file in a writable directory");
            }
        }
        if (agentOnly && keep) {
            throw new BadInput("--keep cannot be combined with --agent, which starts no swarm");
        }
        var options = new Demo.Options(Optional.ofNullable(json), keep, megabytes, Version.text(), AgentJar::find);
        var launcher = new DemoLauncher(options, Main::run, out(), err());
        return agentOnly ? launcher.runAgentOnly() : launcher.run();
    }
}
