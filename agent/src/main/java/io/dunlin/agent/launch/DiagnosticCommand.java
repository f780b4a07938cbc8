package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.pod.JvmRoster;
import io.dunlin.agent.pod.StatusSocket;
import io.dunlin.common.log.PrintableText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.client.NodeSelection;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.request.NodeRequests.Explain;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.ExplainText;
import io.dunlin.daemon.text.JsonText;
import io.dunlin.daemon.text.StatusText;
import io.dunlin.node.diagnosis.explain.Target;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code java -jar dunlin-agent.jar}: the commands {@code status} and {@code explain}, for a container that has only a JRE. */
public final class DiagnosticCommand {
    private static final String USAGE = """
            Usage: java -jar dunlin-agent.jar status [--check] [OPTIONS]
                   java -jar dunlin-agent.jar explain NAME:PORT[/udp] [OPTIONS]
            Queries a JVM of this user that runs with -javaagent:dunlin-agent.jar.
              --check          Print only the problems, and exit with 1 if there are any.
              --json           Print the result as JSON.
              --node NAME      Select the JVM by name, if several are running.
              --control PATH   Select the JVM by its control socket.
            """;

    private final List<String> words;
    private final boolean isJson;
    private final Optional<String> node;
    private final Optional<Path> control;

    private DiagnosticCommand(List<String> arguments) {
        words = new ArrayList<>(arguments);
        isJson = words.remove("--json");
        node = removeOption(words, "--node");
        control = removeOption(words, "--control").map(Path::of);
    }

    /** Runs a command, given the directory of the agent's jar, and returns its exit status. */
    public static int run(List<String> arguments, Path directory) {
        if (arguments.isEmpty() || arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(USAGE);
            return arguments.isEmpty() ? ExitCode.BAD_INPUT : ExitCode.OK;
        }
        try {
            var command = new DiagnosticCommand(arguments);
            return (command.isForPod(directory) ? command.succeedsInPod(directory) : command.succeeds())
                    ? ExitCode.OK
                    : ExitCode.FAILED;
        } catch (BadInput | IOException e) {
            Console.fatal(OneLine.of(e));
            return e instanceof BadInput ? ExitCode.BAD_INPUT : ExitCode.FAILED;
        }
    }

    private static Optional<String> removeOption(List<String> words, String option) {
        int index = words.indexOf(option);
        if (index < 0) {
            return Optional.empty();
        }
        if (index == words.size() - 1) {
            throw new BadInput(option + " needs a value: see --help");
        }
        words.remove(index);
        return Optional.of(words.remove(index));
    }

    private boolean isForPod(Path directory) {
        return node.isEmpty()
                && control.isEmpty()
                && (Files.exists(StatusSocket.in(directory))
                        || Files.exists(JvmRoster.in(directory))
                        || System.getenv().values().stream().anyMatch(value -> value.contains(".jar=kubernetes=")));
    }

    private boolean succeedsInPod(Path directory) throws IOException {
        boolean isCheck = words.equals(List.of("status", "--check"));
        StatusSocket.Form form =
                isJson ? StatusSocket.Form.JSON : isCheck ? StatusSocket.Form.PROBLEMS : StatusSocket.Form.TEXT;
        StatusSocket.Reply reply;
        if (isCheck || words.equals(List.of("status"))) {
            reply = StatusSocket.ask(StatusSocket.in(directory), form);
        } else if (isExplain()) {
            Target target = BadInput.validated("", () -> Target.parse(words.getLast()));
            reply = StatusSocket.explain(StatusSocket.in(directory), form, target);
        } else {
            throw invalidCommand();
        }
        reply.lines().forEach(System.out::println);
        return reply.isHealthy() || !(isCheck || isExplain());
    }

    private boolean succeeds() throws IOException {
        boolean isCheck = words.equals(List.of("status", "--check"));
        if (isCheck || words.equals(List.of("status"))) {
            StatusReply status = ask(new GetStatus());
            print(status, isCheck ? StatusText.health(status) : StatusText.lines(status));
            return !isCheck || status.problems().isEmpty();
        }
        if (isExplain()) {
            ExplainReply reply = ask(new Explain(words.getLast(), null, null));
            print(reply, ExplainText.lines(reply));
            return reply.verdict().equals(ExplainReply.REACHABLE);
        }
        throw invalidCommand();
    }

    private boolean isExplain() {
        return words.size() == 2 && words.getFirst().equals("explain");
    }

    private BadInput invalidCommand() {
        return new BadInput("invalid command \"" + String.join(" ", words)
                + "\": expected \"status\" or \"explain NAME:PORT\" (see --help)");
    }

    private <R> R ask(Request<R> request) throws IOException {
        Path socket = NodeSelection.socket(node, control, "run this in the JVM's container once it has joined");
        try (var client = ControlClient.connect(socket)) {
            return client.send(request);
        }
    }

    private void print(Object reply, List<String> lines) throws IOException {
        if (isJson) {
            System.out.println(JsonText.indented(reply));
        } else {
            lines.forEach(line -> System.out.println(PrintableText.of(line)));
        }
    }
}
