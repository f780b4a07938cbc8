package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.request.NodeRequests.GetEngineApi;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base class of commands that Docker's CLI carries out, against the node's Engine API socket. */
abstract class DockerCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    /** Returns what the user asked for, as the subject of an error message. */
    abstract String feature();

    abstract List<String> arguments();

    @Override
    public final Integer call() throws IOException, InterruptedException {
        DockerCli docker = DockerCli.find(System.getenv(), feature());
        EngineApiReply api;
        try (var node = ControlClient.connect(nodeOptions.socket())) {
            api = node.send(new GetEngineApi());
        }
        if (api.socket() == null) {
            throw new BadInput(feature() + " needs the node's Engine API socket: " + api.reason());
        }
        return docker.run(api.socket(), arguments());
    }

    /**
     * Stands in for a command whose format is a Go template. That command's own model is not used, because the template
     * may come with any of Docker's options.
     */
    @Command(name = "overlay-node")
    static final class Template extends DockerCommand {
        private final List<String> arguments;

        @Option(names = "--debug")
        private boolean debug;

        Template(List<String> arguments) {
            this.arguments = arguments;
        }

        boolean debug() {
            return debug;
        }

        @Override
        String feature() {
            return "--format with a Go template";
        }

        @Override
        List<String> arguments() {
            return arguments;
        }
    }
}
