package io.dunlin.compatibility.upgrade;

import static io.dunlin.testkit.Await.await;
import static java.util.stream.Collectors.joining;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * A client outside the swarm that requests a published port on several hosts in turn. Each request uses a new
 * connection and is never retried.
 */
final class SteadyClient {
    private static final String NAMESPACE = "client";

    private static final String PROGRAM = """
            import http.client, sys, time
            targets, port, results = sys.argv[1], int(sys.argv[2]), open(sys.argv[3], 'a', buffering=1)
            for _ in range(20000):
                for host in open(targets).read().split():
                    try:
                        connection = http.client.HTTPConnection(host, port, timeout=15)
                        connection.request('GET', '/')
                        response = connection.getresponse()
                        response.read()
                        connection.close()
                        print('ok' if response.status == 200 else f'lost {host} {response.status}', file=results)
                    except Exception as e:
                        print('lost', host, time.strftime('%T'), repr(e), file=results)
                time.sleep(0.05)
            """;

    private final NamespaceLab lab;
    private final int port;
    private final Path targets;
    private final Path results;

    SteadyClient(NamespaceLab lab, Path directory, int port) throws IOException {
        this.lab = lab;
        this.port = port;
        this.targets = Files.createFile(directory.resolve("targets"));
        this.results = Files.createFile(directory.resolve("results"));
        lab.host(NAMESPACE, "192.168.39.100/24");
        var _ = lab.start(
                NAMESPACE, "python3", "-c", PROGRAM, targets.toString(), String.valueOf(port), results.toString());
    }

    /**
     * Sends the following requests to the given hosts, as an external load balancer would: a host is added once it has
     * answered, and this method returns once no request to another host is in progress.
     */
    void use(List<SwarmHost> hosts) throws IOException {
        for (SwarmHost host : hosts) {
            await(host::log, () -> answers(host, port));
        }
        Path next = Files.writeString(
                targets.resolveSibling("next"),
                hosts.stream().map(SwarmHost::address).collect(joining(" ")));
        Files.move(next, targets, StandardCopyOption.ATOMIC_MOVE);
        int before = results().size();
        await(() -> lost().toString(), () -> results().size() >= before + 20);
    }

    boolean answers(SwarmHost host, int published) {
        return lab.run(
                                NAMESPACE,
                                "curl",
                                "-sf",
                                "--noproxy",
                                "*",
                                "-m",
                                "2",
                                "http://" + host.address() + ":" + published)
                        .status()
                == 0;
    }

    List<String> lost() {
        return results().stream().filter(line -> line.startsWith("lost")).toList();
    }

    List<String> results() {
        try {
            return Files.readAllLines(results);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
