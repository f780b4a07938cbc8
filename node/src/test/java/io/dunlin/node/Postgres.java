package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs Debian's PostgreSQL in a workload's namespace with its own data directory. It runs as {@code nobody}, because it
 * refuses to run as root.
 */
final class Postgres implements AutoCloseable {
    static final int PORT = 5432;
    static final String USER = "nobody";

    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    private final Path programs;
    private final Path data;

    private Postgres(Path programs, Path data) {
        this.programs = programs;
        this.data = data;
    }

    private static Optional<Path> programs() {
        if (!Files.isDirectory(VERSIONS)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(directory -> Files.isExecutable(directory.resolve("postgres")))
                    .max(Path::compareTo);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean isInstalled() {
        return programs().isPresent();
    }

    /**
     * Starts the server and waits until it accepts connections.
     *
     * @param directory the data directory, whose owner is changed to the server's user
     */
    static Postgres start(NamespaceLab lab, Path directory, String workload) throws IOException {
        Files.setOwner(
                directory,
                directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        var postgres = new Postgres(programs().orElseThrow(), directory.resolve("data"));
        postgres.run("initdb", "--auth=trust", "--no-locale", "--encoding=UTF8", "--no-sync");
        Files.writeString(postgres.data.resolve("pg_hba.conf"), "host all all samenet trust\n");
        String settings = """
                listen_addresses = '*'
                port = PORT
                unix_socket_directories = ''
                dynamic_shared_memory_type = mmap
                fsync = off
                max_connections = 200
                """;
        Files.writeString(postgres.data.resolve("postgresql.conf"), settings.replace("PORT", String.valueOf(PORT)));
        Process server = lab.start(workload, postgres.command("postgres").toArray(String[]::new));
        Path state = postgres.data.resolve("postmaster.pid");
        Await.await(() -> isReady(state) || !server.isAlive());
        if (!server.isAlive()) {
            throw new AssertionError(new String(server.getInputStream().readAllBytes(), UTF_8));
        }
        return postgres;
    }

    private static boolean isReady(Path state) {
        try {
            return Files.exists(state) && Files.readString(state).contains("ready");
        } catch (IOException e) {
            return false; // the file has not been written yet
        }
    }

    private List<String> command(String program, String... arguments) {
        var asNobody = List.of("setpriv", "--reuid=" + USER, "--regid=nogroup", "--clear-groups");
        var itself = List.of(programs.resolve(program).toString(), "-D", data.toString());
        return Stream.of(asNobody, itself, List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    private void run(String program, String... arguments) {
        Program.run(NamespaceLab.SHORT, command(program, arguments)).orFail();
    }

    /** Shuts the server down gracefully. Killing it would leak a shared memory segment. */
    @Override
    public void close() {
        run("pg_ctl", "stop", "--mode=fast");
    }
}
