package io.dunlin.interop.sockets;

import static io.dunlin.interop.sockets.Steps.LONG_MILLIS;
import static io.dunlin.interop.sockets.Steps.disturbed;
import static io.dunlin.interop.sockets.Steps.greeting;
import static io.dunlin.interop.sockets.Steps.outcome;
import static io.dunlin.interop.sockets.Steps.step;
import static java.net.InetAddress.ofLiteral;
import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.IP_TOS;
import static java.net.StandardSocketOptions.SO_RCVBUF;
import static java.net.StandardSocketOptions.SO_REUSEPORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Uses sockets on loopback. What it prints must not depend on whether the agent is present. */
public final class HostScenarios {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final InetAddress WILDCARD = new InetSocketAddress(0).getAddress();

    private static @Nullable ServerSocket earlyListener;

    private HostScenarios() {}

    /** Runs as another agent before Dunlin's, and opens a listener as a metrics exporter does. */
    public static void premain(String arguments) throws IOException {
        earlyListener = new ServerSocket(0, 1, LOOPBACK);
    }

    @SuppressWarnings("deprecation")
    public static void main(String[] arguments) throws IOException {
        int early = Servers.serve(Objects.requireNonNull(earlyListener), peer -> Steps.writeLine(peer, "early"));
        step("listener of an earlier agent", () -> greeting(new Socket(LOOPBACK, early)));
        clients();
        for (InetAddress local : List.of(LOOPBACK, WILDCARD)) {
            listeners(local);
            connections(local);
            datagrams(local);
        }
        proxies();
        step("the factories are still free", () -> {
            Socket.setSocketImplFactory(() -> {
                throw new IllegalStateException("the program's factory");
            });
            return new Socket();
        });
    }

    private interface Options {
        Object get(SocketOption<?> option) throws IOException;
    }

    private static String describe(Set<SocketOption<?>> supported, Options options) {
        var values = new TreeMap<String, String>();
        supported.forEach(option -> values.put(option.name(), outcome(() -> options.get(option))));
        return values.toString();
    }

    private static Socket connect(ServerSocket listener) throws IOException {
        return new Socket(LOOPBACK, listener.getLocalPort());
    }

    private static void clients() throws IOException {
        try (var socket = new Socket()) {
            step("client options", () -> describe(socket.supportedOptions(), socket::getOption));
            step("invalid value", () -> socket.setOption(IP_TOS, 256));
            step("unsupported option", () -> socket.setOption(IP_MULTICAST_TTL, 1));
            step("buffer size", () -> socket.setOption(SO_RCVBUF, 1).getReceiveBufferSize());
            socket.bind(new InetSocketAddress(LOOPBACK, 0));
            step("refused", () -> new Socket(LOOPBACK, socket.getLocalPort()));
            step("port in use", () -> new ServerSocket(socket.getLocalPort(), 1, LOOPBACK));
        }
        step("foreign address", () -> new ServerSocket(0, 1, ofLiteral("203.0.113.9")));
        step("unresolved", () -> {
            new Socket().connect(InetSocketAddress.createUnresolved("service.invalid", 80));
            return "connected";
        });
    }

