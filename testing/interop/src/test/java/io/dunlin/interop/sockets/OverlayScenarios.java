package io.dunlin.interop.sockets;

import static io.dunlin.interop.sockets.OverlayServer.CALL_BACK;
import static io.dunlin.interop.sockets.OverlayServer.ECHO;
import static io.dunlin.interop.sockets.OverlayServer.HTTP;
import static io.dunlin.interop.sockets.OverlayServer.SOCKS;
import static io.dunlin.interop.sockets.OverlayServer.TLS;
import static io.dunlin.interop.sockets.OverlayServer.UNUSED;
import static io.dunlin.interop.sockets.Steps.LONG_MILLIS;
import static io.dunlin.interop.sockets.Steps.disturbed;
import static io.dunlin.interop.sockets.Steps.greeting;
import static io.dunlin.interop.sockets.Steps.outcome;
import static io.dunlin.interop.sockets.Steps.step;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_QUICKACK;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import java.util.HashMap;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;

/** Uses sockets on the overlay, while the JVM's proxies and the overlay's addresses on the host lead to a decoy. */
@SuppressWarnings("AddressSelection") // Programs connect by name.
public final class OverlayScenarios {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final InetAddress WILDCARD = new InetSocketAddress(0).getAddress();

    private final InetAddress own = InetAddress.getLocalHost();
    private final InetAddress server = InetAddress.getByName("server");

    private OverlayScenarios() throws IOException {}

