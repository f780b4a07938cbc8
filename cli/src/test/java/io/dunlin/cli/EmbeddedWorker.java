package io.dunlin.cli;

import io.dunlin.node.NodeConfig;
import io.dunlin.runners.TaskRunners;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An application that embeds a swarm worker using only the exported API. It runs in its own process, because a node
 * that is started inside a network namespace moves the JVM's virtual threads into that namespace. It closes the node at
 * the end of its standard input.
 */
public final class EmbeddedWorker {
    static final String JOINED = "the embedded worker has joined";
    static final String CLOSED = "the embedded worker is closed";

    private EmbeddedWorker() {}

    /** Takes the node's name, its address, its state directory, the engine's socket, the manager's address and the token file. */
    public static void main(String[] arguments) throws IOException {
        Path state = Path.of(arguments[2]);
        SwarmConfig config = SwarmConfig.of(NodeConfig.named(arguments[0]).dataPath(arguments[1]), state)
                .publishPorts()
                .runs(TaskRunners.programs(state))
                .runs(TaskRunners.containers(Path.of(arguments[3])))
                .news(System.out::println);
        try (SwarmNode _ =
                SwarmNode.join(config, Files.readString(Path.of(arguments[5])).strip(), arguments[4])) {
            System.out.println(JOINED);
            System.in.transferTo(OutputStream.nullOutputStream());
        }
        System.out.println(CLOSED);
    }
}
