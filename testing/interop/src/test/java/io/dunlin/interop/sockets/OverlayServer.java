package io.dunlin.interop.sockets;

import static io.dunlin.interop.sockets.Steps.greeting;
import static io.dunlin.interop.sockets.Steps.step;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import javax.net.ssl.SSLServerSocketFactory;

/** The peer of {@link OverlayScenarios}. It runs with {@code listen=overlay} until its standard input ends. */
public final class OverlayServer {
    static final int ECHO = 7000;
    static final int UNUSED = 7001;
    static final int SOCKS = 1080;
    static final int HTTP = 8080;
    static final int TLS = 8443;

    /** A port on which this program connects back to its client, at the port that the client sends. */
    static final int CALL_BACK = 7002;

    private OverlayServer() {}

    public static void main(String[] arguments) throws IOException {
        Servers.serve(new ServerSocket(ECHO), OverlayServer::tellAddress);
        Servers.serve(new DatagramSocket(ECHO), "overlay", packet -> {});
        Servers.serve(new ServerSocket(SOCKS), Servers::socks);
        Servers.serve(new ServerSocket(HTTP), Servers::http);
        Servers.serve(SSLServerSocketFactory.getDefault().createServerSocket(TLS), OverlayServer::tellAddress);
        Servers.serve(new ServerSocket(CALL_BACK), peer -> {
            int port = Integer.parseInt(Steps.readLine(peer));
            Steps.writeLine(peer, Steps.outcome(() -> greeting(new Socket(peer.getInetAddress(), port))));
        });
        Registry registry = LocateRegistry.createRegistry(Registry.REGISTRY_PORT);
        registry.rebind("itself", registry);

        InetAddress loopback = InetAddress.getLoopbackAddress();
        step("own listener", () -> greeting(new Socket(loopback, ECHO)));
        step("own listener at another loopback address", () -> greeting(new Socket("127.0.0.2", ECHO)));
        step(
                "own listener from a channel",
                () -> greeting(SocketChannel.open(new InetSocketAddress(loopback, ECHO))
                        .socket()));
        try (ServerSocketChannel channel = ServerSocketChannel.open().bind(null)) {
            int port = Servers.serve(channel.socket(), OverlayServer::tellAddress);
            step("own channel", () -> greeting(new Socket(loopback, port)));
        }
        System.out.println("serving at " + InetAddress.getLocalHost().getHostAddress());
        System.in.readAllBytes();
        System.exit(0);
    }

    private static void tellAddress(Socket peer) throws IOException {
        Steps.writeLine(peer, "overlay sees " + peer.getInetAddress().getHostAddress());
    }
}
