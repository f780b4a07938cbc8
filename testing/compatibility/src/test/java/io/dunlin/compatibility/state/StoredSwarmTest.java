package io.dunlin.compatibility.state;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.cli.Main;
import io.dunlin.cluster.manager.Backup;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.compatibility.ChildJvm;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Loopback;
import io.dunlin.compatibility.Release;
import io.dunlin.compatibility.StoredSwarm;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.api.client.ControlClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that current nodes resume a stored swarm: as its manager, as a worker, and as a new host that restores the
 * backup. The archive's {@code swarm.txt} lists the expected contents, which must survive the migration to the
 * newest format. A network that was stored before plaintext became a choice is encrypted.
 */
@Tag("slow")
class StoredSwarmTest {
    /** The swarm's manager, which also wrote the backup. */
    private static final String MANAGER = "host1";

    private static final String WORKER = "host2";
    private static final String BACKUP = "backup";

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.dunlin.compatibility.StoredSwarm#all")
    void resumesAStoredSwarm(StoredSwarm stored) throws IOException, InterruptedException {
        copy(stored);
        boolean knowsPlaintext = Backup.read(directory.resolve(BACKUP)).state().level() >= ClusterState.ENCRYPTED_LEVEL;
        var found = new ArrayList<String>();
        try (var manager = start(MANAGER)) {
            manager.awaitLogged("node host1 is ready");
            // The worker is down, and is recorded with its old version.
            await(() -> state().level() >= ClusterState.MIN_LEVEL);
            found.addAll(swarm());
            try (var worker = start(WORKER)) {
                worker.awaitLogged("node host2 is ready");
                found.add("the worker is " + ask(WORKER, about("swarm")).path("name"));
                List<String> before = swarm();
                migrate();
                assertThat(swarm())
                        .as("swarm of %s after its migration", stored)
                        .isEqualTo(before);
            }
        }
        found.addAll(restored());
        found.addAll(extensions(Backup.read(directory.resolve(BACKUP)).state()));
        Path expected = stored.contents();
        // add-release has just archived the swarm; afterwards the checksum protects the file
        if (!Files.exists(expected)) {
            Files.write(expected, found);
        }
        assertThat(found)
                .as("swarm of %s", stored)
                .isEqualTo(Files.readAllLines(expected).stream()
                        .map(line -> knowsPlaintext ? line : line.replace(" encrypted false ", " encrypted true "))
                        .toList());
    }

    @Test
    void theArchiveHasACurrentSwarmInFormatOneAndOneWithASnapshot() throws IOException {
        copy(new StoredSwarm(Path.of("stored", "fresh-0.7.0")));
        assertThat(Backup.read(directory.resolve(BACKUP)).state().level()).isEqualTo(1);
        assertThat(new StoredSwarm(Path.of("stored", "snapshot-0.7.0")).files().resolve("host1/manager/snapshot"))
                .isNotEmptyFile();
    }

    @Test
    void theArchiveHasASwarmThatAnOldWorkerKeepsInFormatNine() throws IOException {
        copy(new StoredSwarm(Path.of("stored", "lagging-0.8.0")));
        ClusterState backup = Backup.read(directory.resolve(BACKUP)).state();
        assertThat(backup.level()).isEqualTo(9);
        assertThat(backup.networks()).anyMatch(NetworkEntry::awaitsEncryption);
    }

    @Test
    void theSwarmOfRelease050IsInFormatNineAndKeepsItsHeartbeat() throws IOException, InterruptedException {
        copy(new StoredSwarm(Release.named("0.5.0").folder()));
        ClusterState backup = Backup.read(directory.resolve(BACKUP)).state();
        assertThat(backup.level()).isEqualTo(9);
        assertThat(backup.heartbeat()).hasSeconds(30);
        try (var manager = start(MANAGER)) {
            manager.awaitLogged("node host1 is ready");
            ClusterState resumed = state();
            assertThat(resumed.level()).isEqualTo(9);
            assertThat(resumed.heartbeat()).hasSeconds(30);
        }
    }

    /** Lets the worker report its upgrade, which brings the swarm to the newest format, and uses newer features. */
    private void migrate() throws IOException {
        // The worker's files hold the manager's address at the time when the swarm was archived.
        ObjectNode reconnect =
                about("swarm-join").put("advertise", Loopback.address(2)).put("listen", Loopback.address(2));
        reconnect.putArray("managers").add(Loopback.address(1));
        ask(WORKER, reconnect);
        await(() -> state().level() == ClusterState.NEWEST_LEVEL);
        ask(MANAGER, about("swarm-require-verified"));
        ask(MANAGER, about("swarm-heartbeat").put("periodMillis", 20_000));
        assertThat(state().heartbeat()).hasSeconds(20);
    }

    private ClusterState state() {
        return state(MANAGER);
    }

