package io.dunlin.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists the words that can follow each command, for the completion scripts of all shells.
 *
 * <p>Each line has the form {@code WORD:TAKES:DESCRIPTION}. WORD is a subcommand or an option, or is empty for a
 * positional argument. TAKES describes the value that follows: {@value #NOTHING} for none, {@value #TEXT} for any text,
 * {@value #FILE} for a file, or a list of the valid values. WORD and TAKES cannot contain a colon.
 */
final class CompletionTable {
    private static final String NOTHING = "-";
    private static final String TEXT = "*";
    private static final String FILE = "/";

    /**
     * Matches a parameter label that lists the valid values, such as {@code worker|manager}. Placeholders such as
     * {@code NAME|PATH} do not match, because they are uppercase.
     */
    private static final Pattern WORDS = Pattern.compile("[a-z][a-z-]*(\\|[a-z][a-z-]*)*");

    private CompletionTable() {}

    /** Returns the completion entries for every command, keyed by subcommand path, such as {@code network ls}. */
    static Map<String, List<String>> of(CommandSpec program) {
        var table = new LinkedHashMap<String, List<String>>();
        add(table, "", program);
        return table;
    }

    private static void add(Map<String, List<String>> table, String name, CommandSpec command) {
        var lines = new ArrayList<String>();
        table.put(name, lines);
        command.subcommands().forEach((word, line) -> {
            CommandSpec subcommand = line.getCommandSpec();
            if (subcommand.usageMessage().hidden()) {
                return;
            }
            if (word.equals(subcommand.name())) { // An alias is understood, but not offered.
                lines.add(line(word, NOTHING, subcommand.usageMessage().description()));
            }
            // The "help" command has no entry in the completion table, so the completion scripts skip that word and
            // complete the command after it.
            if (!(subcommand.userObject() instanceof HelpCommand)) {
                add(table, name.isEmpty() ? word : name + " " + word, subcommand);
            }
        });
        for (OptionSpec option : command.options()) {
            if (!option.hidden()) {
                for (String word : option.names()) {
                    lines.add(line(word, takes(option), option.description()));
                }
            }
        }
        for (PositionalParamSpec argument : command.positionalParameters()) {
            if (!argument.hidden()) {
                lines.add(line("", takes(argument), argument.description()));
            }
        }
    }

    private static String takes(ArgSpec argument) {
        if (argument.arity().max() == 0) {
            return NOTHING;
        }
        if (WORDS.matcher(argument.paramLabel()).matches()) {
            return argument.paramLabel().replace('|', ' ');
        }
        return argument.typeInfo().getClassName().equals("java.nio.file.Path") ? FILE : TEXT;
    }

    /**
     * Formats one completion entry. Only the first sentence of the description is kept, because shells display it on
     * one line.
     */
    private static String line(String word, String takes, String... description) {
        return word + ":" + takes + ":"
                + String.join(" ", description).replaceFirst("\\. .*", "").replaceFirst("\\.$", "");
    }

    /**
     * Returns the lines as single-quoted shell words, in a form that bash, zsh and fish all accept.
     *
     * @param separator the text to put before each word
     */
    static String quoted(List<String> lines, String separator) {
        return lines.stream()
                .map(line -> separator + "'" + line.replace("'", "'\\''") + "'")
                .collect(Collectors.joining());
    }
}
