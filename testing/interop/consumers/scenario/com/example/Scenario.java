package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.daemon.Daemon;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.metrics.DunlinMetrics;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskSpec;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Uses the features of Dunlin that depend on other libraries, and prints what it sees. The arguments are two loopback
 * addresses and the parts to run. State is stored in the working directory.
 */
public final class Scenario {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A class of each library whose version is reported, if the application has that library. */
    private static final List<String> LIBRARIES = List.of(
            "com.fasterxml.jackson.databind.ObjectMapper",
            "com.fasterxml.jackson.dataformat.yaml.YAMLFactory",
            "com.github.benmanes.caffeine.cache.Caffeine",
            "io.micrometer.core.instrument.MeterRegistry",
            "io.netty.channel.Channel",
            "org.bouncycastle.cert.X509CertificateHolder",
            "org.bouncycastle.crypto.BlockCipher",
            "org.slf4j.Logger",
            "org.springframework.boot.SpringApplication",
            "org.yaml.snakeyaml.Yaml",
            "tools.jackson.databind.ObjectMapper");

    private Scenario() {}

    public static void main(String[] arguments) throws Exception {
        libraries();
        for (String part : List.of(arguments).subList(2, arguments.length)) {
            switch (part) {
                case "nodes" -> twoNodes(arguments[0], arguments[1]);
                case "swarm" -> swarm(arguments[0], arguments[1]);
                case "daemon" -> daemon(arguments[0]);
                default -> throw new IllegalArgumentException(
                        "unknown part " + part + ": expected nodes, swarm or daemon");
            }
        }
    }

    private static void libraries() throws Exception {
        for (String name : LIBRARIES) {
            Class<?> type = Class.forName(Scenario.class.getModule(), name);
            if (type != null) {
                var jar = type.getProtectionDomain().getCodeSource().getLocation();
                System.out.println("library: " + Path.of(jar.toURI()).getFileName());
            }
        }
    }

    private static void twoNodes(String first, String second) throws Exception {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        NetworkSpec backend = NetworkSpec.named("backend").vni(4096).subnet("10.1.0.0/24").encrypted();
        try (var one = OverlayNode.start(gossiping("one", first, second, key));
                var two = OverlayNode.start(gossiping("two", second, first, key));
                var metrics = new DunlinMetrics(two)) {
            OverlayNetwork servers = one.network(backend);
            servers.service(ServiceSpec.named("web").port(80));
            Greeter.serve(servers.attach(EndpointSpec.named("web.1").service("web").sockets()), "hello");
            System.out.println("nodes: " + fetch(two.network(backend), "web"));

            var registry = new SimpleMeterRegistry();
            metrics.bindTo(registry);
            double sent = registry.get("dunlin.network.sent.bytes").functionCounter().count();
            System.out.println("metrics: " + (sent > 0 ? "bytes were sent" : "nothing was sent"));
        }
    }

    private static void swarm(String first, String second) throws Exception {
        SwarmConfig managerConfig = SwarmConfig.of(node("manager", first), Path.of("manager")).listen(first);
        SwarmConfig workerConfig = SwarmConfig.of(node("worker", second), Path.of("worker"))
                .listen(second)
                .runs(new Greeter());
        try (var manager = SwarmNode.init(managerConfig);
                var _ = SwarmNode.join(workerConfig, manager.joinToken(SwarmRole.WORKER), first)) {
            Swarm swarm = manager.swarm();
            swarm.createNetwork(SwarmNetworkSpec.named("backend").encrypted());
            ServiceSpec service = ServiceSpec.named("greeter").port(80).preferLocal();
            swarm.createService(
                    ServiceDefinition.of(service).network("backend").tasks(TaskSpec.of("greeter", "bonjour")));
            System.out.println("swarm: " + fetch(manager.network("backend"), "greeter"));

            SwarmTask task = swarm.tasks("backend", "greeter").getFirst();
            String output = swarm.logs(task.id(), LogQuery.ALL.tail(7)).lines().getFirst().text();
            System.out.println("output: " + output + " from " + task.node());
        }
        try (var manager = SwarmNode.resume(managerConfig).orElseThrow();
                var _ = SwarmNode.resume(workerConfig).orElseThrow()) {
            ServiceSpec stored = retry(() -> manager.swarm().service("backend", "greeter").spec());
            String answer = fetch(retry(() -> manager.network("backend")), "greeter");
            System.out.println("restarted: " + answer + ", prefers local " + stored.prefersLocal());
        }
    }

    private static void daemon(String address) throws IOException {
        Path socket = Path.of("control.sock").toAbsolutePath();
        Path file = Files.writeString(Path.of("node.yaml"), """
                node: daemon
                dataPath: {address: %s, mtu: 1500}
                control: %s
                networks: [{name: from-yaml, vni: 4096, subnets: [10.2.0.0/24]}]
                """.formatted(address, socket));
        try (var daemon = Daemon.start(file, Path.of("daemon"), System.err::println)) {
            request(socket, """
                    {"ask":"create-network","network":{"name":"from-json","vni":4097,"subnets":["10.3.0.0/24"]}}
                    """);
            request(socket, "{\"ask\":\"status\"}\n");
            System.out.println("daemon: "
                    + daemon.node().networks().stream().map(each -> each.spec().name()).sorted().toList());
        }
    }

    private static void request(Path socket, String line) throws IOException {
        try (var control = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            control.write(UTF_8.encode(line));
            System.out.println("response: " + new BufferedReader(Channels.newReader(control, UTF_8)).readLine());
        }
    }

    private static NodeConfig node(String name, String address) {
        return NodeConfig.named(name).dataPath(address).underlayMtu(1500);
    }

    private static NodeConfig gossiping(String name, String address, String seed, byte[] key) {
        return node(name, address)
                .gossip(GossipConfig.named(name).listen(address).join(seed).encrypted(KeyRing.of(key)));
    }

    /** Returns the answer of a service, once the network knows the service and has keys. */
    private static String fetch(OverlayNetwork network, String service) throws Exception {
        try (Endpoint client = retry(() -> network.attach(EndpointSpec.named("client").sockets()))) {
            return retry(() -> {
                try (Socket socket = client.socketFactory().createSocket(service, 80)) {
                    socket.setSoTimeout((int) TIMEOUT.toMillis());
                    return new String(socket.getInputStream().readAllBytes(), UTF_8);
                }
            });
        }
    }

    /** Polls until the cluster has converged. A linkage error is not an exception, and so ends the program at once. */
    private static <T> T retry(Callable<T> action) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (true) {
            try {
                return action.call();
            } catch (Exception e) {
                if (Instant.now().isAfter(deadline)) {
                    throw e;
                }
                Thread.sleep(50);
            }
        }
    }
}
