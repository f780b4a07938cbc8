package io.dunlin.nio.differential;

import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.IP_TOS;
import static java.net.StandardSocketOptions.SO_BROADCAST;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_SNDBUF;
import static java.net.StandardSocketOptions.TCP_NODELAY;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Seeded operations on the datagram channels of two hosts, and on their sockets. */
final class DatagramScenario implements AutoCloseable {
    /** Ports are fixed and never reused, so that a datagram to a closed port cannot reach a later channel. */
    private static final int FIRST_PORT = 21_870;

    /** Keeps the overlay below its limit of 100 ICMP errors per second, which does not apply to the host's loopback. */
    private static final int MAX_SENDS = 95;

    private static final int MAX_CHANNELS = 40;
    private static final List<Integer> SIZES = List.of(0, 1, 100, 100, 1400, 3000);

    record Host(SelectorProvider provider, InetAddress address) {}

    /** A channel, the port that it is meant to bind, and a packet that its socket reuses. */
    private record Peer(String name, Host host, int port, DatagramChannel channel, DatagramPacket packet) {
        InetSocketAddress address() {
            return new InetSocketAddress(host.address(), port);
        }
    }

    private final List<Host> hosts;
    private final Dice dice;
    private final Transcript transcript;
    private final List<Peer> peers = new ArrayList<>();
    private final List<DatagramChannel> markers = new ArrayList<>();

    /** The channels that have replaced their peer. When they disconnect, the JDK fails to restore a wildcard address. */
    private final List<DatagramChannel> reconnected = new ArrayList<>();

    private int sends;

    DatagramScenario(List<Host> hosts, long seed, Transcript transcript) {
        this.hosts = hosts;
        this.dice = new Dice(new Random(seed));
        this.transcript = transcript;
    }

