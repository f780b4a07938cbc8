package io.dunlin.node.sockets;

import static io.dunlin.node.sockets.Transcript.LONG_MILLIS;
import static io.dunlin.node.sockets.Transcript.SHORT_MILLIS;

import io.dunlin.node.Endpoint;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Runs a seeded sequence of operations on some UDP sockets. Each datagram is received before the next one is sent, and goes only to a port that the scenario holds. */
final class UdpScenario implements AutoCloseable {
    /** Sizes around the MTU, the size of a fragment, and the maximum of each IP version. */
    private static final List<Integer> SIZES =
            List.of(0, 1, 1402, 1403, 1422, 1423, 2792, 2840, 8000, 65_487, 65_507, 65_508, 65_527, 65_528);

    /** The operations common to {@link DatagramSocket} and {@link OverlayDatagramSocket}. */
    interface Port {
        InetSocketAddress address();

        void connect(InetSocketAddress remote) throws IOException;

        void send(byte[] data, InetSocketAddress receiver) throws IOException;

        OverlayDatagramSocket.Datagram receive(int timeoutMillis) throws IOException;

        void close();
    }

    interface Host {
        Port open(int port) throws IOException;
    }

    private final List<Host> hosts;
    private final Random random;
    private final Transcript transcript = new Transcript();
    private final List<Port> ports = new ArrayList<>();
    private final List<Port> open = new ArrayList<>();
    private final Set<Integer> usedNumbers = new HashSet<>();
    private final Map<Port, Host> hostOf = new HashMap<>();
    private final Map<Port, Port> peerOf = new HashMap<>();

    /** The senders and receivers of datagrams that no socket took, whose ICMP errors may still be in flight. */
    private final Set<List<Port>> unheard = new HashSet<>();

    UdpScenario(List<Host> hosts, long seed) {
        this.hosts = hosts;
        this.random = new Random(seed);
    }

    static Host ofJdk(InetAddress address) {
        return number -> {
            var socket = new DatagramSocket(number, address);
            var local = new InetSocketAddress(address, socket.getLocalPort());
            return new Port() {
                @Override
                public InetSocketAddress address() {
                    return local;
                }

                @Override
                public void connect(InetSocketAddress remote) throws IOException {
                    socket.connect(remote);
                }

                @Override
                public void send(byte[] data, InetSocketAddress receiver) throws IOException {
                    try {
                        socket.send(new DatagramPacket(data, data.length, receiver));
                    } catch (IOException e) {
                        // For an oversized datagram the JDK throws IOException if connected, and else SocketException.
                        throw e.getClass() == IOException.class ? new SocketException(e) : e;
                    }
                }

                @Override
                public OverlayDatagramSocket.Datagram receive(int timeoutMillis) throws IOException {
                    var packet = new DatagramPacket(new byte[1 << 16], 1 << 16);
                    socket.setSoTimeout(timeoutMillis);
                    socket.receive(packet);
                    return new OverlayDatagramSocket.Datagram(
                            (InetSocketAddress) packet.getSocketAddress(),
                            ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
                }

                @Override
                public void close() {
                    socket.close();
                }
            };
        };
    }

    static Host ofOverlay(Endpoint endpoint, InetAddress address) {
        return number -> {
            OverlayDatagramSocket socket = endpoint.datagramSocket(number);
            return new Port() {
                @Override
                public InetSocketAddress address() {
                    return new InetSocketAddress(address, socket.localPort());
                }

                @Override
                public void connect(InetSocketAddress remote) throws IOException {
                    socket.connect(remote);
                }

                @Override
                public void send(byte[] data, InetSocketAddress receiver) throws IOException {
                    socket.send(data, receiver);
                }

                @Override
                public OverlayDatagramSocket.Datagram receive(int timeoutMillis) throws IOException {
                    return socket.receive(Duration.ofMillis(timeoutMillis));
                }

                @Override
                public void close() {
                    socket.close();
                }
            };
        };
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String name(Port port) {
        return "port" + ports.indexOf(port);
    }

    List<String> run(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            if (open.size() < 3) {
                Host host = any(hosts);
                Port opened = openNewPort(host);
                ports.add(opened);
                open.add(opened);
                hostOf.put(opened, host);
            } else {
                step(random.nextInt(5) == 0 ? any(ports) : any(open), any(open));
            }
        }
        return transcript.lines();
    }

    /** A socket may still be connected to the number of a closed port, so no number is used twice. */
    private Port openNewPort(Host host) throws IOException {
        Port opened = host.open(0);
        while (!usedNumbers.add(opened.address().getPort())) {
            opened.close();
            opened = host.open(0);
        }
        return opened;
    }

    private void step(Port port, Port other) {
        switch (random.nextInt(16)) {
            case 0 -> {
                port.close();
                open.remove(port);
            }
            case 1 -> {
                int number = random.nextBoolean() ? other.address().getPort() : 65_536;
                transcript.run(
                        "open a taken or illegal port",
                        () -> hostOf.getOrDefault(other, hosts.getFirst())
                                .open(number)
                                .close());
            }
            case 2 -> {
                // A second peer could admit a datagram that is still in flight, and a first one an ICMP error.
                if (!peerOf.containsKey(port) && !unheard.contains(List.of(port, other))) {
                    transcript.run(name(port) + " connect to " + name(other), () -> port.connect(other.address()));
                    peerOf.put(port, other);
                }
            }
            case 3 -> {
                var nowhere = new InetSocketAddress(other.address().getAddress(), 0);
                if (!peerOf.containsKey(port)) {
                    transcript.run(name(port) + " send to port 0", () -> port.send(new byte[1], nowhere));
                    transcript.run(name(port) + " connect to port 0", () -> port.connect(nowhere));
                }
            }
            case 4 -> transcript.call(name(port) + " receive", () -> port.receive(SHORT_MILLIS));
            case 5 -> {
                boolean isVirtual = random.nextBoolean();
                transcript.callInterrupted(
                        name(port) + " receive", isVirtual, () -> port.receive(isVirtual ? LONG_MILLIS : SHORT_MILLIS));
                if (isVirtual) {
                    open.remove(port);
                }
            }
            default -> transfer(port, peerOf.getOrDefault(port, other));
        }
    }

    private void transfer(Port from, Port to) {
        // A datagram that no socket takes causes an ICMP error, and kernels limit or suppress those.
        if (!open.contains(to) || !peerOf.getOrDefault(to, from).equals(from) && peerOf.containsKey(from)) {
            return;
        }
        boolean isHeard = peerOf.getOrDefault(to, from).equals(from);
        if (!isHeard) {
            unheard.add(List.of(from, to));
        }
        var data = new byte[random.nextBoolean() ? any(SIZES) : random.nextInt(66_000)];
        random.nextBytes(data);
        if (data.length == 0 && peerOf.containsKey(from)) {
            return; // A connected DatagramSocket silently drops an empty datagram.
        }
        if (transcript.run(name(from) + " send " + data.length, () -> from.send(data, to.address()))) {
            transcript.call(name(to) + " receive", () -> {
                var datagram = to.receive(isHeard ? LONG_MILLIS : SHORT_MILLIS);
                return List.of(datagram.sender().equals(from.address()), Arrays.equals(datagram.toBytes(), data));
            });
        }
    }

    @Override
    public void close() {
        ports.forEach(Port::close);
    }
}