    private ClusterState state(String manager) {
        Path file = directory.resolve("current");
        try {
            Files.deleteIfExists(file);
            ask(manager, about("swarm-backup").put("file", file.toString()));
            return Backup.read(file).state();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Describes what format versions 7 to 9 add to a state. */
    private static List<String> extensions(ClusterState state) {
        var lines = new ArrayList<String>();
        if (!state.isExtended()) {
            return lines;
        }
        for (ServiceEntry service : state.services()) {
            service.attachments()
                    .forEach(each -> lines.add("service " + service.name() + " is in "
                            + state.network(each.network()).orElseThrow().name() + " " + each.aliases() + " "
                            + each.vips()));
            state.history(service.id())
                    .forEach(task -> lines.add("task " + service.name() + "." + task.slot() + " " + task.result() + " "
                            + task.details().exitCode().orElse(-1) + " started " + task.hasStarted()));
        }
        for (SecretEntry secret : state.secrets().all()) {
            lines.add(secret.name() + " " + secret.labels());
        }
        state.nodes()
                .forEach(node -> lines.add("node " + node.name() + " runs "
                        + state.description(node.id()).os() + " on "
                        + state.description(node.id()).hostname()));
        lines.add("gossip key " + state.removals()); // Departed temporary nodes count too.
        state.tokens()
                .all()
                .forEach(token -> lines.add("scoped token " + token.name() + " " + token.hash() + " " + token.scope()));
        if (state.level() >= ClusterState.HEARTBEAT_LEVEL) {
            lines.add("heartbeat " + state.heartbeat());
        }
        if (state.requiresVerified()) {
            lines.add("verified identities are required");
        }
        return lines;
    }

    /** Restores the backup on a new host, and returns a description of the restored swarm. */
    private List<String> restored() throws IOException, InterruptedException {
        try (var manager = start("host3")) {
            manager.awaitLogged("control socket ");
            JsonNode restored = ask(
                    "host3",
                    about("swarm-restore")
                            .put("file", directory.resolve(BACKUP).toString())
                            .put("advertise", Loopback.address(3))
                            .put("listen", Loopback.address(3)));
            await(() -> state("host3").level() >= ClusterState.MIN_LEVEL);
            var lines = new ArrayList<>(List.of("the backup is of swarm " + restored.path("swarm")));
            lines.addAll(networks("host3"));
            return lines;
        }
    }

    /**
     * Copies the stored files, and replaces the nodes' addresses with this run's loopback addresses, as if the hosts
     * had moved.
     */
    private void copy(StoredSwarm stored) throws IOException {
        try (var files = Files.walk(stored.files())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = directory.resolve(stored.files().relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
                if (file.endsWith("place.json")) {
                    Files.writeString(
                            copy,
                            Files.readString(file)
                                    .replace("127.0.77.1", Loopback.address(1))
                                    .replace("127.0.77.2", Loopback.address(2)));
                }
                Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    private ChildJvm start(String name) throws IOException {
        return ChildJvm.start(
                Map.of("XDG_RUNTIME_DIR", directory.toString()),
                ClassPath.all(),
                Main.class.getName(),
                "run",
                "--name",
                name,
                "--state",
                directory.resolve(name).toString());
    }

    private static ObjectNode about(String what) {
        return JsonNodeFactory.instance.objectNode().put("ask", what);
    }

    private JsonNode ask(String name, ObjectNode request) throws IOException {
        Path socket = ControlPath.of(name, Map.of("XDG_RUNTIME_DIR", directory.toString()));
        try (var node = ControlClient.connect(socket)) {
            return node.sendJson(request);
        }
    }

    /** Returns a human-readable description of the manager's state. */
    private List<String> swarm() throws IOException {
        var lines = new ArrayList<String>();
        lines.add("swarm " + ask(MANAGER, about("swarm")).path("swarm"));
        for (String role : List.of("worker", "manager")) {
            lines.add("token "
                    + ask(MANAGER, about("swarm-token").put("role", role)).path("token"));
        }
        for (JsonNode node : ask(MANAGER, about("nodes")).path("nodes")) {
            lines.add("node " + node.path("id") + " " + node.path("name") + " " + node.path("role") + " "
                    + node.path("labels"));
        }
        lines.addAll(networks(MANAGER));
        for (JsonNode service : ask(MANAGER, about("services")).path("services")) {
            lines.add("service " + service.path("network") + " " + service.path("name") + " " + service.path("vips")
                    + " " + service.path("ports"));
        }
        lines.sort(null); // the order of the responses is unspecified
        return lines;
    }

    private List<String> networks(String manager) throws IOException {
        var lines = new ArrayList<String>();
        for (JsonNode network : ask(manager, about("networks")).path("networks")) {
            lines.add("network " + network.path("name") + " " + network.path("vni") + " " + network.path("subnets")
                    + " encrypted " + network.path("encrypted") + " " + network.at("/swarm/labels") + " "
                    + network.at("/swarm/attached"));
        }
        lines.sort(null);
        return lines;
    }
}