    void run(int steps) throws IOException {
        for (Host host : hosts) {
            markers.add(host.provider().openDatagramChannel().bind(new InetSocketAddress(host.address(), 0)));
        }
        open();
        for (int step = 0; step < steps; step++) {
            Peer peer = dice.recent(peers);
            int choice = dice.below(40);
            if (choice < 2 || (!peer.channel().isOpen() && choice < 10)) {
                open();
            } else if (choice < 13) {
                send(peer, dice.recent(peers));
            } else if (choice < 24) {
                receive(peer);
            } else if (choice < 28) {
                connect(peer, dice.recent(peers));
            } else if (choice < 31) {
                transcript.call(peer.name() + " ready", () -> readyOps(peer));
            } else if (choice < 34) {
                describe(peer);
            } else if (choice < 36) {
                setOption(peer);
            } else if (choice < 39) {
                misuse(peer);
            } else {
                disturb(peer);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // The two hosts are equal if both are the JDK.
    private void open() throws IOException {
        if (peers.size() == MAX_CHANNELS) {
            return;
        }
        Host host = dice.any(hosts);
        Peer other = peers.isEmpty() ? null : peers.getLast();
        int port = other != null && other.host() == host && dice.oneIn(3) ? other.port() : FIRST_PORT + peers.size();
        DatagramChannel channel = host.provider().openDatagramChannel();
        var peer = new Peer("channel" + peers.size(), host, port, channel, new DatagramPacket(new byte[2000], 5, 1500));
        peers.add(peer);
        channel.setOption(SO_REUSEADDR, dice.oneIn(2));
        describe(peer);
        SocketAddress local = dice.oneIn(2) ? peer.address() : new InetSocketAddress(port);
        boolean viaSocket = dice.oneIn(2);
        if (!transcript.run(peer.name() + " bind " + name(local), () -> bind(channel, local, viaSocket))) {
            channel.close();
        }
    }

    private static void bind(DatagramChannel channel, SocketAddress local, boolean viaSocket) throws IOException {
        if (viaSocket) {
            channel.socket().bind(local);
        } else {
            channel.bind(local);
        }
    }

    private static String name(@Nullable SocketAddress address) {
        if (!(address instanceof InetSocketAddress inet)) {
            return "nothing";
        }
        return (inet.getAddress().isAnyLocalAddress() ? "wildcard:" : "host:") + inet.getPort();
    }

    private void describe(Peer peer) {
        DatagramChannel channel = peer.channel();
        DatagramSocket socket = channel.socket();
        transcript.call(
                peer.name() + " addresses",
                () -> name(channel.getLocalAddress()) + " " + name(channel.getRemoteAddress()));
        transcript.call(
                peer.name() + " state",
                () -> List.of(
                        channel.isOpen(),
                        channel.isConnected(),
                        socket.isBound(),
                        socket.isConnected(),
                        socket.isClosed(),
                        socket.getLocalPort(),
                        socket.getPort(),
                        socket.getLocalAddress() == null,
                        name(socket.getLocalSocketAddress()),
                        name(socket.getRemoteSocketAddress()),
                        channel.equals(socket.getChannel())));
        transcript.call(
                peer.name() + " options",
                () -> List.of(
                        socket.getBroadcast(),
                        socket.getReuseAddress(),
                        socket.getSendBufferSize(),
                        socket.getReceiveBufferSize(),
                        socket.getTrafficClass(),
                        channel.getOption(IP_MULTICAST_TTL)));
    }

    private void setOption(Peer peer) {
        DatagramChannel channel = peer.channel();
        int value = dice.any(List.of(-1, 0, 16, 200_000));
        int choice = dice.below(7);
        transcript.run(peer.name() + " option " + choice + " = " + value, () -> {
            switch (choice) {
                case 0 -> channel.setOption(SO_BROADCAST, value > 0);
                case 1 -> channel.setOption(SO_SNDBUF, value == 16 || value == 0 ? 100_000 : value);
                case 2 -> channel.setOption(IP_TOS, value);
                case 3 -> channel.setOption(IP_MULTICAST_TTL, value);
                case 4 -> channel.setOption(TCP_NODELAY, true);
                case 5 -> channel.socket().setReceiveBufferSize(value == 16 ? 150_000 : value);
                default -> channel.socket().setSoTimeout(value);
            }
        });
    }

    private void connect(Peer peer, Peer other) {
        DatagramChannel channel = peer.channel();
        if (peers.stream()
                .anyMatch(each -> !each.equals(peer)
                        && each.port() == peer.port()
                        && each.channel().isOpen())) {
            return; // Connecting reorders the kernel's tables, which decide among channels that share a port.
        }
        switch (dice.below(3)) {
            case 0 ->
                transcript.run(peer.name() + " connect to " + other.name(), () -> channel.connect(other.address()));
            case 1 -> {
                if (channel.isConnected()) {
                    reconnected.add(channel);
                }
                clearError(peer);
                transcript.run(
                        peer.name() + " socket connect to " + other.name(),
                        () -> channel.socket().connect(other.address()));
            }
            default -> {
                if (!reconnected.contains(channel)) {
                    clearError(peer);
                    transcript.run(peer.name() + " disconnect", channel::disconnect);
                }
            }
        }
    }

    /** The kernel keeps a pending ICMP error when the peer changes, and the overlay discards it. */
    private void clearError(Peer peer) {
        transcript.call(peer.name() + " receive before changing the peer", () -> {
            peer.channel().configureBlocking(false);
            return name(peer.channel().receive(ByteBuffer.allocate(1)));
        });
    }

    // ------------------------------------------------------------------ datagrams

    private void send(Peer peer, Peer other) throws IOException {
        if (sends++ >= MAX_SENDS) {
            return;
        }
        DatagramChannel channel = peer.channel();
        boolean isOversized = dice.oneIn(20);
        var data = new byte[isOversized ? 65_528 : dice.any(SIZES)];
        dice.random().nextBytes(data);
        ByteBuffer buffer = allocate(data.length).put(data).flip();
        boolean isBlocking = !dice.oneIn(3);
        int way = dice.below(channel.isConnected() ? 5 : 3);
        transcript.call(peer.name() + " send " + data.length + " to " + other.name() + " by " + way, () -> {
            channel.configureBlocking(isBlocking);
            try {
                return switch (way) {
                    case 0, 1 -> channel.send(buffer, other.address()) + " " + buffer.position();
                    case 2 -> send(channel.socket(), data, other);
                    case 3 -> channel.write(buffer) + " " + buffer.position();
                    default -> gather(channel, buffer);
                };
            } catch (IOException e) {
                // For an oversized datagram, the JDK throws IOException if connected, and otherwise SocketException.
                throw isOversized && e.getClass() == IOException.class ? new SocketException(e.getMessage()) : e;
            }
        });
        awaitDelivery();
    }

    private String send(DatagramSocket socket, byte[] data, Peer other) throws IOException {
        var packet = new DatagramPacket(data, data.length / 2, data.length - data.length / 2);
        if (data.length > 60_000) {
            packet.setData(data);
        }
        if (!dice.oneIn(4)) {
            packet.setSocketAddress(other.address());
        }
        socket.send(packet);
        return name(packet.getSocketAddress());
    }

    private static String gather(DatagramChannel channel, ByteBuffer data) throws IOException {
        int half = data.remaining() / 2;
        ByteBuffer[] parts = {ByteBuffer.allocate(3), data.slice(0, half), data.slice(half, data.remaining() - half)};
        return channel.write(parts, 1, 2) + " "
                + Arrays.stream(parts).map(ByteBuffer::position).toList();
    }

    /** Passes markers in both directions, which queue behind the last datagram and then behind its ICMP error. */
    private void awaitDelivery() throws IOException {
        for (int i = 0; i < 4; i++) {
            DatagramChannel receiver = markers.get((i + 1) % 2);
            markers.get(i % 2).send(ByteBuffer.allocate(1), receiver.getLocalAddress());
            receiver.receive(ByteBuffer.allocate(1));
        }
    }

    private ByteBuffer allocate(int bytes) {
        return dice.oneIn(2) ? ByteBuffer.allocate(bytes) : ByteBuffer.allocateDirect(bytes);
    }

    private void receive(Peer peer) {
        DatagramChannel channel = peer.channel();
        ByteBuffer buffer = allocate(dice.any(SIZES));
        ByteBuffer second = allocate(dice.any(SIZES));
        boolean mayBlock = dice.oneIn(2);
        int way = dice.below(channel.isConnected() ? 5 : 3);
        transcript.call(peer.name() + " receive " + buffer.capacity() + " by " + way, () -> {
            boolean isReadable = (readyOps(peer) & SelectionKey.OP_READ) != 0;
            channel.configureBlocking(way == 2 ? !dice.oneIn(8) : mayBlock && isReadable);
            Object result = switch (way) {
                case 0, 1 -> name(channel.receive(buffer));
                case 2 -> receive(channel.socket(), peer.packet());
                case 3 -> channel.read(buffer);
                default -> channel.read(new ByteBuffer[] {buffer, second});
            };
            return result + " " + buffer.position() + " " + buffer.flip().hashCode() + " "
                    + second.flip().hashCode();
        });
    }

    private static String receive(DatagramSocket socket, DatagramPacket packet) throws IOException {
        socket.setSoTimeout(1);
        socket.receive(packet);
        return name(packet.getSocketAddress()) + " " + packet.getLength() + " " + Arrays.hashCode(packet.getData());
    }

    private static int readyOps(Peer peer) throws IOException {
        try (Selector selector = peer.host().provider().openSelector()) {
            SelectionKey key = peer.channel()
                    .configureBlocking(false)
                    .register(selector, peer.channel().validOps());
            selector.selectNow();
            return key.readyOps();
        }
    }

    // ------------------------------------------------------------------ failures

    private void misuse(Peer peer) {
        DatagramChannel channel = peer.channel();
        DatagramSocket socket = channel.socket();
        var portZero = new InetSocketAddress(peer.host().address(), 0);
        var unresolved = InetSocketAddress.createUnresolved("unresolved.invalid", 1);
        ByteBuffer buffer = ByteBuffer.allocate(1);
        List<Transcript.Action> mistakes = List.of(
                () -> channel.bind(null),
                () -> socket.bind(null),
                () -> channel.send(buffer, portZero),
                () -> channel.send(buffer, unresolved),
                () -> channel.connect(portZero),
                () -> channel.connect(unresolved),
                () -> socket.connect(portZero),
                () -> socket.connect(unresolved),
                () -> socket.connect(null, 1),
                () -> socket.joinGroup(peer.address(), null),
                () -> channel.receive(buffer.asReadOnlyBuffer()),
                () -> channel.read(buffer.asReadOnlyBuffer()),
                () -> channel.read(new ByteBuffer[] {buffer.asReadOnlyBuffer()}),
                () -> channel.write(ByteBuffer.allocate(0)),
                () -> channel.write(new ByteBuffer[] {buffer}, 1, 1));
        int index = dice.below(mistakes.size());
        transcript.run(peer.name() + " mistake " + index, mistakes.get(index));
    }

    /** Interrupts or closes a blocking receive, either before it starts or while it waits. */
    private void disturb(Peer peer) throws IOException {
        DatagramChannel channel = peer.channel();
        if (!channel.isOpen()) {
            return;
        }
        while ((readyOps(peer) & SelectionKey.OP_READ) != 0) {
            clearError(peer);
        }
        channel.configureBlocking(true);
        channel.socket().setSoTimeout(0);
        boolean viaSocket = dice.oneIn(2);
        Callable<?> receive = () -> {
            if (viaSocket) {
                channel.socket().receive(peer.packet());
                return "a packet";
            }
            return name(channel.receive(ByteBuffer.allocate(1)));
        };
        String operation = peer.name() + (viaSocket ? " socket" : "") + " receive";
        boolean isVirtual = dice.oneIn(2);
        switch (dice.below(3)) {
            case 0 -> transcript.callInterrupted(operation, isVirtual, receive);
            case 1 -> transcript.callOnThread(operation + " until interrupted", isVirtual, receive, Thread::interrupt);
            default -> transcript.callOnThread(operation + " until closed", isVirtual, receive, _ -> channel.close());
        }
        describe(peer);
    }

    @Override
    public void close() throws IOException {
        for (Peer peer : peers) {
            peer.channel().close();
        }
        for (DatagramChannel marker : markers) {
            marker.close();
        }
    }
}
