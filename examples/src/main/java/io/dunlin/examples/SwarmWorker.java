package io.dunlin.examples;

import io.dunlin.node.NodeConfig;
import io.dunlin.runners.TaskRunners;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * Embeds a worker node and joins it to a swarm of {@code overlay-node} hosts. The worker serves the published ports,
 * and runs program and container tasks. Run it as root:
 *
 * <pre>{@code
 * # on the manager, 192.168.39.1
 * overlay-node swarm join-token --quiet worker > token
 *
 * # on this host, 192.168.39.2, with a copy of that file
 * java --enable-native-access=ALL-UNNAMED -cp overlay-node.jar io.dunlin.examples.SwarmWorker \
 *     worker1 192.168.39.2 /var/lib/swarm-worker /run/docker.sock 192.168.39.1 token
 *
 * # on the manager
 * overlay-node service create --name web --publish 8080:80 --constraint node.hostname==worker1 nginx
 * overlay-node service create --name job --constraint node.hostname==worker1 -- sleep 1000
 * curl http://192.168.39.2:8080/
 * }</pre>
 */
public final class SwarmWorker {
    private SwarmWorker() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length != 6) {
            throw new IllegalArgumentException(
                    "usage: SwarmWorker NAME ADDRESS STATE_DIRECTORY ENGINE_SOCKET MANAGER TOKEN_FILE");
        }
        Path state = Path.of(arguments[2]);
        SwarmConfig config = SwarmConfig.of(NodeConfig.named(arguments[0]).dataPath(arguments[1]), state)
                .publishPorts()
                .runs(TaskRunners.programs(state))
                .runs(TaskRunners.containers(Path.of(arguments[3])))
                .news(System.out::println);

        // The join token is needed only on the first start. After that, the node's identity is stored in the state
        // directory.
        Optional<SwarmNode> resumed = SwarmNode.resume(config);
        SwarmNode node = resumed.isPresent()
                ? resumed.get()
                : SwarmNode.join(config, Files.readString(Path.of(arguments[5])).strip(), arguments[4]);

        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(node)));
        System.out.println(
                node.overlay().name() + " is in swarm " + node.swarm().id() + "; press Ctrl-C to stop");
        new CountDownLatch(1).await();
    }

    /** Drains and stops the node's tasks, so that the managers can run them elsewhere. */
    private static void close(SwarmNode node) {
        try {
            node.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
