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
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a swarm that is set up through the command line, with each node in its own process:
 * <pre>
 * h1 manager   h2 manager, workload web   h3 manager   h4 worker, workload db
 *     └────────────┴──── 192.168.39.0/24 ────┴─────────────┘
 * </pre>
 */
@Tag("slow")
class SwarmNamespaceTest {
    private static final String SERVED = "served by the JDK";

    private NamespaceLab lab;
    private final List<Machine> hosts = new ArrayList<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void setUp() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("bash", "getent");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        lab = new NamespaceLab(1500);
        for (int i = 1; i <= 4; i++) {
            hosts.add(new Machine(lab, directory, i));
        }
        hosts.forEach(Machine::start);
    }

    @AfterEach
    void tearDown() {
        hosts.forEach(Machine::kill);
        if (lab != null) {
            lab.close();
        }
    }

    private Machine host(int number) {
        return hosts.get(number - 1);
    }

    private String logTails() {
        return hosts.stream().map(Machine::logTail).collect(Collectors.joining());
    }

    private void join(int number, String role) throws IOException {
        Path token =
                Files.writeString(directory.resolve("token"), host(1).command("swarm", "join-token", "--quiet", role));
        assertThat(host(number).command("swarm", "join", "--token-file", token.toString(), Machine.address(1)))
                .contains("This node joined a swarm as a " + role);
    }

    private void attach(int number, String name, String... more) {
        var arguments =
                new ArrayList<>(List.of("endpoint", "attach", "--network", "backend", "--name", name, "--netns"));
        arguments.add(lab.path(host(number).workload()).toString());
        arguments.addAll(List.of(more));
        host(number).command(arguments.toArray(String[]::new));
    }

    /** Starts the JDK's web server in the namespace of the endpoint "web". */
    private Process serve() throws IOException {
        Files.writeString(directory.resolve("index.html"), SERVED);
        return lab.start(
                host(2).workload(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-m",
                "jdk.httpserver",
                "-b",
                "0.0.0.0",
                "-p",
                "80",
                "-d",
                directory.toString());
    }

    private void awaitFetch(String from) {
        String[] fetch = {
            "bash",
            "-c",
            "exec 3<>/dev/tcp/www/80 && printf 'GET /index.html HTTP/1.0\\r\\n\\r\\n' >&3 && timeout 5 cat <&3"
        };
        await(this::logTails, () -> lab.run(from, fetch).output().contains(SERVED));
    }

    private String addressOf(int number, String endpoint) {
        return host(number)
                .command("endpoint", "ls")
                .lines()
                .filter(line -> line.contains(endpoint))
                .findFirst()
                .map(line -> line.split(" +", -1)[2])
                .orElse("none");
    }

    /** Pads a name with spaces so that it matches a whole table cell, since an ID may contain the same letters. */
    private static String column(String name) {
        return " " + name + " ";
    }

    @Test
    void aSwarmCarriesTrafficAndSurvivesItsLeaderAndAPowerCut() throws Exception {
        assertThat(host(1).command("swarm", "init")).contains("is now a manager", "swarm join --token SWMTKN-1-");
        join(2, "manager");
        join(3, "manager");
        join(4, "worker");
        host(1).command("network", "create", "--attachable", "--opt", "encrypted", "backend");
        attach(2, "web", "--service", "www");
        attach(4, "db");
        host(1).command("service", "create", "--network", "backend", "www");
        Process server = serve();
        awaitFetch(host(4).workload());
        host(4).command("exec", "--network", "backend", "--", "bash", "-c", "getent hosts www > /dev/null");

        Machine leader = hosts.stream()
                .filter(host -> host(1).command("node", "ls")
                        .lines()
                        .anyMatch(line -> line.contains(column(host.name())) && line.contains("Leader")))
                .findFirst()
                .orElseThrow();
        Machine other = leader == host(1) ? host(3) : host(1);
        if (leader != host(2)) { // h2 runs the workload
            leader.kill();
        }
        other.command("network", "create", "--attachable", "other");
        awaitFetch(host(4).workload());

        String web = addressOf(2, "web");
        String db = addressOf(4, "db");
        hosts.forEach(Machine::kill);
        host(4).start();
        attach(4, "db");
        assertThat(addressOf(4, "db")).as("without any manager").isEqualTo(db);
        hosts.subList(0, 3).forEach(Machine::start);
        attach(2, "web", "--service", "www");
        assertThat(addressOf(2, "web")).isEqualTo(web);
        awaitFetch(host(4).workload());
        assertThat(host(1).command("network", "ls")).contains("backend", "other", "ingress");

        host(4).command("endpoint", "detach", "db"); // the node leaves the network with its last endpoint
        await(
                this::logTails,
                () -> !host(1).command("network", "inspect", "backend").contains(" db "));

        host(4).command("swarm", "leave");
        assertThat(host(1).command("node", "ls")).doesNotContain(column("h4"));
        server.destroyForcibly();
    }
}
