package io.dunlin.interop.programs;

import static io.dunlin.interop.programs.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.OrdinaryUser;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Connects PostgreSQL's JDBC driver and Lettuce to real servers behind TUN devices.
 *
 * <pre>
 *   PostgreSQL in namespace db ──┐
 *                                ├─ overlay-node on h1 ═══ JVM with the agent on h2
 *   Redis in namespace cache ────┘
 * </pre>
 */
@Tag("slow")
class DatabasesNamespaceTest {
    private static final Path POSTGRESQL_VERSIONS = Path.of("/usr/lib/postgresql");

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void databaseClientsReachServersBehindTunDevices() throws IOException {
        Lab.assumeNamespaces("redis-server");
        Assumptions.assumeTrue(Files.isDirectory(POSTGRESQL_VERSIONS), "PostgreSQL is not installed");
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        List<Path> classPath = MavenProject.classPath("programs/databases");
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, first, Set.of(5432, 6379));
        Child node = startNode(first, network);
        startRedis(first);
        Child postgres = startPostgres(first);
        try {
            node.awaitLine("node h1 is ready");
            Child clients = second.java(
                            classPath,
                            "com.example.databases.Clients",
                            "jdbc:postgresql://db/postgres?user=nobody",
                            "redis://cache",
                            MARKER)
                    .agent(network.options("client", second, first))
                    .start();

            String address = clients.awaitValue("local address ");
            assertThat(address).startsWith("10.");
            assertThat(clients.awaitSuccess().lines())
                    .contains("postgresql: stored for " + address, "redis: stored for " + address);
        } finally {
            // SIGKILL would leak a shared memory segment. SIGQUIT does not, and does not wait for clients either.
            Program.run(Child.TIMEOUT, List.of("bash", "-c", "kill -QUIT " + postgres.pid()));
            postgres.awaitExit();
        }
        // Each client writes more than a megabyte and reads it back.
        capture.assertOnlyEncrypted(4_000_000);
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
