package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An embedded node does the same work as the {@code overlay-node} hosts of its swarm: h1 is such a host and the manager, and h2 embeds a worker. */
@Tag("slow")
class EmbeddedWorkerNamespaceTest {
    @ParameterizedTest
    @CsvSource({"dockerd, /run/docker.sock", "podman, /run/podman/podman.sock"})
    void anEmbeddedNodeServesPublishedPortsAndRunsProgramsAndImages(
            String engine, String socket, @TempDir Path directory) throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("curl", engine);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500);
                var manager = new DockerHost(lab, directory, 1);
                var worker = new DockerHost(lab, directory, 2)) {
            manager.startSwarmNode("control socket");
            manager.overlay("swarm", "init", "--advertise-addr", manager.address());
            Path token = Files.writeString(
                    directory.resolve("token"), manager.overlay("swarm", "join-token", "--quiet", "worker"));
            if (engine.equals("podman")) {
                worker.startPodman();
            } else {
                worker.startDaemon();
            }
            worker.importBusybox();
            Process application = worker.startEmbeddedNode(
                    EmbeddedWorker.JOINED,
                    EmbeddedWorker.class,
                    "h2",
                    worker.address(),
                    directory.resolve("h2/state").toString(),
                    socket,
                    manager.address(),
                    token.toString());

            createService(
                    manager, "remote", 8080, "h1", "--", "busybox", "httpd", "-f", "-h", site(directory, "remote"));
            createService(
                    manager, "program", 8081, "h2", "--", "busybox", "httpd", "-f", "-h", site(directory, "program"));
            createService(
                    manager,
                    "image",
                    8082,
                    "h2",
                    "--no-resolve-image",
                    "busybox",
                    "sh",
                    "-c",
                    "mkdir /www && echo image > /www/index.html && exec httpd -fv -h /www");

            for (DockerHost entry : List.of(worker, manager)) {
                Map.of("remote", 8080, "program", 8081, "image", 8082)
                        .forEach((service, port) -> await(
                                () -> service + " through " + entry.address()
                                        + manager.overlay("service", "ps", service) + manager.logTail()
                                        + worker.logTail(),
                                () -> manager.run("curl", "-sS", "-m5", "http://" + entry.address() + ":" + port + "/")
                                        .output()
                                        .equals(service + "\n")));
            }
            assertThat(worker.docker("ps", "--format", "{{.Names}}")).matches("image\\.1\\.[0-9a-z]{6}");
            assertThat(worker.run("ip", "netns", "list").output()).contains("dunlin-");
            assertThat(manager.overlay("service", "logs", "image")).contains("@h2 | ", "response:200");

            application.getOutputStream().close();
            await(worker::logTail, () -> worker.nodeLog().contains(EmbeddedWorker.CLOSED));
            assertThat(worker.docker("ps", "--quiet")).isEmpty();
            assertThat(worker.run("ip", "netns", "list").output()).doesNotContain("dunlin-");
        }
    }

    private static String site(Path directory, String name) throws IOException {
        Files.setPosixFilePermissions(
                directory, PosixFilePermissions.fromString("rwxr-xr-x")); // Programs run as nobody.
        Path site = Files.createDirectory(directory.resolve(name));
        Files.writeString(site.resolve("index.html"), name + "\n");
        return site.toString();
    }

    private static void createService(DockerHost manager, String name, int port, String node, String... task) {
        var command = new ArrayList<>(List.of(
                "service",
                "create",
                "--detach",
                "--name",
                name,
                "--publish",
                port + ":80",
                "--stop-grace-period",
                "1s",
                "--constraint",
                "node.hostname==" + node));
        command.addAll(List.of(task));
        manager.overlay(command.toArray(String[]::new));
    }
}
