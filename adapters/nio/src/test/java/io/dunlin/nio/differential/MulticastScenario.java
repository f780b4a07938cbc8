package io.dunlin.nio.differential;

import static java.net.StandardProtocolFamily.INET;
import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.SO_BROADCAST;
import static java.net.StandardSocketOptions.SO_REUSEADDR;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.MembershipKey;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Seeded memberships, source filters, multicasts and broadcasts among the channels of two hosts. The JDK's channels use
 * only the loopback interface.
 */
@SuppressWarnings("deprecation")
final class MulticastScenario implements AutoCloseable {
    private static final int PORT = 20_610;
    private static final int BARRIER_PORT = 20_611;
    private static final InetAddress WILDCARD = IpAddress.parse("0.0.0.0").toInetAddress();
    private static final InetAddress BARRIER = IpAddress.parse("239.255.206.9").toInetAddress();
    private static final List<InetAddress> GROUPS = List.of(
            IpAddress.parse("239.255.206.1").toInetAddress(),
            IpAddress.parse("239.255.206.2").toInetAddress());
    private static final List<InetAddress> OTHER_ADDRESSES =
            List.of(WILDCARD, IpAddress.parse("ff05::206").toInetAddress());
    private static final List<Integer> SIZES = List.of(0, 100, 5000);

    record Host(SelectorProvider provider, InetAddress address) {}

    private final List<Host> hosts;
    private final InetAddress broadcast;
    private final NetworkInterface device;
    private final Dice dice;
    private final Transcript transcript;
    private final List<DatagramChannel> opened = new ArrayList<>();
    private final List<DatagramChannel> senders = new ArrayList<>();
    private final List<DatagramChannel> barriers = new ArrayList<>();
    private final List<DatagramChannel> members = new ArrayList<>();
    private final List<MembershipKey> keys = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(8192);

    MulticastScenario(
            List<Host> hosts, InetAddress broadcast, NetworkInterface device, long seed, Transcript transcript) {
        this.hosts = hosts;
        this.broadcast = broadcast;
        this.device = device;
        this.dice = new Dice(new Random(seed));
        this.transcript = transcript;
    }

    void run(int steps) throws IOException {
        for (Host host : hosts) {
            senders.add(open(host).bind(new InetSocketAddress(host.address(), 0)));
            DatagramChannel barrier = open(host).bind(new InetSocketAddress(BARRIER, BARRIER_PORT));
            barrier.join(BARRIER, device);
            barriers.add(barrier);
        }
        addMember();
        for (int i = 0; i < steps; i++) {
            switch (dice.below(20)) {
                case 0 -> addMember();
                case 1, 2, 3, 4 -> join(dice.recent(members));
                case 5, 6, 7, 8, 9 -> useKey();
                case 10, 11, 12 -> useSocket(dice.recent(members));
                case 13 -> {
                    transcript.run("close", dice.any(members)::close);
                    addMember();
                }
                default -> send(dice.any(senders));
            }
        }
    }

    private DatagramChannel open(Host host) throws IOException {
        DatagramChannel channel = host.provider().openDatagramChannel(INET);
        opened.add(channel);
        return channel.setOption(SO_REUSEADDR, true).setOption(IP_MULTICAST_IF, device);
    }

    private void addMember() throws IOException {
        Host host = dice.any(hosts);
        DatagramChannel member = open(host);
        member.configureBlocking(false);
        members.add(member);
        if (dice.oneIn(2)) {
            join(member);
        }
        InetAddress local = dice.any(List.of(WILDCARD, WILDCARD, WILDCARD, GROUPS.getFirst(), host.address()));
        transcript.run("bind " + name(local), () -> member.bind(new InetSocketAddress(local, PORT)));
    }

    private InetAddress anyGroup() {
        return dice.any(dice.oneIn(12) ? OTHER_ADDRESSES : GROUPS);
    }

    private InetAddress anySource() {
        return dice.oneIn(12) ? dice.any(OTHER_ADDRESSES) : dice.any(hosts).address();
    }