    public static void main(String[] arguments) throws IOException {
        var scenarios = new OverlayScenarios();
        System.out.println("started at " + scenarios.own.getHostAddress());
        System.in.read();
        scenarios.clients();
        scenarios.proxies();
        scenarios.installedSelector();
        scenarios.boundClients();
        scenarios.listeners();
        scenarios.datagrams();
        System.out.println("waiting for the server's end");
        System.in.read();
        step("dead server", () -> {
            try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(scenarios.server, ECHO), 500);
                return "connected";
            } catch (IOException e) {
                return "fails"; // The exception depends on whether the cluster has noticed.
            }
        });
        ClosedNodeScenarios.run(new InetSocketAddress(scenarios.server, ECHO));
    }

    private void clients() {
        step("by name", () -> greeting(new Socket("server", ECHO)));
        step("closed port", () -> greeting(new Socket(server, UNUSED)));
        step("TLS", () -> greeting(SSLSocketFactory.getDefault().createSocket("server", TLS)));
        step(
                "RMI",
                () -> List.of(((Registry) LocateRegistry.getRegistry("server").lookup("itself")).list()));
        step("options move to the overlay", () -> {
            try (var socket = new Socket()) {
                socket.setSoTimeout(20);
                socket.setTcpNoDelay(true);
                socket.setOption(TCP_KEEPIDLE, 11).setOption(TCP_QUICKACK, true);
                socket.connect(new InetSocketAddress(server, HTTP));
                return List.of(
                        socket.getTcpNoDelay(),
                        socket.getOption(TCP_KEEPIDLE),
                        socket.getOption(TCP_QUICKACK),
                        socket.getInetAddress().getHostName(),
                        outcome(socket.getInputStream()::read),
                        finishRequest(socket));
            }
        });
    }

    private static String finishRequest(Socket socket) throws IOException {
        Steps.writeLine(socket, "GET /\r\n");
        return greeting(socket);
    }

    private void proxies() {
        step("http.proxyHost by name", () -> HostScenarios.get("http://server:" + HTTP + "/"));
        step("http.proxyHost by address", () -> HostScenarios.get("http://" + server.getHostAddress() + ":" + HTTP));
        step(
                "selector for other names",
                () -> ProxySelector.getDefault()
                        .select(URI.create("http://service.invalid/"))
                        .get(0)
                        .type());
        step("name left to the proxy", () -> connect(new Socket(), InetSocketAddress.createUnresolved("server", ECHO)));
        step("overlay address under a name of the host", () -> {
            InetAddress alias = InetAddress.getByAddress("service.invalid", server.getAddress());
            return greeting(new Socket(alias, ECHO));
        });
        step("explicit proxy on the overlay", () -> {
            var proxy = new Proxy(Proxy.Type.SOCKS, new InetSocketAddress(server, SOCKS));
            return connect(new Socket(proxy), new InetSocketAddress(server, UNUSED));
        });
    }

    /** Installs a default selector that sends everything to the decoy. */
    private void installedSelector() {
        ProxySelector original = ProxySelector.getDefault();
        ProxySelector installed = ProxySelector.of(new InetSocketAddress(LOOPBACK, Decoy.PROXY));
        ProxySelector.setDefault(installed);
        String url = "http://server:" + HTTP + "/";
        step("the program sees its selector", () -> installed.equals(ProxySelector.getDefault()));
        step("HttpURLConnection with that selector", () -> HostScenarios.get(url));
        step(
                "HttpClient with that selector",
                () -> HttpClient.newHttpClient()
                        .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
                        .body()
                        .strip());
        ProxySelector.setDefault(original);
    }

    private static String connect(Socket socket, InetSocketAddress remote) throws IOException {
        socket.connect(remote, LONG_MILLIS);
        return greeting(socket);
    }

    private void boundClients() {
        int port = 7100;
        for (InetAddress local : List.of(WILDCARD, own, LOOPBACK)) {
            for (InetAddress remote : List.of(server, LOOPBACK)) {
                int localPort = port++;
                step(local.getHostAddress() + " to " + remote.getHostAddress(), () -> {
                    var socket = new Socket(remote, ECHO, local, localPort);
                    return greeting(socket) + ", same port " + (socket.getLocalPort() == localPort);
                });
            }
        }
        step("wildcard destination", () -> greeting(new Socket(WILDCARD, ECHO)));
    }

    private String callBack(int port) throws IOException {
        var socket = new Socket(server, CALL_BACK);
        Steps.writeLine(socket, String.valueOf(port));
        return greeting(socket);
    }

    private void listeners() throws IOException {
        for (InetAddress local : List.of(WILDCARD, own, LOOPBACK)) {
            try (var listener = new ServerSocket(0, 50, local)) {
                int port = Servers.serve(
                        listener,
                        peer -> Steps.writeLine(peer, peer.getLocalAddress().getHostAddress()));
                step("listener on " + local.getHostAddress() + " from the overlay", () -> callBack(port));
                step(
                        "listener on " + local.getHostAddress() + " from the host",
                        () -> greeting(new Socket(LOOPBACK, port)));
            }
        }
        try (var listener = new ServerSocket()) {
            step("port taken on the host", () -> {
                listener.bind(new InetSocketAddress(ECHO));
                return "bound";
            });
            step("the failed bind has left nothing", () -> callBack(ECHO) + ", " + isFreeOnOverlay(ECHO));
            listener.bind(new InetSocketAddress(7200));
            step("a dropped socket is closed", () -> {
                new Socket(own, 7200).setTcpNoDelay(true); // No variable may refer to the socket.
                return HostScenarios.awaitEndOfStream(listener.accept());
            });
            step("several threads accept from both sides", () -> acceptConcurrently(listener));
        }
        step("close frees the overlay's port", () -> isFreeOnOverlay(7200));
        step("port 0 avoids the overlay's ports", this::bindAmongTakenPorts);
        try (var listener = new ServerSocket(0, 50, own)) {
            listener.setSoTimeout(20);
            step("accept timeout", listener::accept);
            listener.setSoTimeout(0);
            step("interrupted virtual accept", () -> disturbed(true, listener::accept, Thread::interrupt));
        }
    }

    private boolean isFreeOnOverlay(int port) throws IOException {
        try (var listener = new ServerSocket(port, 1, own)) {
            return listener.isBound();
        }
    }

    /** Takes a tenth of the ephemeral ports on the overlay, so that the host chooses some of them. */
    private boolean bindAmongTakenPorts() throws IOException {
        var taken = new HashMap<Integer, ServerSocket>();
        try {
            for (int port = 40_000; port < 43_000; port++) {
                taken.put(port, new ServerSocket(port, 1, own));
            }
            for (int i = 0; i < 200; i++) {
                try (ServerSocket listener = new ServerSocket().setOption(TCP_KEEPIDLE, 11)) {
                    listener.bind(null);
                    if (taken.containsKey(listener.getLocalPort()) || listener.getOption(TCP_KEEPIDLE) != 11) {
                        return false;
                    }
                }
            }
            return true;
        } finally {
            for (ServerSocket listener : taken.values()) {
                listener.close();
            }
        }
    }

    private int acceptConcurrently(ServerSocket listener) throws IOException {
        for (int i = 0; i < 4; i++) {
            Servers.serve(listener, peer -> Steps.writeLine(peer, Steps.readLine(peer)));
        }
        int answered = 0;
        for (int round = 0; round < 25; round++) {
            // All four are answered in reverse order only if four threads hold one connection each.
            var clients = new Socket[4];
            for (int i = 0; i < clients.length; i++) {
                clients[i] = new Socket((round >> i) % 2 == 0 ? own : LOOPBACK, listener.getLocalPort());
            }
            for (int i = clients.length - 1; i >= 0; i--) {
                Socket client = clients[i];
                Steps.writeLine(client, "hello");
                answered += greeting(client).equals("hello") ? 1 : 0;
            }
        }
        return answered;
    }

    private void datagrams() throws IOException {
        try (var socket = new DatagramSocket();
                var multicast = new MulticastSocket()) {
            step("datagram to the overlay", () -> exchange(socket, server, ECHO));
            step("datagram to the host", () -> exchange(socket, LOOPBACK, ECHO));
            step("datagram of a MulticastSocket", () -> exchange(multicast, server, ECHO));
            socket.connect(server, UNUSED);
            step("datagram to a closed port", () -> {
                try {
                    return exchange(socket, server, UNUSED);
                } catch (IOException e) {
                    return e.getClass().getSimpleName();
                }
            });
        }
    }

    private static String exchange(DatagramSocket socket, InetAddress remote, int port) throws IOException {
        socket.setSoTimeout(LONG_MILLIS);
        socket.send(new DatagramPacket(new byte[1], 1, remote, port));
        return HostScenarios.receive(socket, new DatagramPacket(new byte[100], 100));
    }
}
