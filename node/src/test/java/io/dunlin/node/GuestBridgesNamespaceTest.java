package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.Cidr;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests behind which of its host's bridges a workload reaches a server, with and without native access. */
@Tag("slow")
class GuestBridgesNamespaceTest {
    private static final int PORT = 7000;

    /**
     * A bridge with a veth port that leads to the server.
     *
     * @param setUp further arguments of {@code ip}, or an empty string
     */
    private record Case(boolean isOpen, String bridge, String port, String setUp) {
        String prefix(boolean isIpv4) {
            return (isIpv4 ? "10.9.%d." : "fd09:%d::").formatted(CASES.indexOf(this));
        }
    }

    private static final List<Case> CASES = List.of(
            new Case(true, "allowed", "veth0", ""),
            new Case(false, "docker0", "veth1", ""),
            new Case(false, "br-0123456789ab", "veth2", "link add vx2 master {bridge} type vxlan id 2 dstport 4790"),
            new Case(false, "podman1", "eth3", ""),
            new Case(false, "virbr0", "eth4", ""),
            new Case(false, "shop", "veth5", ""),
            new Case(false, "machines", "cable6", "tuntap add vnet6 mode tap; link set vnet6 master {bridge}"),
            new Case(true, "br0", "cable7", "route add default via {server}"),
            new Case(true, "br1", "eth8", ""),
            new Case(true, "br2", "veth9", "link add vx9 master {bridge} type vxlan id 9 dstport 4790"));

    /** The host routes this address through a guest of {@code docker0}. */
    private static final String BEHIND_GUEST = "10.8.0.1";

    @ParameterizedTest
    @ValueSource(strings = {"LINUX", "PORTABLE"})
    void onlyUplinksAndAllowedSubnetsAreOpen(String socket) throws IOException {
        Hosts.assumePossible();
        try (var lab = new NamespaceLab(1500).namespace("host").namespace("server")) {
            var arguments = new ArrayList<>(List.of(socket, BEHIND_GUEST));
            var expected = new ArrayList<String>();
            for (Case each : CASES) {
                build(lab, each);
                for (boolean isIpv4 : List.of(true, false)) {
                    String server = each.prefix(isIpv4) + 2;
                    arguments.add(server);
                    if (each.isOpen) {
                        expected.add("plain reached " + server);
                    }
                    if (each.isOpen && !each.bridge.equals("allowed")) {
                        expected.add("narrowed reached " + server);
                    }
                }
            }
            lab.ip("server", "address", "add", BEHIND_GUEST, "dev", "lo");
            lab.ip("host", "route", "add", BEHIND_GUEST, "via", CASES.get(1).prefix(true) + 2);

            String output;
            try (var _ = NetworkNamespace.of(lab.path("server")).call(() -> new ServerSocket(PORT))) {
                String[] command = JavaProgram.command(Caller.class, arguments.toArray(String[]::new));
                output =
                        lab.run("host", Duration.ofMinutes(2), command).orFail().output();
            }

            assertThat(output.lines().filter(line -> line.contains(" reached ")))
                    .as(output)
                    .containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    private static void build(NamespaceLab lab, Case each) {
        String host =
                "link add {bridge} up type bridge; link add {port} up master {bridge} type veth peer {port} netns "
                        + lab.path("server")
                        + "; address add {4}1/24 dev {bridge}; address add {6}1/64 dev {bridge} nodad; " + each.setUp;
        run(lab, "host", each, host);
        run(
                lab,
                "server",
                each,
                "link set {port} up; address add {server}/24 dev {port}; address add {6}2/64 dev {port} nodad");
    }

    private static void run(NamespaceLab lab, String namespace, Case each, String commands) {
        String filled = commands.replace("{bridge}", each.bridge)
                .replace("{port}", each.port)
                .replace("{server}", "{4}2")
                .replace("{4}", each.prefix(true))
                .replace("{6}", each.prefix(false));
        Stream.of(filled.split("; ", -1))
                .filter(command -> !command.isEmpty())
                .forEach(command -> lab.ip(namespace, command.split(" ", -1)));
    }

    /** A node that allows the first bridge. Of its two endpoints, one has rules that do not repeat that. */
    static final class Caller {
        private Caller() {}

        public static void main(String[] arguments) throws IOException {
            // The third range is wider than a bridge's subnet, so it opens none.
            GatewayRules rules = GatewayRules.DEFAULT.allow(
                    Stream.of("0.0.0.0/0", "::/0", "10.9.0.0/16", "10.9.0.0/24", "fd09::2/128")
                            .map(Cidr::parse)
                            .toList());
            NodeConfig config =
                    NodeConfig.named("node").dataPath("127.0.0.1").socket(NodeConfig.SocketKind.valueOf(arguments[0]));
            try (var node = OverlayNode.start(config, NodeOptions.DEFAULT.gateway(rules))) {
                OverlayNetwork network = node.network(NetworkSpec.named("apps")
                        .vni(5000)
                        .subnet("10.5.0.0/24")
                        .subnet("fd05::/64"));
                EndpointOptions plain = EndpointOptions.DEFAULT.gateway();
                for (String name : List.of("plain", "narrowed")) {
                    Endpoint app = network.attach(
                            EndpointSpec.named(name).sockets(),
                            name.equals("plain") ? plain : plain.egress(GatewayRules.DEFAULT));
                    for (String server : List.of(arguments).subList(1, arguments.length)) {
                        try (var _ = app.socketFactory().createSocket(server, PORT)) {
                            System.out.println(name + " reached " + server);
                        } catch (ConnectException e) {
                            System.out.println(name + " to " + server + ": " + e.getMessage());
                        }
                    }
                }
            }
        }
    }
}
