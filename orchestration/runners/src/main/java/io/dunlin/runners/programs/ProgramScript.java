package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates the launch script, a shell script that runs as the task's user just before the program starts. The script
 * changes to the working directory, sets the environment variables, and executes its arguments. It is a single compound
 * command, so the shell executes nothing if the script is truncated.
 */
final class ProgramScript {
    private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** A variable reaches env(1) in parts, because the longest one that Linux accepts leaves no room for a prefix. */
    private static final Pattern PART = Pattern.compile(".{1,30000}+", Pattern.DOTALL);

    private ProgramScript() {}

    /** Returns the launch script, using {@code env -S} to set the variables if this host supports it. */
    static String of(List<String> command, Map<String, String> environment, Path directory) {
        // env would treat a program path that contains "=" as a variable assignment.
        return of(environment, directory, command.getFirst().contains("=") ? Optional.empty() : expandingEnv());
    }

    /**
     * Returns the path of an {@code env} that supports the option {@code -S}, or empty if there is none. GNU coreutils
     * has this option and BusyBox does not.
     */
    static Optional<String> expandingEnv() {
        try {
            return HostCommand.run("env", "-i", "-S", "-- A=${PATH}").equals("A=" + HostCommand.PATH)
                    ? Optional.of(HostCommand.require("env"))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // Without "env -S", the shell sets the variables itself.
        }
    }

    /**
     * Returns the launch script for the given environment and working directory.
     *
     * @param env the path of an {@code env} program that expands variable references. It is used to set variables
     *     without exposing their values on a command line. It also accepts names that a shell rejects or reserves, such
     *     as {@code log.level} and {@code UID}
     */
    static String of(Map<String, String> environment, Path directory, Optional<String> env) {
        String quotedDirectory = quoted(directory.toString());
        var script = new StringBuilder(
                "{\n[ \"$PWD\" = " + quotedDirectory + " ] || cd -P " + quotedDirectory + " || exit 125\n");
        var references = new StringBuilder("--");
        int count = 0;
        for (Map.Entry<String, String> variable : environment.entrySet()) {
            String assignment = variable.getKey() + "=" + variable.getValue();
            if (env.isPresent()) {
                references.append(' ');
                for (Matcher part = PART.matcher(assignment); part.find(); ) {
                    String carrier = "DUNLIN_" + count++;
                    script.append("export " + carrier + "=" + quoted(part.group()) + "\n");
                    references.append("${" + carrier + "}");
                }
            } else if (SHELL_NAME.matcher(variable.getKey()).matches()) {
                script.append("export " + quoted(assignment) + "\n");
            } else {
                script.append(
                        "echo " + quoted("variable " + variable.getKey() + " was not set: this name requires GNU env")
                                + " >&2\n");
            }
        }
        String prefix = env.map(path -> quoted(path) + " -i -S " + quoted(references.toString()) + " ")
                .orElse("");
        return script + "exec " + prefix + "\"$@\" </dev/null\n}\n";
    }

    private static String quoted(String text) {
        if (text.indexOf('\0') >= 0) { // A shell would silently drop the NUL character.
            throw new IllegalArgumentException(
                    "an environment variable or the working directory of the task contains a NUL character");
        }
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
