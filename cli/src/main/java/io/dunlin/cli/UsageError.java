package io.dunlin.cli;

import io.dunlin.daemon.errors.Suggestion;
import io.dunlin.overlay.input.OneLine;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Formats a usage error as one line, suggesting the command or option that was probably meant. */
final class UsageError {
    private UsageError() {}

    static String message(ParameterException error) {
        CommandLine command = error.getCommandLine();
        return unknownWord(error).orElseGet(() -> OneLine.of(error)) + " (see "
                + command.getCommandSpec().qualifiedName(" ") + " --help)";
    }

    /**
     * Returns an error message for the first unrecognized argument, if any. picocli may report a mistyped option as a
     * missing required option. In that case the message describes the typo instead, but only if a correction can be
     * suggested.
     */
    private static Optional<String> unknownWord(ParameterException error) {
        CommandLine command = error.getCommandLine();
        boolean isUnknown = error instanceof UnmatchedArgumentException;
        List<String> words = error instanceof UnmatchedArgumentException unmatched
                ? unmatched.getUnmatched()
                : command.getUnmatchedArguments();
        if (words.isEmpty()) {
            return Optional.empty();
        }
        String word = words.getFirst();
        Optional<String> suggestion = suggestion(command, word);
        if (!isUnknown && suggestion.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(OneLine.of(kind(command, word) + " \"" + word + "\""
                + suggestion.map(known -> ": did you mean \"" + known + "\"?").orElse("")));
    }

    private static String kind(CommandLine command, String word) {
        if (word.startsWith("-")) {
            return "unknown option";
        }
        return command.getSubcommands().isEmpty() ? "unexpected argument" : "unknown command";
    }

    private static Optional<String> suggestion(CommandLine command, String word) {
        List<String> options = command.getCommandSpec().options().stream()
                .flatMap(option -> Stream.of(option.names()))
                .filter(name -> name.startsWith("--"))
                .toList();
        if (word.startsWith("-")) {
            return Suggestion.of(word.replaceFirst("=.*", ""), options);
        }
        return Suggestion.of(word, command.getSubcommands().keySet())
                .or(() -> options.stream().filter(("--" + word)::equals).findFirst());
    }
}
