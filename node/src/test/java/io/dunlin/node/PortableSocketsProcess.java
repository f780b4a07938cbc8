package io.dunlin.node;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/**
 * Runs two nodes that communicate over the JDK's datagram channels, with an application that uses Java sockets on each.
 */
final class PortableSocketsProcess {
    private static final int BYTES = 5_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private PortableSocketsProcess() {}

    private static Endpoint attach(OverlayNode node, String name) throws IOException {
        return node.network(NetworkSpec.named("backend").subnet("10.0.0.0/24"))
                .attach(EndpointSpec.named(name).sockets());
    }

    /** Prints whether the data was echoed unchanged. The arguments are the addresses of the two nodes. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var config = NodeConfig.named("host1").dataPath(arguments[0]).underlayMtu(1500);
        try (var one = OverlayNode.start(config.join());
                var two = OverlayNode.start(NodeConfig.named("host2")
                        .dataPath(arguments[1])
                        .underlayMtu(1500)
                        .join(arguments[0]))) {
            Endpoint web = attach(one, "web");
            Endpoint app = attach(two, "app");
            two.networks().getFirst().peers().await("web", TIMEOUT);
            one.networks().getFirst().peers().await("app", TIMEOUT);
            ServerSocket listening = web.serverSocketFactory().createServerSocket(80);
            Thread.ofVirtual().start(() -> {
                try (Socket accepted = listening.accept()) {
                    accepted.getInputStream().transferTo(accepted.getOutputStream());
                } catch (IOException e) {
                    System.out.println(e);
                }
            });
            var sent = new byte[BYTES];
            new Random(1).nextBytes(sent);
            try (Socket socket = app.socketFactory().createSocket("web", 80)) {
                Thread.ofVirtual().start(() -> {
                    try {
                        socket.getOutputStream().write(sent);
                        socket.shutdownOutput();
                    } catch (IOException e) {
                        System.out.println(e);
                    }
                });
                boolean isSame = Arrays.equals(socket.getInputStream().readAllBytes(), sent);
                System.out.println(
                        two.socketKind() + ": " + (isSame ? "the same came back" : "something else came back"));
            }
        }
    }
}
