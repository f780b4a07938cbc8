package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.testkit.Frames.payload;
import static java.util.Objects.requireNonNull;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Service;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.testkit.Checksum;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Vni;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * {@link TwoNodes} with identities, for tests of access rules. Each endpoint backs the service of its own name, and the
 * service "db" has a virtual IP. East also has the endpoint "near", and each node has an ingress endpoint.
 */
final class GuardedNodes implements AutoCloseable {
    static final String DB = "10.0.0.3";
    static final String VIP = "10.0.0.80";
    static final String CLIENT = "203.0.113.10";
    static final Vni NETWORK = new Vni(VNI);
    static final long SECOND = 1_000_000_000L;

    private static final Map<String, List<String>> ADDRESSES = Map.of(
            "web", List.of("10.0.0.2", "fd00::2"),
            "app", List.of("10.0.0.4"),
            "db", List.of(DB, "fd00::3"),
            "near", List.of("10.0.0.5", "fd00::5"),
            "west-ingress", List.of("10.0.0.11"),
            "east-ingress", List.of("10.0.0.12"));

    final TwoNodes nodes;
    final PathFixture west;
    final PathFixture east;

    GuardedNodes(TwoNodes nodes) {
        this.nodes = nodes;
        this.west = nodes.west.local(VNI, "west-ingress", "10.0.0.11");
        this.east = nodes.east
                .local(VNI, "near", "10.0.0.5", "fd00::5")
                .local(VNI, "east-ingress", "10.0.0.12")
                .remote(VNI, "192.0.2.1", "10.0.0.11");
        for (String name : ADDRESSES.keySet()) {
            identify(
                    name,
                    name.endsWith("ingress")
                            ? Identity.ofIngress(name, "node")
                            : Identity.of(name + ".1", "node", List.of(name), Map.of("team", name)));
        }
        var service = Service.named(NETWORK, "db").vip(VIP).backend(Backend.of("db.1", "east", IpAddress.parse(DB)));
        for (String ingress : List.of("west-ingress", "east-ingress")) {
            PathFixture node = nodeOf(ingress);
            node.services.networks().add(VNI);
            node.services.table().setRelease(node.services.table().getPlain().with(edit -> edit.putService(service)));
            IpAddress address = addresses(ingress).getFirst();
            node.services.clients().setIngress(NETWORK, (Route.Local)
                    requireNonNull(node.table.route(VNI, 0, address.low())));
        }
        east.services.clients().opened(NETWORK, List.of(Cidr.parse("10.0.0.0/24")));
        east.services.clients().serve(NETWORK, List.of("db"), addresses("db"));
    }

    static String address(String endpoint) {
        return requireNonNull(ADDRESSES.get(endpoint)).getFirst();
    }

    static List<IpAddress> addresses(String endpoint) {
        return requireNonNull(ADDRESSES.get(endpoint)).stream()
                .map(IpAddress::parse)
                .toList();
    }

    PathFixture nodeOf(String endpoint) {
        return Set.of("web", "app", "west-ingress").contains(endpoint) ? west : east;
    }

    void identify(String endpoint, Identity identity) {
        for (IpAddress address : addresses(endpoint)) {
            west.identities = west.identities.with(NETWORK, address, identity);
            east.identities = east.identities.with(NETWORK, address, identity);
        }
    }

    void allow(String endpoint, String... rules) {
        guard(endpoint, AccessPolicy.allowFrom(rules));
    }

    void guard(String endpoint, AccessPolicy policy) {
        nodeOf(endpoint).guards.put(NETWORK, addresses(endpoint), Map.of(endpoint, policy), Set::of);
    }

    void advance(long nanos) {
        west.now += nanos;
        east.now += nanos;
    }

    /** Sends a packet, and runs both nodes until it and any refusal have arrived. */
    void send(String endpoint, byte[] packet) {
        nodeOf(endpoint).send(endpoint, VNI, packet);
        settle();
    }

    void settle() {
        west.receive();
        east.receive();
        west.receive();
    }

    /** Sends a packet from one endpoint's IPv4 address to another's, and returns whether it, or anything, arrived. */
    boolean reaches(String from, String to, Transport transport) {
        nodeOf(to).arrived(to);
        send(from, packet(address(from), address(to), transport));
        return !nodeOf(to).arrived(to).isEmpty();
    }

    /** Describes the packets that an endpoint has received since the last call, and verifies their checksums. */
    List<String> arrived(String endpoint) {
        return nodeOf(endpoint).arrived(endpoint).stream()
                .map(GuardedNodes::describe)
                .toList();
    }

    long denied() {
        return west.counters.get(DropReason.DENIED) + east.counters.get(DropReason.DENIED);
    }

    static byte[] packet(String source, String destination, Transport transport) {
        return source.contains(":")
                ? Ipv6Packet.of(source, destination).carrying(transport).bytes()
                : Ipv4Packet.of(source, destination).carrying(transport).bytes();
    }

    /** Returns a segment with the sequence number 1,000,000 and the acknowledgment number 2,000,000. */
    static Transport tcp(int source, int destination, int flags) {
        return Transport.tcp(source, destination, flags, new byte[0], payload(0));
    }

    static Transport udp(int source, int destination) {
        return Transport.udp(source, destination, payload(16));
    }

    private static String describe(byte[] bytes) {
        IpPacket packet = IpPacket.read(ByteBuffer.wrap(bytes));
        ByteBuffer payload = packet.payload();
        int protocol = packet.protocol();
        if (protocol == IpProtocol.ICMP || protocol == IpProtocol.ICMPV6) {
            verifyChecksum(packet, bytes);
            return "ICMP " + (payload.get(0) & 0xff) + "/" + payload.get(1) + " from " + packet.source();
        }
        String from = " from " + packet.source() + ":" + (payload.getShort(0) & 0xffff);
        if (protocol == IpProtocol.TCP && (payload.get(13) & Transport.RST) != 0) {
            verifyChecksum(packet, bytes);
            return "RST" + from + " seq " + payload.getInt(4) + " ack " + payload.getInt(8);
        }
        return (protocol == IpProtocol.TCP ? "TCP" : "protocol " + protocol) + from;
    }

    private static void verifyChecksum(IpPacket packet, byte[] bytes) {
        int header = packet.source().isIpv4() ? 20 : 40;
        byte[] addresses = Arrays.copyOfRange(bytes, header == 20 ? 12 : 8, header);
        byte[] rest = ByteBuffer.allocate(8)
                .putInt(packet.protocol())
                .putInt(bytes.length - header)
                .array();
        byte[] transport = Arrays.copyOfRange(bytes, header, bytes.length);
        if (!(packet.protocol() == IpProtocol.ICMP
                ? Checksum.isRight(transport)
                : Checksum.isRight(addresses, rest, transport))) {
            throw new AssertionError("invalid checksum in " + packet);
        }
    }

    @Override
    public void close() {
        nodes.close();
    }
}
