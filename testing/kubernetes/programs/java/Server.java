package com.example.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/** An HTTP server on port 8080 that starts quickly. By default, it answers with the name of its pod. */
public final class Server {
    private static volatile boolean isHealthy = true;

    private Server() {}

    public static void main(String[] arguments) throws IOException {
        start();
    }

    static void start() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/", Server::handle);
        server.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> server.stop(1)));
    }

    private static void handle(HttpExchange exchange) throws IOException {
        String payload = exchange.getRequestURI().getQuery();
        String own = System.getenv("PAYLOAD");
        if (payload != null && own != null && !payload.equals(own)) {
            respond(exchange, 421, "misdirected to another scenario");
            return;
        }
        switch (exchange.getRequestURI().getPath()) {
            case "/advertised" -> respond(exchange, 200, "http://" + System.getenv("POD_IP") + ":8080/");
            case "/profile" -> respond(exchange, 200, System.getProperty("profile", "none"));
            case "/health" -> respond(exchange, isHealthy ? 200 : 500, "details");
            case "/break" -> {
                isHealthy = false;
                respond(exchange, 200, "broken");
            }
            case "/hook" -> {
                System.out.println("the hook has run");
                respond(exchange, 200, "done");
            }
            default -> respond(exchange, 200, System.getenv("HOSTNAME"));
        }
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
