package io.dunlin.cli;

import io.dunlin.overlay.input.BadInput;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Docker's command-line client, as found on the PATH. It reads stack files and renders Go templates for us. */
final class DockerCli {
    /** These would make the client speak TLS to the socket. */
    private static final List<String> TLS_VARIABLES = List.of("DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH");

    private static final int STOP_SECONDS = 5;

    private final Path program;
    private final Map<String, String> environment;

    private DockerCli(Path program, Map<String, String> environment) {
        this.program = program;
        this.environment = environment;
    }

    /**
     * Finds the client.
     *
     * @param feature what the client is needed for, for the error message
     * @throws BadInput if it is not installed
     */
    static DockerCli find(Map<String, String> environment, String feature) {
        for (String directory : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            Path program = Path.of(directory, "docker");
            if (!directory.isEmpty() && Files.isRegularFile(program) && Files.isExecutable(program)) {
                return new DockerCli(program, environment);
            }
        }
        throw new BadInput(feature + " needs Docker's CLI, but \"docker\" is not on the PATH: install the package"
                + " docker-cli or docker-ce-cli, or the static binary (https://docs.docker.com/engine/install/)."
                + " Docker Engine itself is not needed");
    }

    /** Runs the client against a socket, with this process's input and output, and returns its exit code. */
    int run(String socket, List<String> arguments) throws IOException, InterruptedException {
        // The option takes precedence over DOCKER_HOST, DOCKER_CONTEXT and the current context.
        var command = new ArrayList<>(List.of(program.toString(), "--host", "unix://" + socket));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(environment);
        builder.environment().keySet().removeAll(TLS_VARIABLES);
        // Docker 20.10 can be configured to deploy stacks to Kubernetes instead.
        builder.environment().put("DOCKER_STACK_ORCHESTRATOR", "swarm");
        Process client = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(client)));
        return client.waitFor();
    }

    /** Keeps the client from outliving this process when only this process is sent a signal. */
    private static void stop(Process client) {
        client.destroy();
        try {
            if (!client.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                client.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
