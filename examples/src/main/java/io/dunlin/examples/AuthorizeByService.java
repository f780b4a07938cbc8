package io.dunlin.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.node.Caller;
import io.dunlin.overlay.Overlay;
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
 * An HTTP server that admits only the backends of the service {@code api}, and two clients that call it from other
 * nodes. The server has no passwords or certificates: the encrypted network authenticates each packet, and
 * {@link Overlay#caller(Socket)} reports who sent it. It needs no privileges:
 * <pre>{@code java -cp examples/target/overlay-node.jar io.dunlin.examples.AuthorizeByService}</pre>
 */
public final class AuthorizeByService {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private AuthorizeByService() {}

    public static void main(String[] arguments) throws IOException {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        try (Overlay orders =
                        Overlay.named("orders").key(key).address("127.0.0.1").start();
                ServerSocket listener = orders.serverSocketFactory().createServerSocket(80)) {
            Thread.startVirtualThread(() -> serve(orders, listener));
            for (String service : List.of("api", "batch")) {
                try (Overlay client = Overlay.named(service + ".1")
                        .service(service)
                        .key(key)
                        .join(orders.joinAddress())
                        .start()) {
                    call(client);
                }
            }
        }
    }

    private static void serve(Overlay overlay, ServerSocket listener) {
        while (!listener.isClosed()) {
            try (Socket socket = listener.accept()) {
                // Ask at once, because the address may later be allocated to another endpoint.
                Optional<Caller> admitted = overlay.caller(socket).filter(caller -> caller.isService("api"));
                skipRequest(socket);
                if (admitted.isPresent()) {
                    respond(socket, "200 OK", "hello, " + admitted.get().endpoint());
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

    private static void call(Overlay client) throws IOException {
        try (Socket socket = client.socketFactory().createSocket("orders", 80)) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: orders\r\n\r\n".getBytes(UTF_8));
            List<String> response = new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .lines()
                    .toList();
            System.out.println(client.node().name() + ": " + response.getFirst() + ": " + response.getLast());
        }
    }
}
