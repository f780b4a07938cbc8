package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the task options that give a service Docker's semantics, with each real engine, before and after the node is
 * killed. Both services are isolated in the ingress network: "web" publishes a port, and "proxy" mounts Docker's socket.
 */
@Tag("slow")
class DockerSemanticsNamespaceTest {
    private static final String SOCKET = "/run/dunlin/engine/docker.sock";

    /** An address that stands for the Internet. It is on the host, which a task reaches through its gateway. */
    private static final String OUTSIDE = "192.0.2.80";

    @ParameterizedTest
    @ValueSource(strings = {"dockerd", "podman"})
    void tasksStayIsolatedAndKeepTheSocketWhenTheNodeRestarts(String engine, @TempDir Path directory)
            throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("curl", engine);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, directory, 1)) {
            start(host, engine, directory);
            create(
                    host,
                    "web",
                    "--publish 8080:80 --tty",
                    "echo ready; echo web >/tmp/index.html; exec httpd -f -h /tmp");
            create(
                    host,
                    "proxy",
                    "--publish 8081:81 --hostname porter --read-only --engine-api"
                            + " --mount /var/run/docker.sock:/var/run/docker.sock:ro"
                            + " --mount type=bind,source=/run/docker.sock,target=/other/api.sock",
                    "exec sleep 1000");
            String web = container(host, "web");
            String proxy = container(host, "proxy");
            String address = exec(host, web, "ip -4 -o address").replaceFirst("(?s).*inet (10\\.[\\d.]+).*", "$1");
            assertThat(host.overlay("service", "logs", "web")).contains("| ready");
            assertThat(exec(host, proxy, "hostname -i")).matches("(?s)[\\d.]+.*");
            check(host, proxy, address);

            // This loop would notice a moment without isolation while the node reattaches the containers.
            // Ping writes its output only when it exits.
            String loop = "while :; do busybox ping -w 1 -i 0.01 " + address + "; sleep 0.01; done >/dev/shm/seen";
            host.docker("exec", "--detach", proxy, "sh", "-c", loop);
            host.killNode();
            host.startSwarmNode("is ready");
            check(host, proxy, address);
            assertThat(exec(host, proxy, "cat /dev/shm/seen")).contains("PING").doesNotContain("bytes from");
            assertThat(List.of(container(host, "web"), container(host, "proxy")))
                    .containsExactly(web, proxy);
        }
    }

    private static void start(DockerHost host, String engine, Path directory) throws IOException {
        host.useNameServer("127.0.0.1");
        host.run("ip", "address", "add", OUTSIDE + "/32", "dev", "lo").orFail();
        host.run("sh", "-c", "echo outside >/run/index.html; busybox httpd -p 8000 -h /run")
                .orFail();
        if (engine.equals("podman")) {
            host.startPodman();
        } else {
            host.startDaemon();
        }
        // As in most images, /var/run is an absolute link.
        Path variable = Files.createDirectories(directory.resolve("h1/image/var"));
        Files.createDirectory(variable.resolveSibling("run"));
        Files.createSymbolicLink(variable.resolve("run"), Path.of("/run"));
        host.importBusybox();
        host.startSwarmNode("waits: no node runs here yet");
        host.overlay("swarm", "init", "--advertise-addr", host.address());
    }

    /** Creates a service, and waits until its task is running. */
    private static void create(DockerHost host, String name, String options, String script) {
        String words = "service create -d --isolated --no-port-wait --name " + name + " " + options
                + " --no-resolve-image busybox sh -c";
        var command = new ArrayList<>(List.of(words.split(" ", -1)));
        command.add(script);
        host.overlay(command.toArray(String[]::new));
        await(
                host::logTail,
                () -> host.run("docker", "-H", "unix://" + SOCKET, "service", "ls")
                        .output()
                        .matches("(?s).*\\b" + name + " [^\\n]* 1/1 .*"));
    }

    private static String container(DockerHost host, String service) {
        return host.docker(
                "ps",
                "--quiet",
                "--filter",
                "label=com.docker.swarm.service.name=" + service,
                "--filter",
                "name=" + service);
    }

    private static String exec(DockerHost host, String container, String command) {
        return host.docker("exec", container, "sh", "-c", "busybox " + command + " 2>&1; true");
    }

    private static void check(DockerHost host, String proxy, String web) {
        String published = "http://" + host.address() + ":8080/";
        await(
                host::logTail,
                () -> exec(host, proxy, "timeout 3 wget -qO- " + published).equals("web"));
        assertThat(host.run("curl", "-sm10", "http://127.0.0.1:8080/").output()).isEqualTo("web\n");
        assertThat(exec(host, proxy, "wget -qO- http://" + OUTSIDE + ":8000/")).isEqualTo("outside");
        assertThat(exec(host, proxy, "timeout 1 wget -qO- http://" + web + "/")).doesNotContain("web");
        assertThat(exec(host, proxy, "timeout 1 nslookup -type=a web.")).doesNotContain("Name:");
        assertThat(exec(host, proxy, "timeout 1 nslookup -type=ptr " + web)).doesNotContain("web.1");
        assertThat(host.overlay("stats")).contains("isolated");

        String root = "/proc/" + host.docker("inspect", "--format", "{{.State.Pid}}", proxy) + "/root";
        for (String path : List.of("/run/docker.sock", "/other/api.sock")) {
            await(
                    host::logTail,
                    () -> host.run("test", root + path, "-ef", SOCKET).status() == 0);
            assertThat(host.run("curl", "-sm10", "--unix-socket", root + path, "http://docker/_ping")
                            .output())
                    .isEqualTo("OK");
        }
        assertThat(exec(host, proxy, "cat /proc/mounts"))
                .containsPattern(" /run/docker.sock \\S+ ro,")
                .containsPattern(" /other/api.sock \\S+ rw,");
    }
}
