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

/** A command that asks a running node one thing, and prints the answer for people or for scripts. */
abstract class Question implements Callable<Integer> {
    @Mixin
    private NodeChoice choice = new NodeChoice();

    @Option(names = "--json", description = "Print JSON: the same, for scripts.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /**
     * What a command prints, in one of three forms.
     *
     * @param objects the same as {@code json}, for {@code --format json}: of a list its elements
     * @param lines the same for people
     * @param warnings follow {@code lines}, on standard error
     */
    record Answer(Object json, List<?> objects, List<String> lines, List<String> warnings) {
        Answer(Object json, List<?> objects, List<String> lines) {
            this(json, objects, lines, List.of());
        }

        Answer(Object json, List<String> lines) {
            this(json, List.of(json), lines);
        }
    }

    /** Returns the option of commands that have {@code --format}. */
    @Nullable
    FormatOption format() {
        return null;
    }

    /**
     * Looks at what was given, before any node is asked.
     *
     * @throws BadInput it cannot be
     */
    void check() {}

    abstract Answer ask(ControlClient node) throws IOException;

    /** Beside the answer, for people. */
    final void say(String line) {
        spec.commandLine().getErr().println(PrintableText.of(line));
    }

    /** Whether to ask once more; may wait first. */
    boolean repeats(PrintWriter out) {
        return false;
    }

    /** Lets time pass before a command asks again. Returns false if it is to end instead. */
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
            throw new BadInput("both --json and --format " + format + " are given: keep one");
        }
        check();
        PrintWriter out = spec.commandLine().getOut();
        do {
            print(out, format);
        } while (repeats(out));
        return exitCode();
    }

    /** Returns the exit code of a command that has printed its answer. */
    int exitCode() {
        return ExitCode.OK;
    }

    private void print(PrintWriter out, FormatOption.@Nullable Format format) throws IOException {
        try (var node = ControlClient.connect(choice.socket())) {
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
