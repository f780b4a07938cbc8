package io.dunlin.compatibility.typed;

import io.dunlin.cli.Program;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists the commands, flags and arguments in the program's picocli model:
 * <pre>
 * command overlay-node gossip
 * command overlay-node gossip --join VALUE...
 * command overlay-node gossip --profile lan
 * command overlay-node service drain argument 1
 * command overlay-node gossip needs --name
 * </pre>
 */
final class CommandLines {
    static final String KIND = "command ";
    static final String NEEDS = " needs ";

    private CommandLines() {}

    static Set<String> current() {
        var lines = new TreeSet<String>();
        CommandLine program = Program.commands();
        program.getCommandSpec().usageMessage().exitCodeList().keySet().forEach(code -> lines.add("exit code " + code));
        collect(program, lines);
        return lines;
    }

    private static void collect(CommandLine command, Set<String> lines) {
        CommandSpec spec = command.getCommandSpec();
        String name = KIND + spec.qualifiedName(" ");
        lines.add(name);
        for (OptionSpec option : spec.options()) {
            for (String flag : option.names()) {
                lines.add(name + " " + flag + value(option));
                values(option).forEach(value -> lines.add(name + " " + flag + " " + value));
            }
            if (option.required()) {
                lines.add(name + NEEDS + option.longestName());
            }
        }
        for (PositionalParamSpec argument : spec.positionalParameters()) {
            String place = "argument " + argument.index().min();
            lines.add(name + " " + place);
            if (argument.required()) {
                lines.add(name + NEEDS + place);
            }
        }
        command.getSubcommands().values().forEach(each -> collect(each, lines));
    }

    private static String value(ArgSpec option) {
        return option.arity().max() == 0 ? "" : option.isMultiValue() ? " VALUE..." : " VALUE";
    }

    /** Returns the accepted values of an enum option, or an empty set for any other option. */
    private static Set<String> values(ArgSpec option) {
        var values = new TreeSet<String>();
        if (option.completionCandidates() != null && option.type().isEnum()) {
            option.completionCandidates().forEach(value -> values.add(value.toLowerCase(Locale.ROOT)));
        }
        return values;
    }
}
