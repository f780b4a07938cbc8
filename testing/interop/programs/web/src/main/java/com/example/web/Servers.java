package com.example.web;

import com.sun.net.httpserver.HttpServer;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.rmi.registry.LocateRegistry;
import javax.management.remote.JMXConnectorServerFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Starts the servers that the arguments name, on the wildcard address. Each HTTP server returns the body of the request,
 * and the client's address in the header {@code Peer}.
 */
public final class Servers {
    static final int JDK_PORT = 8001;
    static final int TOMCAT_PORT = 8002;
    static final int TOMCAT_NIO2_PORT = 8003;
    static final int JETTY_PORT = 8004;
    static final int REACTOR_PORT = 8005;
    static final int VERTX_PORT = 8006;
    static final int RMI_REGISTRY_PORT = 8007;
    static final int JMX_PORT = 8008;

    private Servers() {}

    public static void main(String[] names) {
        for (String name : names) {
            try {
                start(name);
            } catch (Exception e) {
                // The servers that have started would keep the JVM alive.
                e.printStackTrace();
                System.exit(1);
            }
        }
        System.out.println("listening");
    }

    private static void start(String name) throws Exception {
        switch (name) {
            case "jdk" -> startJdk();
            case "spring" -> SpringServer.start();
            case "jetty" -> JettyServer.listen();
            case "reactor" -> startReactorNetty();
            case "vertx" -> startVertx();
            case "jmx" -> startJmx();
            default -> throw new IllegalArgumentException("unknown server " + name);
        }
    }

    private static void startJdk() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(JDK_PORT), 0);
        server.createContext("/", exchange -> {
            byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders()
                    .add("Peer", exchange.getRemoteAddress().getAddress().getHostAddress());
            exchange.sendResponseHeaders(200, body.length);
            try (OutputStream out = exchange.getResponseBody()) {
                out.write(body);
            }
        });
        server.start();
    }

    private static void startReactorNetty() {
        reactor.netty.http.server.HttpServer.create()
                .port(REACTOR_PORT)
                .handle((request, response) -> {
                    var peer = (InetSocketAddress) request.remoteAddress();
                    return response.header("Peer", peer.getAddress().getHostAddress())
                            .sendByteArray(request.receive().aggregate().asByteArray());
                })
                .bindNow();
    }

    private static void startVertx() {
        Vertx.vertx()
                .createHttpServer()
                .requestHandler(request -> request.body()
                        .onSuccess(body -> request.response()
                                .putHeader("Peer", request.remoteAddress().hostAddress())
                                .end(body)))
                .listen(VERTX_PORT)
                .await();
    }

    /** The stub in the registry contains the address of {@code InetAddress.getLocalHost()}. */
    private static void startJmx() throws IOException {
        LocateRegistry.createRegistry(RMI_REGISTRY_PORT);
        var url = new JMXServiceURL("rmi", null, JMX_PORT, "/jndi/rmi://:" + RMI_REGISTRY_PORT + "/jmxrmi");
        JMXConnectorServerFactory.newJMXConnectorServer(url, null, ManagementFactory.getPlatformMBeanServer())
                .start();
    }
}
