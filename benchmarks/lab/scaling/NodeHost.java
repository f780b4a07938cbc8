import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.KeysStatus;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Hosts embedded swarm nodes for {@code benchmarks/lab/scale}, each on its own loopback address. Reads one command per
 * line from standard input, and answers each with a line that starts with {@code ok} or {@code error}. Logs go to
 * standard error. Times are those of {@link System#nanoTime}, which all processes of a Linux host share.
 */
public final class NodeHost {
    private static final String NETWORK = "lab";
    private static final String TASK_KIND = "java";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Path directory;
    private final SharedLog log = SharedLog.install();
    private final Map<Integer, Node> nodes = new ConcurrentSkipListMap<>();
    private final AtomicInteger taskStarts = new AtomicInteger();
    private final List<Endpoint> attached = new ArrayList<>();

    private record Node(SwarmNode member, OverlayNetwork network) {
        boolean resolves(String name) {
            return addressCount(name) > 0;
        }

        int addressCount(String name) {
            return network.services()
                    .zone()
                    .flatMap(zone -> zone.addressesOf(name))
                    .map(List::size)
                    .orElse(0);
        }

        KeysStatus keys() {
            return member.overlay().keys().orElseThrow();
        }

        /** Returns whether the node knows that many nodes, and has a key for each of the others. */
        boolean isConnectedTo(int size) {
            return keys().peers() >= size - 1
                    && member.overlay().cluster().orElseThrow().nodes() >= size - 1;
        }
    }

    private NodeHost(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) throws IOException {
        var host = new NodeHost(Path.of(arguments[0]));
        var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                System.out.println("ok " + host.run(line.split(" ")));
            } catch (Exception e) {
                e.printStackTrace();
                System.out.println("error " + e.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0); // The driver has gone.
    }

    private Object run(String[] words) throws Exception {
        return switch (words[0]) {
            case "init" -> init();
            case "token" -> first().member.joinToken(SwarmRole.valueOf(words[1]));
            case "join" -> joinAll(Integer.parseInt(words[1]), Integer.parseInt(words[2]), words[3]);
            case "connected" -> count(node -> node.isConnectedTo(Integer.parseInt(words[1])));
            case "heap" -> liveHeap();
            case "attach" -> attach(Integer.parseInt(words[1]), words[2]);
            case "detach" -> detach();
            case "await-name" -> await(node -> node.resolves(words[1]));
            case "create" -> createService(words[1], Integer.parseInt(words[2]));
            case "running" -> runningTasks();
            case "offering" -> swarm().services().getLast().nodes().size();
            case "starts" -> taskStarts.get();
            case "complete" -> countComplete(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "key-due" -> first().keys().due();
            case "rotate" -> rotateKeys();
            case "await-epoch" -> await(node -> hasRotated(node.keys(), Long.parseLong(words[1])));
            case "voters" -> swarm().members().stream().filter(SwarmMember::isReachable).count();
            case "leads" -> swarm().member("self").isLeader();
            default -> throw new IllegalArgumentException("unknown command \"" + words[0] + "\"");
        };
    }

    private Node first() {
        return nodes.values().iterator().next();
    }

    private Swarm swarm() {
        return first().member.swarm();
    }

    private static String address(int number) {
        return "127.57." + number / 250 + "." + (number % 250 + 1);
    }

    private SwarmConfig config(int number) {
        String name = "n" + number;
        NodeConfig node = NodeConfig.named(name)
                .dataPath(address(number))
                .underlayMtu(1500)
                .workers(1);
        return SwarmConfig.of(node, directory.resolve(name))
                .listen(address(number))
                .news(line -> log.add(name + ": " + line));
    }

    private int init() throws IOException {
        SwarmNode member = SwarmNode.init(config(0));
        member.swarm()
                .createNetwork(
                        SwarmNetworkSpec.named(NETWORK).subnet("10.57.0.0/16").encrypted());
        return add(0, member);
    }

    private int joinAll(int first, int count, String token) throws InterruptedException, ExecutionException {
        try (var threads = Executors.newFixedThreadPool(count)) {
            List<Future<Integer>> joins = IntStream.range(first, first + count)
                    .mapToObj(number -> threads.submit(() -> join(number, token)))
                    .toList();
            for (Future<Integer> join : joins) {
                join.get();
            }
        }
        return count;
    }

    /** Starts a node. The first three nodes are the managers, which run no tasks. */
    private int join(int number, String token) throws IOException {
        SwarmConfig config = number < 3 ? config(number) : config(number).runs(new EndpointRunner());
        return add(number, SwarmNode.join(config, token, address(0)));
    }

    private int add(int number, SwarmNode member) throws IOException {
        OverlayNetwork network = member.network(NETWORK);
        network.attach(EndpointSpec.named("resident" + number).inMemory());
        nodes.put(number, new Node(member, network));
        return number;
    }

    private static long liveHeap() {
        System.gc();
        // The current usage would include the allocation buffers that threads have taken since the collection.
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    /** Attaches an endpoint, and returns the time before the node asked the managers for its address. */
    private long attach(int number, String name) throws IOException {
        long start = System.nanoTime();
        attached.add(nodes.get(number).network.attach(EndpointSpec.named(name).inMemory()));
        return start;
    }

    private int detach() throws IOException {
        attached.removeLast().close();
        return attached.size();
    }

    private String createService(String name, int replicas) throws IOException {
        TaskSpec task = TaskSpec.of(TASK_KIND, name).stop(null, Duration.ZERO);
        return swarm().createService(ServiceDefinition.of(ServiceSpec.named(name)).network(NETWORK).tasks(task).replicas(Replicas.of(replicas)))
                .id();
    }

    private long runningTasks() throws IOException {
        return swarm().allTasks().stream()
                .filter(task -> task.state() == SwarmTask.State.RUNNING)
                .count();
    }

    /** Counts the nodes that resolve all tasks, and logs what one of the others lacks. */
    private int countComplete(int services, int replicas) {
        List<String> gaps = nodes.values().stream()
                .flatMap(node -> findGap(node, services, replicas).stream())
                .toList();
        gaps.stream().limit(1).forEach(log::add);
        return nodes.size() - gaps.size();
    }

    private static Optional<String> findGap(Node node, int services, int replicas) {
        for (int i = services - 1; i >= 0; i--) {
            int count = node.addressCount("tasks.s" + i);
            if (count != replicas) {
                return Optional.of(node.member.overlay().name() + " resolves " + count + " tasks of service s" + i);
            }
        }
        return Optional.empty();
    }

    /** Starts a key rotation, and returns the epoch that it replaces. */
    private long rotateKeys() {
        long epoch = first().keys().epoch();
        first().member.overlay().rotateKeys();
        return epoch;
    }

    private static boolean hasRotated(KeysStatus keys, long oldEpoch) {
        return keys.epoch() > oldEpoch && keys.waitingFor().isEmpty();
    }

    private long count(Predicate<Node> condition) {
        return nodes.values().stream().filter(condition).count();
    }

    /** Returns the time by which each node has met the condition. */
    private long await(Predicate<Node> condition) throws InterruptedException, TimeoutException {
        long start = System.nanoTime();
        var waiting = new ArrayList<>(nodes.values());
        while (true) {
            waiting.removeIf(condition);
            long now = System.nanoTime();
            if (waiting.isEmpty()) {
                return now;
            }
            if (now - start > TIMEOUT.toNanos()) {
                throw new TimeoutException(waiting.size() + " nodes are still waiting after " + TIMEOUT.toSeconds()
                        + " s, such as " + waiting.getFirst().member.overlay().name());
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Runs tasks that consist of an endpoint with user-space sockets. */
    private final class EndpointRunner implements TaskRunner {
        @Override
        public String kind() {
            return TASK_KIND;
        }

        @Override
        public RunningTask start(TaskOrder order) throws IOException {
            Endpoint endpoint =
                    order.network().attach(EndpointSpec.named(order.name()).sockets());
            taskStarts.incrementAndGet();
            return new EndpointTask(order.name(), endpoint, new CompletableFuture<>());
        }
    }

    private record EndpointTask(String endpoint, Endpoint attachment, CompletableFuture<Integer> ended)
            implements RunningTask {
        @Override
        public void end(Duration grace) throws IOException {
            attachment.close();
        }
    }
}
