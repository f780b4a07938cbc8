package io.dunlin.cli;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates the Markdown page that lists all commands and flags, from their {@code --help} texts. A flag that several
 * commands describe in the same words is listed under the first of them, and the others link to it.
 */
final class FlagsPage {
    private static final String INTRODUCTION = """
            <!-- Generated from the help texts by FlagsPageTest. Do not edit. -->
            # Commands and flags

            This page has the text of `overlay-node COMMAND --help`, which also shows examples. [Commands](commands.md)
            describes what the help leaves out.
            """;

    private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--[a-z]+(-[a-z]+)*(=[a-z]+)?");
    private static final Pattern MARKUP = Pattern.compile("[\\\\`*<$|~]");

    private final StringBuilder page = new StringBuilder(INTRODUCTION);

    /** The command under which each table row was listed. */
    private final Map<String, CommandSpec> listedUnder = new HashMap<>();

    private FlagsPage() {}

    static String of(CommandSpec program) {
        var generator = new FlagsPage();
        generator.contents(program);
        generator.section(program);
        return generator.page.toString();
    }

    private void contents(CommandSpec program) {
        paragraph(subcommands(program).stream().map(FlagsPage::link).collect(joining(" ·\n")));
    }

    private void section(CommandSpec command) {
        boolean isNested = command.parent() != null && command.parent().parent() != null;
        paragraph((isNested ? "### " : "## ") + name(command) + "\n"
                + escape(command.usageMessage().description()));
        if (command.aliases().length > 0) {
            paragraph("Also named `" + String.join("` and `", command.aliases()) + "`.");
        }
        if (command.parent() == null) {
            paragraph("Every command accepts these flags:");
        }
        arguments(command);
        subcommands(command).forEach(this::section);
    }

    private void arguments(CommandSpec command) {
        var rows = new ArrayList<String>();
        for (PositionalParamSpec argument : command.positionalParameters()) {
            if (!argument.hidden()) {
                rows.add(row(usage(argument), argument.description()));
            }
        }
        Map<String, List<String>> shared = new LinkedHashMap<>();
        for (OptionSpec option : command.options()) {
            if (option.hidden()) {
                continue;
            }
            String row = row(usage(option), option.description());
            CommandSpec first = listedUnder.putIfAbsent(row, command);
            if (first == null) {
                rows.add(row);
            } else if (first.parent() != null) {
                shared.computeIfAbsent(link(first), _ -> new ArrayList<>()).add("`" + option.longestName() + "`");
            }
        }
        if (!rows.isEmpty()) {
            paragraph("| Argument | Description |\n|---|---|\n" + String.join("\n", rows));
        }
        if (!shared.isEmpty()) {
            paragraph(shared.entrySet().stream()
                    .map(group -> "As for " + group.getKey() + ": " + String.join(", ", group.getValue()) + ".")
                    .collect(joining("\n")));
        }
    }

    private void paragraph(String text) {
        page.append('\n').append(text).append('\n');
    }

    private static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct() // picocli lists a command once more for each alias.
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .toList();
    }

    /** Returns the words that select a subcommand, or the name of the program itself. */
    private static String name(CommandSpec command) {
        return command.qualifiedName().replaceFirst("^\\S+ ", "");
    }

    private static String link(CommandSpec command) {
        return "[" + name(command) + "](#" + name(command).replace(' ', '-') + ")";
    }

    private static String usage(PositionalParamSpec argument) {
        String label = argument.paramLabel();
        return argument.isMultiValue() && !label.contains("...") ? label + "..." : label;
    }

    private static String usage(OptionSpec option) {
        String names = String.join(", ", option.names());
        if (option.arity().max() == 0) {
            return names;
        }
        return option.arity().min() == 0 ? names + "[=" + option.paramLabel() + "]" : names + " " + option.paramLabel();
    }

    private static String row(String usage, String[] description) {
        return "| `" + usage.replace("|", "\\|") + "` | " + escape(description) + " |";
    }

    /** Converts a help text to one line of Markdown, with its flags as code. */
    private static String escape(String[] description) {
        String text = String.join(" ", description).formatted().replaceAll("\\s+", " ");
        return FLAG.matcher(MARKUP.matcher(text).replaceAll("\\\\$0")).replaceAll("`$0`");
    }
}
