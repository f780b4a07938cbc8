import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.overlay.Overlay;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Uses the parts of the library that depend on the system. Each argument names a step.
 *
 * <ul>
 *   <li>{@code store}: restarts a node and a manager from their state directories, and joins with a token.
 *   <li>{@code call}: exchanges data between two nodes, and prints their socket and cipher.
 *   <li>{@code tun}: does the same from a socket of the kernel, through a TUN device.
 *   <li>{@code serve}: echoes the connections of one run of {@link Client}.
 * </ul>
 */
public class Library {
    private static final String ADDRESS = System.getProperty("address", "127.0.0.1");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    public static void main(String[] steps) throws Exception {
        for (String step : steps) {
            switch (step) {
                case "store" -> store(Files.createTempDirectory(Path.of("."), "state"));
                case "call", "tun" -> call(step.equals("tun"));
                case "serve" -> serve();
                default -> throw new IllegalArgumentException("unknown step " + step);
            }
        }
    }

    private static Overlay.Builder member(String name) {
        return Overlay.named(name).keyFile(Path.of("cluster.key")).address(ADDRESS).timeout(TIMEOUT);
    }

    private static void store(Path state) throws IOException {
        for (int start = 0; start < 2; start++) {
            member("db1").state(state.resolve("db")).service("db").allowFrom("api").start().close();
        }
        String token;
        try (var manager = SwarmNode.init(swarm("manager", state))) {
            token = manager.joinToken(SwarmRole.WORKER);
        }
        try (var manager = SwarmNode.resume(swarm("manager", state)).orElseThrow()) {
            SwarmNode.join(swarm("worker", state), token, ADDRESS).close();
        }
    }

    private static SwarmConfig swarm(String name, Path state) {
        return SwarmConfig.of(NodeConfig.named(name).dataPath(ADDRESS), state.resolve(name)).listen(ADDRESS);
    }

    private static void call(boolean usesTun) throws Exception {
        try (var server = member("server").start();
                var client = member("client").join(server.joinAddress()).start();
                var listener = server.serverSocketFactory().createServerSocket(Client.PORT)) {
            Client.inBackground(() -> echo(listener));
            if (usesTun) {
                client.network().attach(EndpointSpec.named("box").namespace("/proc/self/ns/net").device("dunlin0"));
            }
            try (Socket socket = usesTun
                    ? new Socket(client.resolve("server").getFirst(), Client.PORT)
                    : client.socketFactory().createSocket("server", Client.PORT)) {
                Client.checkEcho(socket.getInputStream(), socket.getOutputStream());
            }
            System.out.println("uses " + client.node().socketKind() + " and " + client.node().cipherEngine().orElseThrow());
        }
    }

    private static void serve() throws IOException {
        try (var server = member("server").start();
                var listener = server.serverSocketFactory().createServerSocket(Client.PORT)) {
            Files.writeString(Path.of("seed"), server.joinAddress());
            for (int i = 0; i < Client.CONNECTIONS; i++) {
                echo(listener);
            }
        }
    }

    private static long echo(ServerSocket listener) throws IOException {
        try (var socket = listener.accept()) {
            return socket.getInputStream().transferTo(socket.getOutputStream());
        }
    }
}
