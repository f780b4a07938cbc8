package com.example.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.eclipse.jetty.client.StringRequestContent;
import org.eclipse.jetty.http2.client.HTTP2Client;
import org.eclipse.jetty.http2.client.transport.HttpClientTransportOverHTTP2;
import reactor.core.publisher.Mono;
import reactor.netty.ByteBufFlux;

/** Sends a text to {@link Servers} and prints a line for each exchange. Arguments: {@code HOST TEXT EXCHANGE...} */
public final class Clients {
    private static final int REPETITIONS = 40_000;

    private final String host;
    private final String body;

    private Clients(String host, String text) {
        this.host = host;
        this.body = text.repeat(REPETITIONS);
    }

    public static void main(String[] arguments) throws Exception {
        System.out.println("local address " + InetAddress.getLocalHost().getHostAddress());
        var clients = new Clients(arguments[0], arguments[1]);
        for (String name : List.of(arguments).subList(2, arguments.length)) {
            try {
                System.out.println(name + ": " + clients.exchange(name));
            } catch (Exception e) {
                System.out.println(name + ": failed");
                e.printStackTrace();
            }
        }
        System.exit(0);
    }

    private String exchange(String name) throws Exception {
        return switch (name) {
            case "jdk" -> jdk("http", Servers.JDK_PORT);
            case "url-connection" -> urlConnection();
            case "tomcat" -> jdk("http", Servers.TOMCAT_PORT);
            case "tomcat-nio2" -> jdk("http", Servers.TOMCAT_NIO2_PORT);
            case "jetty-server" -> jdk("https", Servers.JETTY_PORT);
            case "jetty-client" -> jetty();
            case "reactor" -> reactorNetty();
            case "vertx" -> vertx();
            case "jmx" -> jmx();
            default -> throw new IllegalArgumentException("unknown exchange " + name);
        };
    }

    private String jdk(String scheme, int port) throws Exception {
        var request = HttpRequest.newBuilder(uri(scheme, port))
                .POST(BodyPublishers.ofString(body))
                .build();
        var client = HttpClient.newHttpClient();
        // The second request reuses the connection.
        client.send(request, BodyHandlers.discarding());
        var response = client.send(request, BodyHandlers.ofString());
        return describe(response.body(), response.headers().firstValue("Peer").orElseThrow()) + " over "
                + response.version();
    }

    private String urlConnection() throws Exception {
        var connection =
                (HttpURLConnection) uri("http", Servers.JDK_PORT).toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(UTF_8));
        return describe(
                new String(connection.getInputStream().readAllBytes(), UTF_8), connection.getHeaderField("Peer"));
    }

    private String jetty() throws Exception {
        try (var client =
                new org.eclipse.jetty.client.HttpClient(new HttpClientTransportOverHTTP2(new HTTP2Client()))) {
            client.start();
            var response = client.POST(uri("https", Servers.JETTY_PORT))
                    .body(new StringRequestContent(body))
                    .send();
            return describe(response.getContentAsString(), response.getHeaders().get("Peer")) + " over "
                    + response.getVersion().name();
        }
    }

    /** By default, Reactor Netty uses Netty's native transport and Netty's DNS client. */
    private String reactorNetty() {
        return reactor.netty.http.client.HttpClient.create()
                .post()
                .uri(uri("http", Servers.REACTOR_PORT))
                .send(ByteBufFlux.fromString(Mono.just(body)))
                .responseSingle((response, content) -> content.asString()
                        .map(echo -> describe(echo, response.responseHeaders().get("Peer"))))
                .block();
    }

    /** Vert.x uses Netty's DNS client with its own hosts file. */
    private String vertx() {
        var client = Vertx.vertx().createHttpClient();
        return client.request(HttpMethod.POST, Servers.VERTX_PORT, host, "/")
                .compose(request -> request.send(body)
                        .compose(response ->
                                response.body().map(echo -> describe(echo.toString(), response.getHeader("Peer")))))
                .await();
    }

    private String jmx() throws Exception {
        var url = new JMXServiceURL(
                "service:jmx:rmi:///jndi/rmi://" + host + ":" + Servers.RMI_REGISTRY_PORT + "/jmxrmi");
        try (var connector = JMXConnectorFactory.connect(url)) {
            var runtime = new ObjectName(ManagementFactory.RUNTIME_MXBEAN_NAME);
            return "process " + connector.getMBeanServerConnection().getAttribute(runtime, "Pid");
        }
    }

    private URI uri(String scheme, int port) {
        return URI.create(scheme + "://" + host + ":" + port + "/");
    }

    private String describe(String echo, String peer) {
        return (echo.equals(body) ? "echoed" : "corrupted") + " to " + peer;
    }
}
