package io.dunlin.interop.programs;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.OrdinaryUser;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A node with two TUN endpoints: "db" runs PostgreSQL, and "cache" runs Redis. */
final class Databases implements AutoCloseable {
    private static final Path POSTGRESQL_VERSIONS = Path.of("/usr/lib/postgresql");

    private final Lab lab;
    private final Child postgres;

    /** Starts the node and both servers on a host, or skips the test if a server is not installed. */
    Databases(Lab lab, Host host, EncryptedNetwork network) throws IOException {
        Lab.assumeNamespaces("redis-server");
        Assumptions.assumeTrue(Files.isDirectory(POSTGRESQL_VERSIONS), "PostgreSQL is not installed");
        this.lab = lab;
        Child node = startNode(host, network);
        startRedis(host);
        node.awaitLine("node h1 is ready");
        postgres = startPostgres(host);
    }

    @Override
    public void close() {
        // SIGKILL would leak a shared memory segment. SIGQUIT does not, and does not wait for clients either.
        Program.run(Child.TIMEOUT, List.of("bash", "-c", "kill -QUIT " + postgres.pid()));
        postgres.awaitExit();
    }

    private Child startNode(Host host, EncryptedNetwork network) {
        NamespaceLab namespaces = lab.namespaces().namespace("db").namespace("cache");
        Path file = host.write("node.yaml", """
                node: h1
                dataPath: {address: %s}
                gossip: {keyFile: %s}
                networks:
                  - name: backend
                    encrypted: true
                    endpoints:
                      - {name: db, namespace: %s}
                      - {name: cache, namespace: %s}
                """.formatted(
                        host.address(), network.keyFile(host), namespaces.path("db"), namespaces.path("cache")));
        return host.overlayNode("run", "--config", file.toString()).asRoot().start();
    }

    private void startRedis(Host host) {
        List<String> command = asOrdinaryUser(
                "redis-server",
                "--protected-mode",
                "no",
                "--save",
                "",
                "--dir",
                host.directory().toString());
        lab.startIn("cache", "Redis", command).awaitLine("Ready to accept connections");
    }

    private Child startPostgres(Host host) throws IOException {
        Path programs;
        try (Stream<Path> versions = Files.list(POSTGRESQL_VERSIONS)) {
            programs = versions.max(Path::compareTo).orElseThrow().resolve("bin");
        }
        Path data = host.directory().resolve("postgresql");
        lab.startIn("db", "initdb", asOrdinaryUser(programs + "/initdb", "--no-locale", "--no-sync", data.toString()))
                .awaitSuccess();
        Files.writeString(data.resolve("pg_hba.conf"), "host all all samenet trust\n");
        Files.writeString(data.resolve("postgresql.conf"), """
                listen_addresses = '*'
                unix_socket_directories = ''
                dynamic_shared_memory_type = mmap
                fsync = off
                """);
        Child server = lab.startIn("db", "PostgreSQL", asOrdinaryUser(programs + "/postgres", "-D", data.toString()));
        server.awaitLine("ready to accept connections");
        return server;
    }

    private static List<String> asOrdinaryUser(String... command) {
        return Stream.concat(OrdinaryUser.prefix().stream(), Stream.of(command)).toList();
    }
}
