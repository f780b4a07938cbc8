package io.dunlin.cli;

import io.dunlin.cli.output.Terminal;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.JsonText;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The base class of commands that send a request to a running node and print the reply as text or JSON. */
abstract class ClientCommand extends ConsoleCommand implements Callable<Integer> {
    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    /**
     * The output of a command in each of its three formats.
     *
     * @param json the complete reply, for {@code --json}
     * @param objects the objects for {@code --format json}, printed one per line. A list command supplies its elements;
     *     other commands supply the whole reply.
     * @param lines the human-readable output
     * @param warnings the lines to print on standard error after {@code lines}
     */
    record Output(Object json, List<?> objects, List<String> lines, List<String> warnings) {
        Output(Object json, List<?> objects, List<String> lines) {
            this(json, objects, lines, List.of());
        }

        Output(Object json, List<String> lines) {
            this(json, List.of(json), lines);
        }
    }

    /** Returns the value of {@code --format}. A command offers the option by mixing in a {@link FormatOption}. */
    private FormatOption.@Nullable Format format() {
        OptionSpec option = spec().findOption("--format");
        return option == null ? null : option.getValue();
    }

    /**
     * Validates the arguments before the node is contacted.
     *
     * @throws BadInput if an argument is invalid
     */
    void validate() {}

    abstract Output execute(ControlClient node) throws IOException;

    /** Returns the terminal that the output is meant for. JSON is meant for programs, wherever it is printed. */
    final Terminal terminal() {
        return !json && spec().root().userObject() instanceof RootCommand root ? root.terminal() : Terminal.NONE;
    }

    /** Returns whether to repeat the request, as in watch mode. May block until the next request is due. */
    boolean shouldRepeat() {
        return false;
    }

    /**
     * Sleeps between two requests. Returns false if the thread is interrupted, in which case the command should exit.
     */
    static boolean pause(Duration time) {
        try {
            Thread.sleep(time);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public final Integer call() throws IOException {
        FormatOption.Format format = format();
        if (json && format != null) {
            throw new BadInput("--json and --format " + format + " cannot be combined: use only one");
        }
        validate();
        do {
            print(format);
        } while (!out().checkError() && shouldRepeat());
        return exitCode();
    }

    /** Returns the exit code to use after the output has been printed. */
    int exitCode() {
        return ExitCode.OK;
    }

    private void print(FormatOption.@Nullable Format format) throws IOException {
        try (var node = ControlClient.connect(nodeOptions.socket())) {
            Output output = execute(node);
            if (json) {
                out().println(JsonText.indented(output.json()));
            } else if (format == FormatOption.Format.JSON) {
                for (Object each : output.objects()) {
                    out().println(JsonText.line(each));
                }
            } else {
                output.lines().forEach(this::printLine);
                output.warnings().forEach(this::printNotice);
            }
        }
    }
}