    private static void listeners(InetAddress local) throws IOException {
        String on = " on " + local.getHostAddress();
        try (var listener = new ServerSocket(0, 2, local)) {
            step("listener options" + on, () -> describe(listener.supportedOptions(), listener::getOption));
            step("address" + on, listener::getInetAddress);
            step("backlog" + on, () -> fillBacklog(listener));
        }
        try (var listener = new ServerSocket(0, 50, local)) {
            listener.setSoTimeout(20);
            step("accept timeout" + on, () -> listener.getSoTimeout() + " " + outcome(listener::accept));
            listener.setSoTimeout(0);
            step(
                    "interrupted platform accept" + on,
                    () -> disturbed(false, () -> listener.accept().getSoTimeout(), thread -> {
                        thread.interrupt();
                        connect(listener).close();
                    }));
            step(
                    "interrupted virtual accept" + on,
                    () -> disturbed(true, listener::accept, Thread::interrupt) + ", closed " + listener.isClosed());
        }
        for (boolean isVirtual : List.of(false, true)) {
            var listener = new ServerSocket(0, 50, local);
            step("close during accept" + on, () -> disturbed(isVirtual, listener::accept, blocked -> listener.close()));
        }
        step("the port is free after close" + on, () -> rebindRepeatedly(local));
        step("a pending connection is reset" + on, () -> {
            ServerSocket listener = afterTimeout(new ServerSocket(0, 50, local));
            try (Socket client = connect(listener)) {
                listener.close();
                return greeting(client);
            }
        });
        step("a dropped listener is closed" + on, () -> {
            int port = afterTimeout(new ServerSocket(0, 50, local)).getLocalPort();
            return Steps.afterCollection(() -> isFree(local, port));
        });
        step("shared port" + on, () -> {
            try (ServerSocket first = new ServerSocket().setOption(SO_REUSEPORT, true);
                    ServerSocket second = new ServerSocket().setOption(SO_REUSEPORT, true)) {
                first.bind(new InetSocketAddress(local, 0));
                second.bind(first.getLocalSocketAddress());
                return first.getLocalPort() == second.getLocalPort();
            }
        });
    }

    /** Returns how many connections a listener queues. Only the one that is expected to fail has a short timeout. */
    private static String fillBacklog(ServerSocket listener) throws IOException {
        var clients = new ArrayList<Socket>();
        try {
            for (int timeout : List.of(LONG_MILLIS, LONG_MILLIS, LONG_MILLIS, 200)) {
                clients.add(new Socket());
                clients.get(clients.size() - 1)
                        .connect(new InetSocketAddress(LOOPBACK, listener.getLocalPort()), timeout);
            }
            return "unlimited";
        } catch (SocketTimeoutException e) {
            return clients.size() - 1 + " " + e.getMessage() + ", closed "
                    + clients.get(clients.size() - 1).isClosed();
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static ServerSocket afterTimeout(ServerSocket listener) throws IOException {
        listener.setSoTimeout(1);
        try {
            throw new IllegalStateException("unexpected " + listener.accept());
        } catch (SocketTimeoutException expected) {
            return listener;
        }
    }

    private static boolean isFree(InetAddress local, int port) throws IOException {
        try {
            new ServerSocket(port, 1, local).close();
            return true;
        } catch (BindException e) {
            return false;
        }
    }

    private static boolean rebindRepeatedly(InetAddress local) throws IOException {
        int port = 0;
        for (int i = 0; i < 50; i++) {
            try (ServerSocket listener = afterTimeout(new ServerSocket(port, 1, local))) {
                port = listener.getLocalPort();
            }
        }
        return true;
    }

    private static void connections(InetAddress local) throws IOException {
        String on = " on " + local.getHostAddress();
        try (var listener = new ServerSocket(0, 50, local)) {
            listener.setReceiveBufferSize(10_000);
            try (Socket client = connect(listener);
                    Socket server = listener.accept()) {
                step("accepted" + on, () -> server.getInetAddress() + " " + server.getReceiveBufferSize());
                server.setSoTimeout(20);
                step("read timeout" + on, () -> server.getInputStream().read());
                server.setSoTimeout(0);
                server.setOOBInline(true);
                step(
                        "interrupted platform read of urgent data" + on,
                        () -> disturbed(false, server.getInputStream()::read, thread -> {
                            thread.interrupt();
                            client.sendUrgentData(7);
                        }));
                client.shutdownOutput();
                step("half close" + on, () -> server.getInputStream().read());
                step(
                        "interrupted virtual read" + on,
                        () -> disturbed(true, client.getInputStream()::read, Thread::interrupt) + ", closed "
                                + client.isClosed());
            }
            step("reset" + on, () -> {
                Socket client = connect(listener);
                try (Socket server = listener.accept()) {
                    server.setSoLinger(true, 0);
                }
                return greeting(client);
            });
            step("a dropped socket is closed" + on, () -> {
                connect(listener);
                return awaitEndOfStream(listener.accept());
            });
        }
    }

    static String awaitEndOfStream(Socket socket) throws Exception {
        try (socket) {
            socket.setSoTimeout(20);
            return Steps.afterCollection(() -> {
                try {
                    return socket.getInputStream().read() < 0;
                } catch (SocketTimeoutException e) {
                    return false;
                }
            });
        }
    }

    @SuppressWarnings("try") // Closing the socket is the disturbance.
    private static void datagrams(InetAddress local) throws IOException {
        String on = " on " + local.getHostAddress();
        var packet = new DatagramPacket(new byte[8], 8);
        try (var server = new DatagramSocket(0, local);
                var client = new DatagramSocket()) {
            var target = new InetSocketAddress(LOOPBACK, server.getLocalPort());
            step("datagram options" + on, () -> describe(server.supportedOptions(), server::getOption));
            step("datagram channel" + on, server::getChannel);
            for (String text : List.of("a", "longer", "longer than the packet")) {
                step("datagram" + on, () -> {
                    client.send(new DatagramPacket(text.getBytes(UTF_8), text.length(), target));
                    return receive(server, packet);
                });
            }
            server.setSoTimeout(20);
            step("receive timeout" + on, () -> receive(server, packet));
            server.setSoTimeout(0);
            step(
                    "interrupted platform receive" + on,
                    () -> disturbed(false, () -> receive(server, packet), thread -> {
                        thread.interrupt();
                        client.send(new DatagramPacket(new byte[] {'x'}, 1, target));
                    }));
            step(
                    "interrupted virtual receive" + on,
                    () -> disturbed(true, () -> receive(server, packet), Thread::interrupt) + ", closed "
                            + server.isClosed());
        }
        try (var multicast = new MulticastSocket(new InetSocketAddress(local, 0))) {
            step("multicast options" + on, () -> describe(multicast.supportedOptions(), multicast::getOption));
            step(
                    "close during receive" + on,
                    () -> disturbed(false, () -> receive(multicast, packet), blocked -> multicast.close()));
        }
    }

    static String receive(DatagramSocket socket, DatagramPacket packet) throws IOException {
        socket.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), UTF_8) + " from "
                + packet.getAddress().getHostAddress();
    }

