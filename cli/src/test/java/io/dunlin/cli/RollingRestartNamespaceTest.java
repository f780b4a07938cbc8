package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts each node of a swarm with live restore, while a task on each holds connections to virtual IPs. */
@Tag("slow")
class RollingRestartNamespaceTest {
    private static final String SERVER = """
            import socketserver
            class Echo(socketserver.StreamRequestHandler):
                def handle(self):
                    for line in self.rfile:
                        self.wfile.write(line)
            socketserver.ThreadingTCPServer(("", 7), Echo).serve_forever()
            """;

    /** Connects once to each service. It echoes on one connection all the time, and on another whenever the round changes. */
    private static final String CLIENT = """
            import pathlib, socket, sys, time
            share, name = pathlib.Path(sys.argv[1]), sys.argv[2]
            def connect(service):
                while True:
                    try:
                        return socket.create_connection((service, 7)).makefile("rwb", 0)
                    except OSError:
                        time.sleep(0.2)
            def echo(peers):
                for peer in peers:
                    peer.write(b"hello\\n")
                    assert peer.readline() == b"hello\\n"
            busy, idle = ([connect(service) for service in ("on1", "on2", "on3")] for _ in range(2))
            while True:
                echo(busy)
                done = share / f"{name}-{(share / 'round').read_text()}"
                if not done.exists():
                    echo(idle)
                    done.touch()
                time.sleep(0.05)
            """;

    @Test
    void noConnectionIsReset(@TempDir Path directory) throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("python3");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        Path share = Files.createDirectory(directory.resolve("share"));
        Files.writeString(share.resolve("round"), "start");

        try (var lab = new NamespaceLab(1500);
                var manager = new DockerHost(lab, directory, 1);
                var second = new DockerHost(lab, directory, 2);
                var third = new DockerHost(lab, directory, 3)) {
            List<DockerHost> hosts = List.of(manager, second, third);
            formSwarm(hosts, directory);
            for (int n = 1; n <= hosts.size(); n++) {
                create(manager, "on" + n, n, "--port=7", "--allow-from=app1,app2,app3", "--", "python3", "-c", SERVER);
                create(
                        manager,
                        "app" + n,
                        n,
                        "--restart-condition=none",
                        "--",
                        "python3",
                        "-c",
                        CLIENT,
                        share.toString(),
                        "app" + n);
            }
            awaitEchoes(manager, share, "start");

            for (DockerHost host : hosts) {
                host.stopNode("TERM");
                host.startSwarmNode("is ready", "--live-restore");
                awaitEchoes(manager, share, host.address());
            }
            await(manager::logTail, () -> manager.overlay("status").contains("everything is up"));
            assertThat(manager.nodeLog().lines()).allMatch(line -> line.matches("20\\S+Z (INFO|WARN) .*"));
        }
    }

    private static void formSwarm(List<DockerHost> hosts, Path directory) throws IOException {
        DockerHost manager = hosts.getFirst();
        for (DockerHost host : hosts) {
            host.startSwarmNode("waits: no node runs here yet", "--live-restore");
        }
        manager.overlay("swarm", "init", "--advertise-addr", manager.address());
        Path token = Files.writeString(
                directory.resolve("token"), manager.overlay("swarm", "join-token", "--quiet", "worker"));
        for (DockerHost worker : hosts.subList(1, hosts.size())) {
            worker.overlay("swarm", "join", "--token-file", token.toString(), manager.address());
        }
        manager.overlay("network", "create", "back");
    }

    private static void create(DockerHost manager, String name, int host, String... more) {
        Stream<String> common = Stream.of(
                "service",
                "create",
                "--detach",
                "--network=back",
                "--user=root",
                "--name=" + name,
                "--constraint=node.hostname==h" + host);
        manager.overlay(Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    /** A client whose connection is reset exits, is not restarted, and so never completes the round. */
    private static void awaitEchoes(DockerHost manager, Path share, String round) throws IOException {
        Files.move(
                Files.writeString(share.resolve("next"), round),
                share.resolve("round"),
                StandardCopyOption.ATOMIC_MOVE);
        for (String client : List.of("app1", "app2", "app3")) {
            await(
                    () -> round + ": " + manager.overlay("service", "logs", client),
                    () -> Files.exists(share.resolve(client + "-" + round)));
        }
    }
}
