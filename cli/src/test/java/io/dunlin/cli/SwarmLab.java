package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;

/**
 * A swarm of three hosts, each with a namespace for a workload, and an external client:
 * <pre>
 * h1 manager   h2 worker   h3 worker   client 203.0.113.10, not a node
 *     └────────────┴─ 192.168.39.0/24 ─┴──────────────┘
 * </pre>
 */
final class SwarmLab implements AutoCloseable {
    static final String CLIENT = "client";
    static final String CLIENT_ADDRESS = "203.0.113.10";

    private final Path directory;
    private final NamespaceLab namespaces = new NamespaceLab(1500);
    private final List<Machine> hosts = new ArrayList<>();

    private SwarmLab(Path directory) {
        this.directory = directory;
    }

    /**
     * Starts the hosts and waits until all three are in the swarm. Skips the test, with the reason, if this machine
     * cannot run them.
     *
     * @param directory the directory for the files of the hosts and their workloads
     * @param programs the programs that the test requires
     */
    static SwarmLab start(Path directory, String... programs) throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle(programs);
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        var lab = new SwarmLab(directory);
        try {
            lab.start();
            return lab;
        } catch (IOException | RuntimeException | Error e) {
            lab.close();
            throw e;
        }
    }

    private void start() throws IOException {
        for (int i = 1; i <= 3; i++) {
            hosts.add(new Machine(namespaces, directory, i));
            routeToClient("h" + i);
        }
        namespaces.host(CLIENT, CLIENT_ADDRESS + "/24");
        namespaces.ip(CLIENT, "route", "add", "192.168.39.0/24", "dev", NamespaceLab.UNDERLAY);
        hosts.forEach(Machine::start);
        host(1).command("swarm", "init");
        Path token = Files.writeString(
                directory.resolve("token"), host(1).command("swarm", "join-token", "--quiet", "worker"));
        host(2).command("swarm", "join", "--token-file", token.toString(), Machine.address(1));
        host(3).command("swarm", "join", "--token-file", token.toString(), Machine.address(1));
    }

    /** Creates the dual-stack network "backend". */
    void createNetwork(String... more) {
        var command = new ArrayList<>(
                List.of("network", "create", "--attachable", "--subnet", "10.1.0.0/24", "--subnet", "fd00:1::/64"));
        command.addAll(List.of(more));
        command.add("backend");
        host(1).command(command.toArray(String[]::new));
    }

    /** Adds a route from an underlay host to the client. */
    void routeToClient(String host) {
        namespaces.ip(host, "route", "add", "203.0.113.0/24", "dev", NamespaceLab.UNDERLAY);
    }

    NamespaceLab namespaces() {
        return namespaces;
    }

    Machine host(int number) {
        return hosts.get(number - 1);
    }

    /** Returns the last lines of every node's log. */
    String logTails() {
        return hosts.stream().map(Machine::logTail).collect(Collectors.joining());
    }

    /** Attaches a host's workload to the network "backend", as a backend of a service. */
    void attach(int number, String endpoint, String service) {
        host(number)
                .command(
                        "endpoint",
                        "attach",
                        "--network",
                        "backend",
                        "--name",
                        endpoint,
                        "--netns",
                        namespaces.path(host(number).workload()).toString(),
                        "--service",
                        service);
    }

    /**
     * Starts nginx in a host's workload namespace, and attaches it as a backend of the service "web". It responds with
     * its name, the {@code X-Forwarded-For} header, and the address of its TCP peer.
     *
     * @return the directory from which it serves the file {@code big}
     */
    Path serve(int number) throws IOException {
        String name = "web." + number;
        Path files = Files.createDirectories(directory.resolve(name));
        Path configuration = Files.writeString(files.resolve("nginx.conf"), """
                user root;
                daemon off;
                worker_processes 1;
                pid DIRECTORY/pid;
                error_log DIRECTORY/errors;
                events {worker_connections 2000;}
                http {
                    access_log off;
                    client_body_temp_path DIRECTORY/body;
                    client_max_body_size 1g;
                    keepalive_requests 1000000;
                    server {
                        listen 80 backlog=4096;
                        listen [::]:80 backlog=4096;
                        location = / {return 200 "NAME for=$http_x_forwarded_for $remote_addr\\n";}
                        location = /big {root DIRECTORY;}
                    }
                }
                """.replace("DIRECTORY", files.toString())
                .replace("NAME", name));
        namespaces.start(host(number).workload(), "nginx", "-p", files.toString(), "-c", configuration.toString());
        attach(number, name, "web");
        return files;
    }

    /** Requests a URL from the client's namespace. */
    Program.Result curl(String url, String... more) {
        var command = new ArrayList<>(List.of("curl", "--silent", "--show-error", "--fail", "--max-time", "15"));
        command.addAll(List.of(more));
        command.add(url);
        return namespaces.run(CLIENT, command.toArray(String[]::new));
    }

    /** Waits until a URL responds, requests it ten more times, and returns the names of the backends that responded. */
    Set<String> respondingBackends(String url) {
        await(this::logTails, () -> curl(url).status() == 0);
        var names = new TreeSet<String>();
        for (int i = 0; i < 10; i++) {
            names.add(curl(url).orFail().output().split(" ", -1)[0]);
        }
        return names;
    }

    /** Stops the nodes and all other processes of the lab, and removes the namespaces. */
    @Override
    public void close() {
        hosts.forEach(Machine::kill);
        hosts.forEach(Machine::killTasks);
        namespaces.close();
    }
}