    private void join(DatagramChannel member) {
        InetAddress group = anyGroup();
        InetAddress source = dice.oneIn(3) ? anySource() : null;
        String operation = "member " + members.indexOf(member) + " joins " + name(group);
        transcript.call(source == null ? operation : operation + " from " + name(source), () -> {
            MembershipKey key = source == null ? member.join(group, device) : member.join(group, device, source);
            if (!keys.contains(key)) {
                keys.add(key);
            }
            return List.of(
                    keys.indexOf(key),
                    key.channel().equals(member),
                    key.group().equals(group),
                    key.networkInterface().equals(device),
                    key.sourceAddress() == null);
        });
    }

    private void useKey() {
        if (keys.isEmpty()) {
            return;
        }
        MembershipKey key = dice.recent(keys);
        InetAddress source = anySource();
        String subject = "key " + keys.indexOf(key);
        // For an invalid key, the JDK's result depends on which sources it had blocked.
        switch (key.isValid() ? dice.below(5) : 0) {
            case 0 -> transcript.run(subject + " drop", key::drop);
            case 1, 2 -> transcript.run(subject + " block " + name(source), () -> key.block(source));
            default -> transcript.run(subject + " unblock " + name(source), () -> key.unblock(source));
        }
        transcript.call(subject + " is valid", key::isValid);
    }

    private void useSocket(DatagramChannel member) {
        var socket = (MulticastSocket) member.socket();
        InetAddress group = anyGroup();
        var address = new InetSocketAddress(group, 0);
        int ttl = dice.any(List.of(-1, 1, 32, 256));
        String subject = "socket " + members.indexOf(member) + " ";
        switch (dice.below(6)) {
            case 0 -> transcript.run(subject + "joins " + name(group), () -> socket.joinGroup(address, device));
            case 1 -> transcript.run(subject + "joins by default " + name(group), () -> socket.joinGroup(group));
            case 2 -> transcript.run(subject + "leaves " + name(group), () -> socket.leaveGroup(address, device));
            case 3 -> transcript.run(subject + "leaves by default " + name(group), () -> socket.leaveGroup(group));
            case 4 -> transcript.run(subject + "sets TTL " + ttl, () -> socket.setTimeToLive(ttl));
            default ->
                transcript.call(
                        subject + "options",
                        () -> List.of(
                                socket.getNetworkInterface().equals(device),
                                socket.getInterface(),
                                socket.getLoopbackMode(),
                                member.getOption(IP_MULTICAST_IF).equals(device),
                                member.getOption(IP_MULTICAST_TTL)));
        }
    }

    private void send(DatagramChannel sender) throws IOException {
        InetAddress to = dice.oneIn(4) ? broadcast : dice.any(GROUPS);
        int size = dice.any(SIZES);
        sender.setOption(SO_BROADCAST, !dice.oneIn(3));
        transcript.call(
                "sender " + senders.indexOf(sender) + " sends " + size + " to " + name(to),
                () -> sender.send(ByteBuffer.allocate(size), new InetSocketAddress(to, PORT)));

        // Datagrams keep their order, so the first one has been delivered once both hosts have the second.
        sender.send(ByteBuffer.allocate(1), new InetSocketAddress(BARRIER, BARRIER_PORT));
        for (DatagramChannel barrier : barriers) {
            barrier.receive(buffer.clear());
        }
        transcript.call("received", this::drain);
    }

    private List<String> drain() throws IOException {
        var received = new ArrayList<String>();
        for (DatagramChannel member : members) {
            while (member.isOpen() && member.receive(buffer.clear()) instanceof InetSocketAddress sender) {
                received.add(members.indexOf(member) + ": " + buffer.position() + " from " + name(sender.getAddress()));
            }
        }
        return received;
    }

    private String name(InetAddress address) {
        int host = hosts.stream().map(Host::address).toList().indexOf(address);
        return host >= 0 ? "host" + host : address.equals(broadcast) ? "broadcast" : address.getHostAddress();
    }

    @Override
    public void close() throws IOException {
        for (DatagramChannel channel : opened) {
            channel.close();
        }
    }
}
