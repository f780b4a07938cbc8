package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests services that run container images, with the commands that Docker users know. */
@Tag("slow")
class ServiceContainersNamespaceTest {
    @ParameterizedTest
    @ValueSource(strings = {"dockerd", "podman"})
    void aServiceRunsAnImage(String engine, @TempDir Path directory) throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("curl", engine);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, directory, 1)) {
            host.startSwarmNode("waits: no node runs here yet");

            host.overlay("swarm", "init", "--advertise-addr", host.address());
            for (String whom : List.of("sandpiper", "turnstone")) {
                host.overlay(
                        "secret",
                        "create",
                        "to-" + whom.charAt(0),
                        Files.writeString(directory.resolve(whom), whom).toString());
            }
            String serve =
                    "mkdir /www && echo $GREETING $(cat /run/secrets/to-s) > /www/index.html && exec httpd -fv -h /www";
            host.overlay(
                    "service",
                    "create",
                    "--detach",
                    "--name",
                    "web",
                    "--network",
                    "ingress",
                    "--replicas",
                    "2",
                    "--publish",
                    "8080:80",
                    "--env",
                    "GREETING=hello",
                    "--secret",
                    "to-s",
                    "--stop-grace-period",
                    "1s",
                    "--limit-memory",
                    "64M",
                    "--no-resolve-image",
                    "busybox",
                    "sh",
                    "-c",
                    serve);
            await(
                    host::logTail,
                    () -> host.overlay("service", "ps", "web").contains("unable to run tasks of this kind (image)"));
            await(
                    host::logTail,
                    () -> host.logTail()
                            .contains("no container engine socket at /run/docker.sock or /run/podman/podman.sock"));
            host.overlay(
                    "service",
                    "scale",
                    "--detach",
                    "web=0"); // until the image is imported, so that no registry is contacted
            if (engine.equals("podman")) {
                host.startPodman();
            } else {
                host.startDaemon();
            }
            host.importBusybox();
            host.overlay("service", "scale", "--detach", "web=2");
            awaitAnswer(host, "hello sandpiper", "2/2");
            String containers = host.docker("ps", "--quiet");
            assertThat(host.docker("exec", containers.lines().findFirst().orElseThrow(), "nslookup", "-type=a", "web."))
                    .containsPattern("web\\s+Address: 10\\.");
            assertThat(host.docker("ps", "--format", "{{.Names}}").lines())
                    .hasSize(2)
                    .allMatch(name -> name.matches("web\\.[12]\\.[0-9a-z]{6}"));

            assertThat(host.overlay("service", "logs", "web")).contains("@h1 | ", "response:200");

            host.killNode();
            host.startSwarmNode("is ready");
            awaitAnswer(host, "hello sandpiper", "2/2");
            assertThat(host.docker("ps", "--quiet")).isEqualTo(containers);
            host.overlay(
                    "service",
                    "update",
                    "--detach",
                    "--env-add",
                    "GREETING=bye",
                    "--secret-rm",
                    "to-s",
                    "--secret-add",
                    "source=to-t,target=to-s",
                    "web");
            awaitAnswer(host, "bye turnstone", "2/2");
            host.overlay("service", "scale", "--detach", "web=1");
            awaitAnswer(host, "bye turnstone", "1/1");
            assertThat(host.overlay("service", "inspect", "web") + host.overlay("secret", "inspect", "--json", "to-t"))
                    .contains("secret: source=to-t")
                    .doesNotContain("turnstone");
            assertThat(host.run("grep", "-rl", "turnstone", directory + "/h1/state", directory + "/h1/node.log")
                            .output())
                    .isEmpty();
            programsHaveLimitsAndSecrets(host);
            host.overlay("service", "rm", "web");
            await(host::logTail, () -> host.docker("ps", "--all", "--quiet").isEmpty());
            assertThat(host.run("find", "/run/dunlin-secrets", "/run/secrets", "-mindepth", "1")
                            .output())
                    .isEmpty();
            host.overlay("secret", "rm", "to-s", "to-t");
            assertThat(host.overlay("secret", "ls", "--quiet")).isEmpty();
        }
    }

    private static void programsHaveLimitsAndSecrets(DockerHost host) {
        host.overlay(
                "service",
                "create",
                "--detach",
                "--name",
                "job",
                "--restart-condition",
                "none",
                "--limit-memory",
                "64M",
                "--limit-cpu",
                "0.5",
                "--user",
                "4711",
                "--secret",
                "source=to-t,uid=4711,mode=0400",
                "--",
                "sh",
                "-c",
                "cat /proc/self/cgroup /run/secrets/*; stat -c ' %a' /run/secrets/*; stat -fc %T /run/secrets; ls /run/dunlin-secrets");
        // The last command must be denied, so the task fails with its exit code.
        await(host::logTail, () -> host.overlay("service", "ps", "job").matches("(?s).*failed .*exit code 2.*"));
        assertThat(host.overlay("service", "logs", "job"))
                .containsPattern(":.*/dunlin/[0-9a-z]{25}")
                .contains("| turnstone 400", "| tmpfs", "Permission denied");
        host.overlay("service", "rm", "job");
    }

    private static void awaitAnswer(DockerHost host, String greeting, String tasks) {
        await(
                () -> host.overlay("service", "ps", "web")
                        + host.overlay("service", "inspect", "web")
                        + host.docker("ps", "--all")
                        + host.logTail(),
                () -> host.overlay("service", "ls").contains(" " + tasks + " tasks")
                        && host.run("curl", "-sS", "-m5", "http://" + host.address() + ":8080/")
                                .output()
                                .equals(greeting + "\n"));
    }
}
