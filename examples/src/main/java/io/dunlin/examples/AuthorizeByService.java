package io.dunlin.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.Caller;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An HTTP server that admits only the backends of the service {@code api}, and two clients that call it from another
 * node. The server has no passwords or certificates: the encrypted network authenticates each packet, and
 * {@link OverlayNetwork#caller(java.net.SocketAddress)} reports who sent it. It needs no privileges:
 * <pre>{@code java -cp examples/target/overlay-node.jar io.dunlin.examples.AuthorizeByService}</pre>
 */
public final class AuthorizeByService {
    private static final String SEED = "127.0.90.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private AuthorizeByService() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        try (var one = start("one", SEED, key);
                var two = start("two", "127.0.90.2", key)) {
            var servers = one.network(
                    NetworkSpec.named("backend").subnet("10.1.0.0/24").encrypted());
            var orders = servers.attach(EndpointSpec.named("orders").sockets());
            try (ServerSocket listener = orders.serverSocketFactory().createServerSocket(80)) {
                Thread.startVirtualThread(() -> serve(servers, listener));

                var clients = two.network(servers.spec());
                if (clients.peers().await("orders", TIMEOUT).isEmpty()) {
                    throw new IOException("node two has not learned of the server within " + TIMEOUT);
                }
                for (String service : List.of("api", "batch")) {
                    call(clients.attach(
                            EndpointSpec.named(service + ".1").service(service).sockets()));
                }
            }
        }
    }

    private static OverlayNode start(String name, String address, byte[] key) throws IOException {
        var gossip = GossipConfig.named(name)
                .listen(address)
                .encrypted(KeyRing.of(key))
                .join(SEED);
        // No interface has these loopback addresses, so the underlay MTU cannot be detected.
        return OverlayNode.start(
                NodeConfig.named(name).dataPath(address).underlayMtu(1500).gossip(gossip));
    }

    private static void serve(OverlayNetwork network, ServerSocket listener) {
        while (!listener.isClosed()) {
            try (Socket socket = listener.accept()) {
                // Ask at once, because the address may later be allocated to another endpoint.
                Optional<Caller> admitted = network.caller(socket.getRemoteSocketAddress())
                        .filter(caller -> caller.isEncrypted() && caller.isService("api"));
                skipRequest(socket);
                if (admitted.isPresent()) {
                    respond(
                            socket,
                            "200 OK",
                            "hello, " + admitted.get().endpoint() + " on node "
                                    + admitted.get().node());
                } else {
                    respond(socket, "403 Forbidden", "only the service api may call");
                }
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    System.err.println("a request failed: " + e.getMessage());
                }
            }
        }
    }

    private static void skipRequest(Socket socket) throws IOException {
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        var request = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String line;
        do {
            line = request.readLine();
        } while (line != null && !line.isEmpty());
    }

    private static void respond(Socket socket, String status, String body) throws IOException {
        String response = "HTTP/1.1 " + status + "\r\nConnection: close\r\n\r\n" + body + "\n";
        socket.getOutputStream().write(response.getBytes(UTF_8));
    }

    private static void call(Endpoint client) throws IOException {
        try (Socket socket = client.socketFactory().createSocket("orders", 80)) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: orders\r\n\r\n".getBytes(UTF_8));
            List<String> response = new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .lines()
                    .toList();
            System.out.println(client.spec().name() + ": " + response.getFirst() + ": " + response.getLast());
        }
    }
}
