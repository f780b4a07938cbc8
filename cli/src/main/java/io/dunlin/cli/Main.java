package io.dunlin.cli;

import io.dunlin.cli.output.Terminal;
import io.dunlin.cli.service.ImageArguments;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The command-line entry point. Runs the requested command and exits with its exit code. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        System.exit(run(new FileOutputStream(FileDescriptor.out), System.err, Terminal::detect, arguments));
    }

    /** Runs a command line, which fails if its output cannot be written. */
    static int run(OutputStream stdout, OutputStream stderr, Supplier<Terminal> terminal, String... arguments) {
        // Use the terminal's charset, as System.out does. PrintWriter would default to UTF-8.
        Charset charset = System.out.charset();
        var output = new StandardOutput(stdout);
        var out = new PrintWriter(output, true, charset);
        var err = new PrintWriter(stderr, true, charset);
        int code = run(out, err, terminal, arguments);
        out.flush();
        output.error().ifPresent(err::println);
        return code == ExitCode.OK && output.error().isPresent() ? ExitCode.FAILED : code;
    }

    /** Runs a command line and returns its exit code without exiting the JVM. */
    static int run(PrintWriter out, PrintWriter err, String... arguments) {
        return run(out, err, () -> Terminal.NONE, arguments);
    }

    private static int run(PrintWriter out, PrintWriter err, Supplier<Terminal> terminal, String... arguments) {
        if (arguments.length == 0) {
            RootCommand.INTRODUCTION.lines().forEach(err::println);
            return ExitCode.BAD_INPUT;
        }
        var divided = DockerArguments.of(List.of(arguments));
        if (divided.hasTemplate()) {
            var command = new DockerCommand.Template(divided.docker());
            return execute(new CommandLine(command), out, err, command::debug, divided.own());
        }
        CommandLine program = OverlayNodeCommand.neededBy(arguments);
        RootCommand root = program.getCommand();
        root.terminal(terminal);
        List<String> separated = ImageArguments.separate(program.getCommandSpec(), List.of(arguments), err::println);
        return execute(program, out, err, root::debug, separated);
    }

    private static int execute(
            CommandLine program, PrintWriter out, PrintWriter err, BooleanSupplier debug, List<String> arguments) {
        var sections = new LinkedHashMap<>(program.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, Main::unwrappedFooter);
        return program.setOut(out)
                .setHelpSectionMap(sections)
                .setErr(err)
                .setUsageHelpAutoWidth(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler((mistake, given) -> {
                    err.println(UsageError.message(mistake));
                    return ExitCode.BAD_INPUT;
                })
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    if (debug.getAsBoolean()) {
                        failure.printStackTrace(err);
                    }
                    err.println(OneLine.of(failure));
                    return failure instanceof BadInput ? ExitCode.BAD_INPUT : ExitCode.FAILED;
                })
                .setExpandAtFiles(false) // An argument such as @FILE may be meant for another program.
                .execute(arguments.toArray(String[]::new));
    }

    /** Renders the examples without picocli's line wrapping, which would break commands and YAML that users paste. */
    private static String unwrappedFooter(Help help) {
        var text = new StringBuilder();
        for (String line : help.commandSpec().usageMessage().footer()) {
            text.append(line.replace("%%", "%")).append(System.lineSeparator());
        }
        return text.toString();
    }
}
