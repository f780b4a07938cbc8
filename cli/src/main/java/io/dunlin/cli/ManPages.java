package io.dunlin.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Writes a man page (man(7)) for each command from its {@code --help} text: {@code java -cp overlay-node.jar
 * io.dunlin.cli.ManPages DIRECTORY}. This tool is for packagers, so it is not a subcommand.
 *
 * <p>picocli's own generator is not used because its AsciiDoc output requires Asciidoctor.
 *
 * @param version the program's name and version, for the page footer
 */
record ManPages(String version) {
    private static final String SECTION = "1";

    /** The line width in columns, large enough that no example is wrapped. */
    private static final int WIDTH = 200;

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        Files.createDirectories(directory);
        for (Map.Entry<String, String> page : new ManPages("overlay-node " + Version.text())
                .of(new CommandLine(new OverlayNodeCommand()))
                .entrySet()) {
            Files.writeString(directory.resolve(page.getKey()), page.getValue());
        }
    }

    /** Returns the pages of a command and all its subcommands, by file name. */
    Map<String, String> of(CommandLine program) {
        return withSubcommands(program)
                .collect(Collectors.toMap(command -> name(command.getCommandSpec()) + "." + SECTION, this::page));
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(Stream.of(command), subcommands(command).flatMap(ManPages::withSubcommands));
    }

    private static Stream<CommandLine> subcommands(CommandLine command) {
        return command.getSubcommands().values().stream()
                .distinct() // picocli lists a command once more for each alias.
                .filter(each -> !each.getCommandSpec().usageMessage().hidden());
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName("-");
    }

    private String page(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        spec.usageMessage().width(WIDTH);
        var help = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF));
        var page = new Roff(name(spec), SECTION, version);
        String description = help.description().strip().replaceAll("\\s+", " ");
        page.section("NAME").line(name(spec) + " - " + firstSentence(description));
        page.section("SYNOPSIS").verbatim(help.synopsis(0));
        page.section("DESCRIPTION").line(description);
        if (!spec.positionalParameters().isEmpty()) {
            page.section("ARGUMENTS");
            for (PositionalParamSpec argument : spec.positionalParameters()) {
                page.item(argument.paramLabel(), String.join(" ", argument.description()));
            }
        }
        page.section("OPTIONS");
        for (OptionSpec option : spec.options()) {
            if (!option.hidden()) {
                page.item(words(option), String.join(" ", option.description()));
            }
        }
        List<CommandLine> below = subcommands(command).toList();
        if (!below.isEmpty()) {
            page.section("COMMANDS");
            for (CommandLine each : below) {
                CommandSpec subcommand = each.getCommandSpec();
                page.item(
                        subcommand.name(),
                        String.join(" ", subcommand.usageMessage().description()));
            }
        }
        page.section("EXIT STATUS");
        spec.usageMessage().exitCodeList().forEach(page::item);
        page.section("EXAMPLES").verbatim(help.footer());
        page.section("SEE ALSO").line(related(spec, below));
        return page.toString();
    }

    private static String firstSentence(String description) {
        return description.replaceFirst("[.:] .*", "").replaceFirst("\\.$", "");
    }

    private static String words(OptionSpec option) {
        String names = String.join(", ", option.names());
        return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }

    private static String related(CommandSpec command, List<CommandLine> below) {
        var names = new ArrayList<String>();
        if (command.parent() != null) {
            names.add(name(command.parent()));
        }
        below.forEach(each -> names.add(name(each.getCommandSpec())));
        return names.stream().map(name -> name + "(" + SECTION + ")").collect(Collectors.joining(", "));
    }
}