    private static void proxies() throws IOException {
        int socks = Servers.serve(new ServerSocket(0, 50, LOOPBACK), Servers::socks);
        int http = Servers.serve(new ServerSocket(0, 50, LOOPBACK), Servers::http);
        var service = InetSocketAddress.createUnresolved("service.invalid", 80);
        step("explicit SOCKS proxy", () -> {
            var socket = new Socket(new Proxy(Proxy.Type.SOCKS, new InetSocketAddress(LOOPBACK, socks)));
            socket.connect(service);
            return socket.getPort() + " " + greeting(socket);
        });
        step("explicit HTTP proxy", () -> {
            var socket = new Socket(new Proxy(Proxy.Type.HTTP, new InetSocketAddress(LOOPBACK, http)));
            socket.connect(service);
            Steps.writeLine(socket, "hello");
            return greeting(socket);
        });
        System.setProperty("socksProxyHost", LOOPBACK.getHostAddress());
        System.setProperty("socksProxyPort", String.valueOf(socks));
        step("socksProxyHost", () -> {
            var socket = new Socket();
            socket.connect(service);
            return greeting(socket);
        });
        System.setProperty("http.proxyHost", LOOPBACK.getHostAddress());
        System.setProperty("http.proxyPort", String.valueOf(http));
        step("http.proxyHost", () -> get("http://service.invalid/"));
        System.clearProperty("http.proxyHost");
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(LOOPBACK, http)));
        step("installed selector", () -> get("http://service.invalid/"));
        ProxySelector.setDefault(null);
        step("no selector", () -> get("http://" + LOOPBACK.getHostAddress() + ":" + http + "/"));
    }

    static String get(String url) throws IOException {
        try (var in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8).strip();
        }
    }
}
