package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.gossip.wire.PrintableText;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of commands that send a request to a running node and print the reply as text or JSON. */
abstract class Question implements Callable<Integer> {
    @Mixin
    private NodeChoice nodeOptions = new NodeChoice();

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /**
     * The output of a command in each of its three formats.
     *
     * @param json the complete reply, for {@code --json}
     * @param objects the objects that {@code --format json} prints one per line: the elements of a list, or else the
     *     reply itself
     * @param lines the human-readable form
     * @param warnings the lines to print on standard error after {@code lines}
     */
    record Answer(Object json, List<?> objects, List<String> lines, List<String> warnings) {
        Answer(Object json, List<?> objects, List<String> lines) {
            this(json, objects, lines, List.of());
        }

        Answer(Object json, List<String> lines) {
            this(json, List.of(json), lines);
        }
    }

    /** Returns the {@code --format} option, or null if the command does not have it. */
    @Nullable
    FormatOption format() {
        return null;
    }

    /**
     * Validates the arguments before the node is contacted.
     *
     * @throws BadInput if an argument is invalid
     */
    void check() {}

    abstract Answer ask(ControlClient node) throws IOException;

    /** Prints a progress message or a warning on standard error. */
    final void say(String line) {
        spec.commandLine().getErr().println(PrintableText.of(line));
    }

    /** Returns whether to send the request again. May block until it is time to do so. */
    boolean repeats(PrintWriter out) {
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
        FormatOption option = format();
        FormatOption.Format format = option == null ? null : option.given();
        if (json && format != null) {
            throw new BadInput("--json and --format " + format + " cannot be combined: use only one");
        }
        check();
        PrintWriter out = spec.commandLine().getOut();
        do {
            print(out, format);
        } while (repeats(out));
        return exitCode();
    }

    /** Returns the exit code to use after the output has been printed. */
    int exitCode() {
        return ExitCode.OK;
    }

    private void print(PrintWriter out, FormatOption.@Nullable Format format) throws IOException {
        try (var node = ControlClient.connect(nodeOptions.socket())) {
            Answer answer = ask(node);
            if (json) {
                out.println(JsonText.indented(answer.json()));
            } else if (format == FormatOption.Format.JSON) {
                for (Object each : answer.objects()) {
                    out.println(JsonText.line(each));
                }
            } else {
                answer.lines().forEach(line -> out.println(PrintableText.of(line)));
                answer.warnings().forEach(this::say);
            }
        }
    }
}
