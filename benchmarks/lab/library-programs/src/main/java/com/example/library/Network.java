package com.example.library;

import io.dunlin.overlay.Overlay;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.HexFormat;
import java.util.Optional;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSocketFactory;

/** The sockets of one way, and the server's address on them. With TLS, the provider's channels are still unencrypted. */
record Network(
        SocketFactory sockets,
        ServerSocketFactory listeners,
        SelectorProvider provider,
        InetAddress server,
        Optional<Overlay> overlay) {
    static final String SERVICE = "calls";

    static Network of(String kind, String own, String server) throws IOException {
        return switch (kind) {
            case "plain" -> kernel(SocketFactory.getDefault(), ServerSocketFactory.getDefault(), server);
            case "tls" -> kernel(SSLSocketFactory.getDefault(), SSLServerSocketFactory.getDefault(), server);
            case "overlay" -> overlay(own, server);
            default ->
                throw new IllegalArgumentException("unknown kind \"" + kind + "\": expected plain, tls or overlay");
        };
    }

    private static Network kernel(SocketFactory sockets, ServerSocketFactory listeners, String server) {
        return new Network(
                sockets, listeners, SelectorProvider.provider(), InetAddress.ofLiteral(server), Optional.empty());
    }

    private static Network overlay(String own, String server) throws IOException {
        boolean isServer = own.equals(server);
        var builder = Overlay.named(isServer ? "server" : "client")
                .address(own)
                .key(HexFormat.of().parseHex(System.getenv("LAB_KEY")));
        Overlay overlay = (isServer ? builder.service(SERVICE) : builder.join(server)).start();
        return new Network(
                overlay.socketFactory(),
                overlay.serverSocketFactory(),
                overlay.selectorProvider(),
                overlay.resolve("server").getFirst(),
                Optional.of(overlay));
    }

    boolean usesTls() {
        return sockets instanceof SSLSocketFactory;
    }
}
