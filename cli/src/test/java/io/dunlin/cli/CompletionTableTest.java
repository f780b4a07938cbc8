package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What shells are told of the program's commands. */
class CompletionTableTest {
    private static final CommandSpec PROGRAM = new CommandLine(new OverlayNodeCommand()).getCommandSpec();
    private static final Map<String, List<String>> TABLE = CompletionTable.of(PROGRAM);

    @Test
    void hiddenCommandsAndFlagsStayHidden() {
        CommandSpec shown = CommandSpec.create();
        shown.usageMessage().description("Shown");
        CommandSpec secret = CommandSpec.create();
        secret.usageMessage().hidden(true);
        CommandSpec program = CommandSpec.create()
                .addSubcommand("shown", shown)
                .addSubcommand("secret", secret)
                .addOption(OptionSpec.builder("--secret").hidden(true).build())
                .addOption(OptionSpec.builder("-s", "--shown")
                        .arity("1")
                        .paramLabel("NAME")
                        .description("It's shown. This is not.")
                        .build());
        assertThat(CompletionTable.of(program))
                .isEqualTo(Map.of(
                        "", List.of("shown:-:Shown", "-s:*:It's shown", "--shown:*:It's shown"), "shown", List.of()));
    }

    @Test
    void tellsWhatAnOptionTakes() {
        assertThat(TABLE.get("run"))
                .contains(
                        "--config:/:Read the configuration from FILE (YAML, see below)",
                        "--check:-:Validate the configuration file and exit")
                .anyMatch(line -> line.startsWith("--log-level:error warn info debug trace:"))
                .anyMatch(line -> line.startsWith("--dns:*:"));
        assertThat(TABLE.get("swarm join-token")).contains(":worker manager:The role that the token grants");
    }

    /** Shells know enums by the labels alone. */
    @Test
    void everyEnumNamesItsValuesInItsLabel() {
        assertThat(CommandLineTest.commands()
                        .flatMap(command -> command.getCommandSpec().args().stream())
                        .filter(argument -> argument.typeInfo().isEnum()))
                .isNotEmpty()
                .allSatisfy(argument -> assertThat(argument.paramLabel().split("\\|"))
                        .containsExactly(argument.typeInfo().getEnumConstantNames().stream()
                                .map(name -> name.toLowerCase(Locale.ROOT))
                                .toArray(String[]::new)));
    }

    /** The scripts find a command by skipping what is none, which may not be an option's value. */
    @Test
    void noCommandTakesAValueInFrontOfASubcommand() {
        assertThat(CommandLineTest.commands()
                        .filter(command -> !command.getSubcommands().isEmpty()))
                .allSatisfy(command -> assertThat(command.getCommandSpec().args())
                        .allSatisfy(
                                argument -> assertThat(argument.arity().max()).isZero()));
    }

    /** Within single quotes these would mean something to one shell or another. */
    @Test
    void noLineHasWhatAShellWouldReadOtherwise() {
        assertThat(TABLE.values().stream().flatMap(List::stream))
                .allSatisfy(line -> assertThat(line).matches("[^:]*:[^:]*:.+").doesNotContain("\\", "\n", "\t"));
    }
}
