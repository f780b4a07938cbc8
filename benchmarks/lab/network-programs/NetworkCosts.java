import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.ClusterListener;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Measures what a job's network costs on three nodes on loopback, beside few and beside many other networks:
 *
 * <pre>java -cp daemon/target/overlay-node.jar benchmarks/lab/network-programs/NetworkCosts.java [--static] [20 1000]</pre>
 *
 * Each other network has a service, and an endpoint on two nodes. With {@code --static}, nothing is allocated. The figures are
 * medians in milliseconds. "first call" lasts from opening the network until a call by name has reached another node.
 */
public final class NetworkCosts {
    private static final int JOBS = Integer.getInteger("jobs", 100);
    private static final int WARM_UP_JOBS = Integer.getInteger("warmUp", 500);
    private static final int PORT = 80;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final List<OverlayNode> nodes = new ArrayList<>();
    private final Map<String, List<Long>> nanos = new LinkedHashMap<>();
    private final boolean isStatic;
    private int networks;
    private int standing;

    private NetworkCosts(boolean isStatic) {
        this.isStatic = isStatic;
    }

    public static void main(String[] args) throws Exception {
        var sizes = new ArrayList<>(List.of(args));
        var costs = new NetworkCosts(sizes.remove("--static"));
        try {
            costs.start();
            costs.runJobs(WARM_UP_JOBS);
            for (String size : sizes.isEmpty() ? List.of("20", "1000") : sizes) {
                costs.growTo(Integer.parseInt(size));
                costs.runJobs(JOBS);
                costs.report();
            }
        } finally {
            for (OverlayNode node : costs.nodes) {
                node.close();
            }
        }
    }

    private void start() throws IOException {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        for (int i = 1; i <= 3; i++) {
            String address = "127.0.77." + i;
            var gossip = GossipConfig.named("host" + i).listen(address).encrypted(KeyRing.of(key));
            nodes.add(OverlayNode.start(NodeConfig.named("host" + i)
                    .dataPath(address)
                    .gossip(i == 1 ? gossip : gossip.join("127.0.77.1"))));
            nodes.getLast().peers().subscribe(new ClusterListener() {}); // as a runtime does, to learn of refusals
        }
    }

    private void growTo(int size) throws Exception {
        for (; standing < size; standing++) {
            int number = ++networks;
            for (int host = 0; host < 2; host++) {
                OverlayNetwork network = nodes.get(host).network(network(number));
                network.service(isStatic ? ServiceSpec.named("web").vip(address(number, 9)) : ServiceSpec.named("web"));
                network.attach(endpoint(number, host).inMemory().service("web"));
            }
        }
        Thread.sleep(Duration.ofSeconds(3)); // Gossip is still spreading these networks.
    }

    private void runJobs(int count) throws Exception {
        nanos.clear();
        for (int job = 0; job < count; job++) {
            int number = ++networks;
            var opened = new ArrayList<OverlayNetwork>();
            time("first call", () -> {
                var endpoints = new ArrayList<Endpoint>();
                for (OverlayNode node : nodes) {
                    OverlayNetwork network = time("open", () -> node.network(network(number)));
                    opened.add(network);
                    EndpointSpec spec = endpoint(number, endpoints.size()).sockets();
                    endpoints.add(time("attach", () -> network.attach(spec)));
                }
                return call(endpoints.getFirst(), endpoints.getLast());
            });
            for (OverlayNetwork network : opened) {
                time("close", () -> {
                    network.close();
                    return null;
                });
            }
        }
    }

    /** Calls until the name is known, and returns the port that the server has seen. */
    private static int call(Endpoint from, Endpoint to) throws IOException, InterruptedException {
        try (ServerSocket server = to.serverSocketFactory().createServerSocket(PORT)) {
            for (int attempt = 1; ; attempt++) {
                try (Socket client = from.socketFactory().createSocket()) {
                    client.connect(InetSocketAddress.createUnresolved(to.spec().name(), PORT), TIMEOUT_MILLIS);
                    try (Socket accepted = server.accept()) {
                        return accepted.getPort();
                    }
                } catch (UnknownHostException e) {
                    if (attempt == TIMEOUT_MILLIS) {
                        throw e;
                    }
                    Thread.sleep(1);
                }
            }
        }
    }

    private NetworkSpec network(int number) {
        NetworkSpec spec = NetworkSpec.named("job" + number);
        return isStatic ? spec.vni(5000 + number).subnet(address(number, 0) + "/24") : spec;
    }

    private EndpointSpec endpoint(int network, int host) {
        EndpointSpec spec = EndpointSpec.named("task" + host);
        return isStatic ? spec.address(address(network, 2 + host)) : spec;
    }

    private static String address(int network, int host) {
        return "10." + network / 256 + "." + network % 256 + "." + host;
    }

    private <T> T time(String step, Callable<T> action) throws Exception {
        long begin = System.nanoTime();
        T result = action.call();
        nanos.computeIfAbsent(step, name -> new ArrayList<>()).add(System.nanoTime() - begin);
        return result;
    }

    private void report() {
        System.out.printf("beside %5d networks:", standing);
        nanos.forEach((step, all) -> {
            all.sort(null);
            System.out.printf("  %s %.2f", step, all.get(all.size() / 2) / 1e6);
        });
        System.out.printf(
                "  (slowest first call %.0f)%n", nanos.get("first call").getLast() / 1e6);
    }
}
