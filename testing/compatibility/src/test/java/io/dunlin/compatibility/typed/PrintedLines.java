package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.cli.ExampleHost;
import io.dunlin.cli.Program;
import io.dunlin.cli.demo.DemoResults;
import io.dunlin.compatibility.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs command lines, and lists their exit codes and the fields of their JSON output:
 * <pre>
 * exit 0 overlay-node keys ls --json
 * prints keys ls epoch
 * </pre>
 */
final class PrintedLines {
    private static final String KIND = "exit ";
    private static final String PROGRAM = "overlay-node ";
    private static final String JSON = " --json";
    private static final String DEMO = "demo";
    private static final String SWARM_INIT = PROGRAM + "swarm init";
    private static final String HOST = "HOST";
    private static final String DIRECTORY = "DIRECTORY";

    /** The name of the network that the token commands need, which is created in the swarm. */
    private static final String TOKEN_NETWORK = "for-tokens";

    private static final Set<String> COMMANDS = CommandLines.current();

    private PrintedLines() {}

    /**
     * Runs the listed commands and returns the lines that describe their results.
     *
     * @param listed the lines to run, in order. Swarm commands go to a host that can initialize a swarm, and use the
     *     placeholders {@value #HOST} for its address and {@value #DIRECTORY} for a directory
     * @param node the node that receives all other commands
     */
    static Set<String> current(ExampleNode node, Collection<String> listed, Path directory) throws IOException {
        try (var host = ExampleHost.start(directory.resolve("host9"))) {
            return current(node, host, listed, directory);
        }
    }

    private static Set<String> current(ExampleNode node, ExampleHost host, Collection<String> listed, Path directory)
            throws IOException {
        var lines = new TreeSet<String>();
        for (String line : inOrder(listed)) {
            if (line.startsWith(KIND) && line.contains(PROGRAM)) {
                String command = line.substring(line.indexOf(PROGRAM) + PROGRAM.length());
                Path socket = isAboutSwarms(nameOf(command)) || command.contains(TOKEN_NETWORK)
                        ? host.socket()
                        : node.socket();
                Program.Outcome outcome = run(
                        socket, command.replace(HOST, Loopback.address(9)).replace(DIRECTORY, directory.toString()));
                lines.add(KIND + outcome.exitCode() + " " + PROGRAM + command);
                if (command.endsWith(JSON)) {
                    print(nameOf(command), outcome.out(), lines);
                }
            }
        }
        for (String command : COMMANDS) {
            if (command.endsWith(JSON)) {
                String name =
                        command.substring((CommandLines.KIND + PROGRAM).length(), command.length() - JSON.length());
                // Any exit code counts, because some commands fail on a single host.
                if (lines.stream().noneMatch(line -> line.startsWith(KIND) && line.contains(PROGRAM + name + " "))) {
                    lines.add(KIND + "0 " + PROGRAM + name + JSON);
                }
            }
        }
        Path results = directory.resolve("results.json");
        DemoResults.write(results);
        print(DEMO, Files.readString(results), lines);
        return lines;
    }

    /**
     * Orders the lines so that {@code swarm init} runs first, and the secret, config and token commands run before the host leaves the
     * swarm.
     */
    private static List<String> inOrder(Collection<String> listed) {
        return listed.stream()
                .sorted(Comparator.comparing((String line) -> !line.contains(SWARM_INIT))
                        .thenComparing(line -> Stream.of(
                                        PROGRAM + "secret ", PROGRAM + "config ", PROGRAM + "token ", TOKEN_NETWORK)
                                .noneMatch(line::contains)))
                .toList();
    }

    private static boolean isAboutSwarms(String name) {
        return name.startsWith("swarm ")
                || name.startsWith("node ")
                || name.startsWith("secret ")
                || name.startsWith("config ")
                || name.startsWith("token ")
                || name.equals("network inspect");
    }

    private static Program.Outcome run(Path socket, String command) {
        var arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        String name = nameOf(command);
        if (COMMANDS.contains(CommandLines.KIND + PROGRAM + name + " --control VALUE")
                && !arguments.contains("--control")) {
            arguments.addAll(List.of("--control", socket.toString()));
        }
        return Program.run(arguments.toArray(String[]::new));
    }

    /** Returns the command name, that is, the words before the flags and arguments. */
    private static String nameOf(String command) {
        String name = "";
        for (String word : command.split(" ", -1)) {
            String longer = name.isEmpty() ? word : name + " " + word;
            if (word.startsWith("-") || !COMMANDS.contains(CommandLines.KIND + PROGRAM + longer)) {
                break;
            }
            name = longer;
        }
        return name;
    }

    private static void print(String name, String json, Set<String> lines) throws IOException {
        Names.in(JsonMapper.builder().build().readTree(json)).forEach(each -> lines.add("prints " + name + " " + each));
    }
}
