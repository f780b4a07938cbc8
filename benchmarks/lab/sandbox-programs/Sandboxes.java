import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

/**
 * A runtime for benchmarks/lab/sandboxes, which also runs on release 0.6.0. Its arguments are the host's number, its state
 * directory, and "persistent" or "default". It reads lines of the form "attach|detach THREADS NAMESPACE...", and answers each
 * with the nanoseconds that it took.
 */
public class Sandboxes {
    private static final Map<String, Endpoint> attached = new ConcurrentHashMap<>();

    public static void main(String[] args) throws Exception {
        String name = "h" + args[0];
        Path state = Path.of(args[1]);
        var gossip = GossipConfig.named(name).join("192.168.39.1", "192.168.39.2");
        var node = OverlayNode.start(NodeConfig.named(name).dataPath("192.168.39." + args[0])
                .gossip(gossip.encrypted(KeyRing.of(Files.readAllBytes(state.resolve("key")))))
                .pools(PoolsConfig.DEFAULT.stateFile(state.resolve(name + ".pools"))));
        Runtime.getRuntime().addShutdownHook(new Thread(new FutureTask<>(() -> {
            node.close();
            return true;
        })));
        var network = node.network(NetworkSpec.named("boxes").subnet("10.20.0.0/16").encrypted());
        var options = args[2].equals("persistent")
                ? (EndpointOptions) EndpointOptions.class.getMethod("persistent").invoke(EndpointOptions.DEFAULT)
                : EndpointOptions.DEFAULT;
        IO.println("ready");
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            List<String> words = List.of(line.split(" "));
            long began = System.nanoTime();
            try (var pool = Executors.newFixedThreadPool(Integer.parseInt(words.get(1)))) {
                var calls = words.stream().skip(2).map(box -> pool.submit(() -> {
                    if (words.getFirst().equals("attach")) {
                        attached.put(box, network.attach(EndpointSpec.named(box).namespace("/run/netns/" + box), options));
                    } else {
                        attached.remove(box).close();
                    }
                    return true;
                }));
                for (Future<Boolean> call : calls.toList()) {
                    call.get();
                }
            }
            IO.println(System.nanoTime() - began);
        }
    }
}
