package io.dunlin.runners.programs;

import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.spec.ProgramUsers;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unprivileged account of the programs that name no user. Unrelated services share it, so each of its tasks needs a
 * {@linkplain PidNamespaces PID namespace}, which hides the secrets of the others.
 */
final class DefaultUser {
    /** The directories whose content in a task is not the host's. */
    private static final List<String> REPLACED = List.of("/proc", TaskSecret.DIRECTORY, TaskConfig.PROGRAM_DIRECTORY);

    /**
     * Prints what the current user lacks for a command, given its working directory, the candidates for its program, "--"
     * and its files.
     */
    private static final String FIND_DENIED = """
            cd -P "$1" 2>/dev/null; directory=$1; shift
            denied=
            [ "$1" = -- ] || denied="execute $1"
            while [ "$1" != -- ]; do
                if [ -x "$1" ]; then denied=; fi
                shift
            done
            shift
            for file; do [ -r "$file" ] || denied=${denied:-read $file}; done
            [ -x . ] || denied=${denied:-enter $directory}
            printf %s "$denied"
            """;

    private DefaultUser() {}

    static HostUser find() throws IOException {
        try {
            return HostUser.find(ProgramUsers.DEFAULT);
        } catch (IOException e) {
            throw refusal(e.getMessage() + ": create it, or choose another with --user", e);
        }
    }

    /**
     * Throws if the user cannot run a command on this host. The launch would report that only as an exit code.
     *
     * @param path the task's {@code PATH}
     */
    static void check(HostUser user, List<String> command, Path directory, String path) throws IOException {
        String program = command.getFirst();
        Stream<String> names = program.contains("/")
                ? Stream.of(program)
                : Stream.of(path.split(":")).map(entry -> (entry.isEmpty() ? "." : entry) + "/" + program);
        var test = new ArrayList<>(ProgramLauncher.enterDirectory(directory));
        test.addAll(user.prefix());
        test.addAll(List.of(HostCommand.require("sh"), "-c", FIND_DENIED, "sh", directory.toString()));
        List<String> candidates = names.filter(name ->
                        hostFile(directory, name).filter(Files::isExecutable).isPresent())
                .toList();
        test.addAll(candidates);
        test.add("--");
        if (candidates.size() == 1 && isScript(directory.resolve(candidates.getFirst()))) {
            test.add(candidates.getFirst());
        }
        command.stream()
                .skip(1)
                .filter(name -> !name.equals("--") && hostFile(directory, name).isPresent())
                .forEach(test::add);
        String denied;
        try {
            denied = HostCommand.output(test);
        } catch (IOException e) {
            throw refusal(
                    "cannot switch to the default user " + ProgramUsers.DEFAULT + " (" + e.getMessage()
                            + "): choose a user with --user",
                    e);
        }
        if (!denied.isEmpty()) {
            throw refusal(
                    "the default user " + ProgramUsers.DEFAULT + " may not " + denied
                            + ": change the permissions of the file or its directories, or choose a user with --user",
                    null);
        }
    }

    /** Returns whether an interpreter must read a program. A binary needs only the permission to execute it. */
    private static boolean isScript(Path program) throws IOException {
        try (InputStream input = Files.newInputStream(program)) {
            return input.read() == '#' && input.read() == '!';
        }
    }

    /** Returns the regular file that a word of a command names, if the task sees the host's. */
    private static Optional<Path> hostFile(Path directory, String word) {
        try {
            return Optional.of(directory.resolve(word))
                    .filter(file -> REPLACED.stream().noneMatch(file::startsWith) && Files.isRegularFile(file));
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    /** Returns the error for a program that could run with a named user. An interruption is passed on. */
    static IOException refusal(String problem, @Nullable IOException cause) {
        return cause instanceof InterruptedIOException ? cause : new IOException(problem, cause);
    }
}
