import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dunlin.agent.AgentCaller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * An HTTP server that admits only the backends of the service "api". It has no passwords or certificates: the encrypted
 * network authenticates each packet, and the agent reports who sent it.
 *
 * <pre>{@code
 * AGENT=$(overlay-node agent --path)
 * java -javaagent:$AGENT=name=orders,key-file=cluster.key -cp $AGENT Orders.java
 * }</pre>
 */
public class Orders {
    public static void main(String[] arguments) throws IOException {
        int port = arguments.length == 0 ? 8080 : Integer.parseInt(arguments[0]);
        // Under the agent, the local host's address is the one on the overlay.
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLocalHost(), port), 0);
        server.createContext("/", Orders::handle);
        server.start();
        System.out.println("listening on port " + port);
    }

    private static void handle(HttpExchange exchange) throws IOException {
        Optional<AgentCaller> caller = AgentCaller.of(exchange.getLocalAddress(), exchange.getRemoteAddress())
                .filter(AgentCaller::isEncrypted);
        if (caller.isEmpty()) {
            respond(exchange, 403, "the client is not an endpoint of an encrypted network");
        } else if (!caller.get().isService("api")) {
            respond(exchange, 403, caller.get().endpoint() + " is not a backend of the service api");
        } else {
            respond(exchange, 200, "hello, " + caller.get().endpoint() + " on node " + caller.get().node());
        }
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = (text + "\n").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
