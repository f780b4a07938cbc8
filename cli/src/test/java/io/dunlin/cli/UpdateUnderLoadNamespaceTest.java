package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Updates three nginx tasks on three hosts while wrk sends requests through the routing mesh. */
@Tag("slow")
class UpdateUnderLoadNamespaceTest {
    @TempDir
    private Path directory;

    private SwarmLab swarm;

    @BeforeEach
    void setUp() throws IOException {
        swarm = SwarmLab.start(directory, "curl", "nginx", "wrk");
    }

    @AfterEach
    void tearDown() throws IOException {
        if (swarm != null) {
            swarm.close();
            removeTasks();
        }
    }

    /**
     * Removes the tasks, which outlive a killed node. They are found by their configuration files, because the names of
     * their network namespaces resolve only in their node's mount namespace.
     */
    private void removeTasks() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.map(file -> "dunlin-" + file.getFileName())
                    .filter(name -> name.matches("dunlin-[0-9a-z]{25}"))
                    .toList()
                    .forEach(name -> Program.run(NamespaceLab.SHORT, List.of("ip", "netns", "del", name)));
        }
        ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains("nginx -c " + directory + "/"))
                .forEach(ProcessHandle::destroyForcibly);
    }

    private String run(String... command) {
        return swarm.host(1).command(command);
    }

    private String state() {
        return run("service", "ps", "web") + run("service", "inspect", "web") + swarm.logTails();
    }

    private static String url(int host) {
        return "http://" + Machine.address(host) + ":8080/";
    }

    /** Writes the configuration of a version that answers every request with the status, and returns its path. */
    private String version(String name, int status) throws IOException {
        return Files.writeString(
                        directory.resolve(name + ".conf"), """
                        daemon off;
                        master_process off;
                        pid %s;
                        error_log stderr;
                        events {}
                        http {
                            access_log off;
                            keepalive_requests 100;
                            server {listen 80 backlog=4096; location / {return %d "%s";}}
                        }
                        """.formatted(directory.resolve("nginx.pid"), status, name))
                .toString();
    }

    /** Starts one client that opens a connection for each request, and one that reuses each for 100 requests. */
    private List<Process> startLoad() {
        var clients = new ArrayList<Process>();
        for (String connection : List.of("close", "keep-alive")) {
            clients.add(swarm.namespaces()
                    .start(
                            SwarmLab.CLIENT,
                            "wrk",
                            "-t1",
                            "-c4",
                            "-d300s",
                            "--timeout",
                            "10s",
                            "-H",
                            "Connection: " + connection,
                            url(clients.size() + 2)));
        }
        return clients;
    }

    private static void assertNoRequestWasLost(String phase, List<Process> clients) throws IOException {
        for (Process wrk : clients) {
            Program.run(NamespaceLab.SHORT, List.of("kill", "-INT", String.valueOf(wrk.pid())))
                    .orFail();
            String report = new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            System.out.println(phase + ": " + report);
            assertThat(report)
                    .as(phase)
                    .containsPattern("\\d{3} requests in")
                    .doesNotContain("Socket errors", "Non-2xx");
        }
    }

    @Test
    void neitherAGoodUpdateNorOneThatNeverBecomesHealthyLosesARequest() throws IOException {
        run(
                "service",
                "create",
                "--detach",
                "--name=web",
                "--user=root",
                "--replicas=3",
                "--publish=8080:80",
                "--health-cmd=curl -fsS http://127.0.0.1/",
                "--health-interval=1s",
                "--update-monitor=1s",
                "--",
                "nginx",
                "-c",
                version("one", 200));
        await(this::state, () -> run("service", "ls").contains(" 3/3 tasks"));
        for (int host = 2; host <= 3; host++) {
            assertThat(swarm.respondingBackends(url(host))).containsExactly("one");
        }

        List<Process> load = startLoad();
        run("service", "update", "--detach", "--args=-c " + version("two", 200), "web");
        await(this::state, () -> run("service", "inspect", "web").contains("completed"));
        assertNoRequestWasLost("good update", load);
        assertThat(swarm.respondingBackends(url(2))).containsExactly("two");

        load = startLoad();
        run("service", "update", "--detach", "--args=-c " + version("broken", 500), "web");
        await(this::state, () -> run("service", "inspect", "web").contains("paused"));
        await(this::state, () -> run("service", "ps", "web").matches("(?s).*unhealthy: curl.* 500.*"));
        assertNoRequestWasLost("bad update", load);
        assertThat(swarm.respondingBackends(url(2))).containsExactly("two");
    }
}
