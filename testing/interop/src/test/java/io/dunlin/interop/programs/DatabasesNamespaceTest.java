package io.dunlin.interop.programs;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.interop.lab.UnderlayCapture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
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
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void databaseClientsReachServersBehindTunDevices() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        List<Path> classPath = MavenProject.classPath("programs/databases");
        var network = new EncryptedNetwork();
        var capture = UnderlayCapture.betweenHosts(lab, first, Set.of(5432, 6379));
        try (var _ = new Databases(lab, first, network)) {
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
        }
        // Each client writes more than a megabyte and reads it back.
        capture.assertOnlyEncrypted(4_000_000);
    }
}
