package io.dunlin.interop.sockets;

import static io.dunlin.interop.sockets.Steps.step;
import static java.net.InetAddress.ofLiteral;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Objects;

/** Under the agent, answers multicasts and broadcasts ({@code responder}), or sends them ({@code seeker HOST_INTERFACE}). */
@SuppressWarnings("deprecation")
final class MulticastPeer {
    private static final InetAddress GROUP = ofLiteral("239.1.2.3");
    private static final InetAddress IPV6_GROUP = ofLiteral("ff02::1:206");
    private static final int SOCKET_PORT = 7100;
    private static final int CHANNEL_PORT = 7101;
    private static final int RESEND_MILLIS = 100;

    private MulticastPeer() {}

    public static void main(String[] arguments) throws IOException {
        NetworkInterface overlay = NetworkInterface.getByInetAddress(InetAddress.getLocalHost());
        if (arguments[0].equals("responder")) {
            respond(overlay);
        } else {
            seek(overlay, arguments[1]);
        }
    }

    private static void respond(NetworkInterface overlay) throws IOException {
        var socket = new MulticastSocket(SOCKET_PORT);
        socket.joinGroup(GROUP);
        socket.joinGroup(IPV6_GROUP);
        DatagramChannel channel =
                DatagramChannel.open(StandardProtocolFamily.INET).bind(new InetSocketAddress(GROUP, CHANNEL_PORT));
        channel.join(GROUP, overlay);
        new Thread(() -> answer(socket, "socket")).start();
        new Thread(() -> answer(channel.socket(), "channel")).start();
        System.out.println("responding");
    }

    private static void answer(DatagramSocket socket, String name) {
        step(name, () -> {
            while (true) {
                var request = new DatagramPacket(new byte[1], 1);
                socket.receive(request);
                byte[] reply = name.getBytes(UTF_8);
                socket.send(new DatagramPacket(reply, reply.length, request.getSocketAddress()));
            }
        });
    }

    private static void seek(NetworkInterface overlay, String hostInterface) throws IOException {
        InetAddress broadcast = overlay.getInterfaceAddresses().stream()
                .filter(address -> address.getAddress() instanceof Inet4Address)
                .map(InterfaceAddress::getBroadcast)
                .findFirst()
                .orElseThrow();
        step("interface", () -> List.of(overlay.getName(), overlay.supportsMulticast(), broadcast.getHostAddress()));
        step(
                "listed",
                () -> NetworkInterface.networkInterfaces()
                        .map(NetworkInterface::getName)
                        .toList());
        step("the host's by name", () -> NetworkInterface.getByName(hostInterface) != null);
        step("group", () -> ask(new DatagramSocket(), GROUP, SOCKET_PORT));
        step("IPv6 group", () -> ask(new DatagramSocket(), IPV6_GROUP, SOCKET_PORT));
        step("subnet broadcast", () -> ask(new DatagramSocket(), broadcast, SOCKET_PORT));
        step("limited broadcast", () -> ask(new DatagramSocket(), ofLiteral("255.255.255.255"), SOCKET_PORT));

        var socket = new MulticastSocket();
        socket.setInterface(InetAddress.getLocalHost());
        step(
                "chosen interface",
                () -> List.of(
                        socket.getNetworkInterface().getName(),
                        socket.getOption(StandardSocketOptions.IP_MULTICAST_IF).getName(),
                        socket.getInterface().equals(InetAddress.getLocalHost())));
        step("group on that interface", () -> ask(socket, GROUP, CHANNEL_PORT));
    }

    /** Repeats a request until it is answered, because memberships take a moment to reach this node. */
    private static String ask(DatagramSocket socket, InetAddress to, int port) throws IOException {
        try (socket) {
            socket.setSoTimeout(RESEND_MILLIS);
            for (int waited = 0; ; waited += RESEND_MILLIS) {
                socket.send(new DatagramPacket(new byte[1], 1, to, port));
                var reply = new DatagramPacket(new byte[100], 100);
                try {
                    socket.receive(reply);
                    return new String(reply.getData(), 0, reply.getLength(), UTF_8) + " of "
                            + Objects.requireNonNull(reply.getAddress()).getHostName();
                } catch (SocketTimeoutException e) {
                    if (waited > Steps.LONG_MILLIS) {
                        throw e;
                    }
                }
            }
        }
    }
}
