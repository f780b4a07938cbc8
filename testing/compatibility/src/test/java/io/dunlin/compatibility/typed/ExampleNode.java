package io.dunlin.compatibility.typed;

import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.compatibility.Loopback;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A node with a control socket, against which the lines of {@code typed.txt} are run. It is named host1 and has the
 * encrypted network "backend". Its endpoint web.1 (10.0.0.2) is a backend of the service "web", which one of the lines
 * creates. A second host, named gone, has left the cluster.
 */
final class ExampleNode implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").encrypted();

    private final OverlayNode node;
    private final ControlServer server;
    private final Path socket;
    private final Endpoint web;

    private ExampleNode(OverlayNode node, ControlServer server, Path socket, Endpoint web) {
        this.node = node;
        this.server = server;
        this.socket = socket;
        this.web = web;
    }

    static ExampleNode start(Path directory) throws IOException {
        OverlayNode node = OverlayNode.start(config("host1", 1));
        try {
            // A constant problem makes the fields of a problem appear in every status, whatever the timing.
            node.health().include(() -> List.of(new Problem(Problem.QUORUM, "swarm", "an example")));
            var network = node.network(BACKEND);
            try (OverlayNode gone = OverlayNode.start(config("gone", 2).join(Loopback.address(1)))) {
                gone.network(BACKEND).attach(EndpointSpec.named("job").inMemory());
            }
            await(() -> node.cluster().orElseThrow().members() == 1);
            Endpoint web = network.attach(EndpointSpec.named("web.1")
                    .address("10.0.0.2")
                    .service("web")
                    .inMemory());
            // Likewise, a refused call makes the fields of a flow appear.
            var syn = Transport.tcp(1, 2, Transport.SYN, new byte[0], new byte[0]);
            web.packets()
                    .write(ByteBuffer.wrap(
                            Ipv4Packet.of("10.0.0.2", "10.0.0.3").carrying(syn).bytes()));
            await(() -> !node.flows().local().flows().isEmpty());
            Path socket = directory.resolve("host1").resolve("control.sock");
            return new ExampleNode(
                    node, ControlServer.start(Supervisor.standalone(), requests(node), socket), socket, web);
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private static NodeConfig config(String name, int host) {
        String address = Loopback.address(host);
        var gossip = GossipConfig.named(name)
                .listen(address)
                .profile(Profile.local())
                .encrypted(KeyRing.of("k".repeat(32).getBytes(StandardCharsets.US_ASCII)));
        return NodeConfig.named(name)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(gossip);
    }

    private static RouteTable requests(OverlayNode node) {
        var plan = NodePlan.of(Map.of(), node.config().settings());

        return Routes.forNode(
                node,
                FileReload.of(node, plan, () -> plan, new ReconcileLoop(Supervisor.standalone()), _ -> {}),
                true,
                JoinPolicy.STATIC,
                Optional.empty());
    }

    Path socket() {
        return socket;
    }

    /**
     * Sends a request and returns the response lines. Packets are sent meanwhile, because some requests wait for one.
     */
    List<JsonNode> ask(String request) {
        var answer = new CompletableFuture<List<JsonNode>>();
        Thread.ofVirtual().start(() -> {
            try {
                answer.complete(exchange(request));
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        byte[] packet = Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.udp(1, 2, payload(10)))
                .bytes();
        await(() -> request, () -> {
            web.packets().write(ByteBuffer.wrap(packet));
            return answer.isDone();
        });
        await(
                () -> request + " has finished",
                () -> node.networks().stream()
                        .flatMap(network -> network.endpoints().stream())
                        .noneMatch(endpoint -> endpoint.spec().name().startsWith("forward-")));
        return answer.join();
    }

    private List<JsonNode> exchange(String request) throws IOException {
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            channel.write(ByteBuffer.wrap((request + "\n").getBytes(StandardCharsets.UTF_8)));
            var lines = new LineChannel(channel, 1 << 20);
            var answers = new ArrayList<JsonNode>();
            for (Optional<String> line = lines.read(); line.isPresent(); line = lines.read()) {
                answers.add(JSON.readTree(line.get()));
                if (answers.getLast().path("bytes").isInt()) { // A part of a binary stream follows.
                    lines.transferTo(
                            OutputStream.nullOutputStream(),
                            answers.getLast().path("bytes").asInt());
                }
                if (answers.getLast().has("listens")) {
                    break; // this response stays open until the connection closes
                }
            }
            return answers;
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        node.close();
    }
}
