package io.dunlin.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Public hosts, nftables routers and the hosts behind them, each with a node in this JVM. The public network is
 * 192.168.39.0/24. Router R is at 192.168.39.10R, and its LAN is 172.16.R.0/24. Every node has one workload in a plain
 * network and one in an encrypted network.
 */
final class NatLab implements AutoCloseable {
    static final String SEED = "192.168.39.1";
    static final NodeOptions OPTIONS = NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy());
    static final NetworkSpec PLAIN =
            NetworkSpec.named("plain").vni(1).subnet("10.0.1.0/24").plaintext();
    static final NetworkSpec ENCRYPTED =
            NetworkSpec.named("encrypted").vni(2).subnet("10.0.2.0/24").encrypted();

    private static final int TIMEOUT_MILLIS = 60_000;

    /** How a router translates, and what it lets out. */
    enum Router {
        KEEPS_PORTS("", ""),
        SYMMETRIC("fully-random", ""),
        TCP_ONLY("", "meta l4proto tcp"),
        HTTPS_ONLY("", "tcp dport 443");

        private final String flags;
        private final String allowed;

        Router(String flags, String allowed) {
            this.flags = flags;
            this.allowed = allowed;
        }
    }

    private final Hosts hosts = new Hosts(1500);
    private final NamespaceLab lab = hosts.lab();
    private final Map<String, OverlayNode> nodes = new LinkedHashMap<>();
    private final List<Socket> sockets = new ArrayList<>();

    Hosts hosts() {
        return hosts;
    }

    NamespaceLab lab() {
        return lab;
    }

    /** Creates a public host. As on the internet, its packets to private addresses vanish without an error. */
    void publicHost(String name, String... addresses) {
        lab.host(name, addresses);
        dropPrivateAddresses(name);
    }

    private void dropPrivateAddresses(String name) {
        lab.ip(name, "neighbor", "add", "192.168.39.254", "lladdr", "02:00:00:00:00:fe", "dev", "u0");
        lab.ip(name, "route", "add", "172.16.0.0/12", "via", "192.168.39.254", "dev", "u0", "onlink");
    }

    void router(int number, Router kind) {
        String name = "r" + number;
        publicHost(name, "192.168.39.10" + number + "/24");
        lab.ip(name, "link", "add", "lan", "type", "bridge");
        lab.ip(name, "address", "add", "172.16." + number + ".1/24", "dev", "lan");
        lab.ip(name, "link", "set", "lan", "up");
        lab.run(name, "bash", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward").orFail();
        nft(name, """
                table ip router {
                  chain arriving { type nat hook prerouting priority dstnat; }
                  chain leaving { type nat hook postrouting priority srcnat; oifname u0 masquerade %s; }
                  chain own { type filter hook input priority filter; iifname u0 drop; }
                  chain through {
                    type filter hook forward priority filter; policy drop
                    ct state established,related accept
                    ct status dnat accept
                    iifname lan oifname lan accept
                    iifname lan %s accept
                  }
                }
                """.formatted(kind.flags, kind.allowed));
    }

    /** Creates a host at 172.16.{@code router}.{@code number}, and returns that address. */
    String behind(String name, int router, int number) {
        String address = "172.16." + router + "." + number;
        lab.namespace(name);
        lab.ip(
                "r" + router,
                "link",
                "add",
                "to-" + name,
                "type",
                "veth",
                "peer",
                "name",
                "eth0",
                "netns",
                lab.path(name).toString());
        lab.ip("r" + router, "link", "set", "to-" + name, "master", "lan", "up");
        lab.ip(name, "link", "set", "eth0", "up");
        setAddress(name, router, number);
        return address;
    }

    /** Replaces the address of a host behind a router, as a DHCP client does in another network. */
    void setAddress(String name, int router, int number) {
        lab.ip(name, "address", "flush", "dev", "eth0", "scope", "global");
        lab.ip(name, "address", "add", "172.16." + router + "." + number + "/24", "dev", "eth0");
        lab.ip(name, "route", "replace", "default", "via", "172.16." + router + ".1");
    }

    void nft(String host, String rules) {
        lab.run(host, "nft", rules).orFail();
    }

    /** Starts a node on the host of the same name. */
    OverlayNode start(String name, String address) throws IOException {
        return start(name, address, SEED, OPTIONS);
    }

    OverlayNode start(String name, String address, String seed, NodeOptions options) throws IOException {
        OverlayNode node = hosts.start(name, config(name, address, seed), options);
        nodes.put(name, node);
        for (OverlayNetwork network : node.networks(List.of(PLAIN, ENCRYPTED))) {
            hosts.attach(network, workload(name, network.spec()), address(name, network.spec()));
        }
        return node;
    }

    static NodeConfig config(String name, String address, String seed) {
        var gossip = GossipConfig.named(name)
                .listen(address)
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        return NodeConfig.named(name)
                .dataPath(address)
                .underlayMtu(1500)
                .gossip(address.equals(seed) ? gossip : gossip.join(seed));
    }

    OverlayNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private static String workload(String node, NetworkSpec network) {
        return node + "-" + network.name();
    }

    private String address(String node, NetworkSpec network) {
        int number = List.copyOf(nodes.keySet()).indexOf(node) + 2;
        return (network.isEncrypted() ? "10.0.2." : "10.0.1.") + number;
    }

    /** Waits until every node knows the workloads of all others, and has keys for them. */
    void awaitCluster() {
        Await.await(this::describe, () -> nodes.values().stream().allMatch(this::knowsAll));
    }

    private boolean knowsAll(OverlayNode node) {
        int others = nodes.size() - 1;
        return node.cluster().orElseThrow().endpoints() == 2 * others
                && node.keys().orElseThrow().peers() == node.peers().all().size();
    }

    /** Both ends of a TCP connection between two workloads. */
    record Connection(Socket client, Socket server) {}

    Connection connect(String from, String to, NetworkSpec network) throws IOException {
        try (ServerSocket listener =
                NetworkNamespace.of(lab.path(workload(to, network))).call(() -> new ServerSocket(0))) {
            var address = new InetSocketAddress(address(to, network), listener.getLocalPort());
            Socket client = NetworkNamespace.of(lab.path(workload(from, network)))
                    .call(() -> {
                        var socket = new Socket(Proxy.NO_PROXY);
                        socket.setSoTimeout(
                                TIMEOUT_MILLIS); // This creates the descriptor, in the workload's namespace.
                        return socket;
                    });
            sockets.add(client);
            client.connect(address, TIMEOUT_MILLIS);
            listener.setSoTimeout(TIMEOUT_MILLIS);
            Socket server = listener.accept();
            sockets.add(server);
            server.setSoTimeout(TIMEOUT_MILLIS);
            return new Connection(client, server);
        } catch (IOException e) {
            throw new IOException(from + " does not reach " + to + " in " + network.name() + ": " + describe(), e);
        }
    }

    PathStatus path(String from, String to) {
        return node(from).paths().find(to).orElseThrow();
    }

    String describe() {
        return nodes.values().stream()
                .map(node -> "\n" + node.name() + ": " + node.paths().reachability() + "\n  "
                        + node.paths().all() + "\n  " + node.keys() + node.cluster() + "\n  "
                        + node.health().problems() + node.stats().drops())
                .collect(Collectors.joining());
    }

    @Override
    public void close() throws IOException {
        try (hosts) {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
