package io.dunlin.cli;

import io.dunlin.cli.output.Terminal;
import io.dunlin.cli.service.Convergence;
import io.dunlin.cli.service.ProgressDisplay;
import io.dunlin.cli.service.ServiceWatch;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/**
 * The base class of commands that change a service and can wait until it has converged.
 *
 * <p>The command waits unless it is detached. On a terminal, the progress is its output. Elsewhere the progress goes to
 * standard error, and standard output has its usual form.
 */
abstract class ConvergingCommand extends ClientCommand {
    @Option(
            names = {"-d", "--detach"},
            description =
                    "Exit without waiting for the service to converge. Default: wait, and exit with code 1 if it does not.")
    private boolean isDetached;

    @Option(
            names = {"-q", "--quiet"},
            description = "Show no progress while waiting.")
    private boolean isQuiet;

    private boolean hasFailed;

    /**
     * Waits for the services of a reply, unless the command is detached, and returns the command's output.
     *
     * @param text formats one service
     */
    final Output follow(
            ControlClient node,
            ServicesReply reply,
            Convergence.Goal goal,
            Function<ServicesReply.Service, List<String>> text)
            throws IOException {
        Terminal terminal = terminal();
        var watch = new ServiceWatch(node, new ProgressDisplay(progressWriter(terminal), terminal));
        var services = new ArrayList<ServicesReply.Service>();
        var lines = new ArrayList<String>();
        for (ServicesReply.Service service : reply.services()) {
            boolean isFollowed = !isDetached && service.tasks() != null;
            ServicesReply.Service latest = isFollowed ? await(watch, service, goal) : service;
            services.add(latest);
            if (!isFollowed || terminal == Terminal.NONE) {
                lines.addAll(text.apply(latest));
            }
        }
        return new Output(new ServicesReply(services), services, lines);
    }

    private ServicesReply.Service await(ServiceWatch watch, ServicesReply.Service service, Convergence.Goal goal)
            throws IOException {
        if (terminal() != Terminal.NONE && !isQuiet) {
            printNotice(
                    "waiting for service " + service.name() + " (Ctrl-C stops waiting but does not cancel the change)");
        }
        ServiceWatch.Outcome outcome = watch.await(service, goal);
        outcome.failure().ifPresent(reason -> {
            hasFailed = true;
            printNotice("service " + service.name() + " did not converge: " + reason
                    + " (see \"overlay-node service ps " + service.name() + " --network " + service.network() + "\")");
        });
        return outcome.service();
    }

    private PrintWriter progressWriter(Terminal terminal) {
        if (isQuiet) {
            return new PrintWriter(Writer.nullWriter());
        }
        return terminal == Terminal.NONE ? err() : out();
    }

    @Override
    final int exitCode() {
        return hasFailed ? ExitCode.FAILED : ExitCode.OK;
    }
}
