package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Tests the table of commands from which the completion scripts are generated. */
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
    void describesTheValuesOfOptions() {
        assertThat(TABLE.get("run"))
                .contains(
                        "--config:/:Read the configuration from FILE (YAML, see below)",
                        "--check:-:Validate the configuration file and exit")
                .anyMatch(line -> line.startsWith("--log-level:error warn info debug trace:"))
                .anyMatch(line -> line.startsWith("--dns:*:"));
        assertThat(TABLE.get("swarm join-token")).contains(":worker manager:The role that the token grants");
    }

    /** The scripts learn an enum's values only from its parameter label. */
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

    /** The scripts find a subcommand by skipping other words, so they could mistake an option's value for one. */
    @Test
    void noCommandTakesAValueInFrontOfASubcommand() {
        assertThat(CommandLineTest.commands()
                        .filter(command -> !command.getSubcommands().isEmpty()))
                .allSatisfy(command -> assertThat(command.getCommandSpec().args())
                        .allSatisfy(
                                argument -> assertThat(argument.arity().max()).isZero()));
    }

    /** Some shells interpret these characters even within single quotes. */
    @Test
    void noLineContainsShellMetacharacters() {
        assertThat(TABLE.values().stream().flatMap(List::stream))
                .allSatisfy(line -> assertThat(line).matches("[^:]*:[^:]*:.+").doesNotContain("\\", "\n", "\t"));
    }
}
