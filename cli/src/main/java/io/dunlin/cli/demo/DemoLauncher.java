package io.dunlin.cli.demo;

import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the demo's requirements and launches it, inside a user namespace if the user is not root.
 *
 * @param program runs the commands that the demo prints
 */
public record DemoLauncher(Demo.Options options, OverlayNodeProgram program, PrintWriter out, PrintWriter err) {
    /**
     * Runs the full demo. Root runs it directly; for any other user it is re-executed in a user namespace. If this
     * machine does not meet its requirements, only the part with the Java agent runs.
     *
     * @return the exit code
     */
    public int run() throws IOException, InterruptedException {
        boolean inside = UserNamespace.outside().isPresent();
        boolean root = inside || isRoot();
        if (!inside) {
            List<String> missing;
            try (var programs = new Programs()) {
                missing = Requirements.missing(programs, root);
            }
            if (!missing.isEmpty()) {
                missing.forEach(err::println);
                if (options.keep()) {
                    return ExitCode.BAD_INPUT; // There would be no swarm to keep.
                }
                return exitCode(new AgentDemo(options, out, System.out.charset()).runInsteadOfSwarm(missing));
            }
        }
        if (!root) {
            return UserNamespace.run(arguments());
        }
        return exitCode(new Demo(options, program, out, System.out.charset()).run());
    }

    /**
     * Runs only the part of the demo with the Java agent.
     *
     * @return the exit code
     */
    public int runAgentOnly() throws IOException {
        return exitCode(new AgentDemo(options, out, System.out.charset()).run());
    }

    private static int exitCode(boolean hasNoFailure) {
        return hasNoFailure ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<String> arguments() {
        var arguments = new ArrayList<>(List.of("--megabytes", Integer.toString(options.megabytes())));
        options.json()
                .ifPresent(file ->
                        arguments.addAll(List.of("--json", file.toAbsolutePath().toString())));
        if (options.keep()) {
            arguments.add("--keep");
        }
        return arguments;
    }

    private static boolean isRoot() throws IOException {
        Path self = Path.of("/proc/self"); // Only Linux has it.
        return Files.exists(self) && (int) Files.getAttribute(self, "unix:uid") == 0;
    }
}
