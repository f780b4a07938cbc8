package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.handlers.Routes;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A base class that starts a node without networks, and its control socket, for each test. */
@Timeout(30)
public class NodeUnderControl {
    @TempDir
    protected Path directory;

    protected Path path;

    protected OverlayNode node;

    protected ControlServer server;

    /** The node's configuration, which initially has no networks. */
    protected NodePlan file;

    protected final ReconcileLoop upkeep = new ReconcileLoop(Supervisor.standalone());

    @BeforeEach
    final void start() throws IOException {
        path = directory.resolve("own").resolve("n.sock");
        var config = NodeConfig.named("n")
                .dataPath("127.0.0.1")
                .port(freePort())
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
        node = OverlayNode.start(config, NodeOptions.DEFAULT.policyFile(directory.resolve("n.policies")));
        file = plan(config);
        var reload = FileReload.of(node, file, () -> file, upkeep, _ -> {});
        server = ControlServer.start(
                Supervisor.standalone(),
                Routes.forNode(node, reload, false, JoinPolicy.STATIC, Optional.empty()),
                path);
    }

    private static NodePlan plan(NodeConfig config) {
        return new NodePlan(
                "node.yaml:1: ",
                Map.of(),
                config.settings(),
                Optional.empty(),
                SecurityAssociations.NONE,
                List.of(),
                List.of(),
                Optional.empty());
    }

    /** Returns the routes of a standalone node whose configuration has no networks. */
    public static RouteTable requests(OverlayNode node, boolean mayReveal) {
        return requests(node, mayReveal, Optional.empty());
    }

    /** Returns the routes of a node that may be in a swarm, and whose configuration has no networks. */
    public static RouteTable requests(OverlayNode node, boolean mayReveal, Optional<SwarmControl> swarm) {
        NodePlan plan = plan(node.config());

        return Routes.forNode(
                node,
                FileReload.of(node, plan, () -> plan, new ReconcileLoop(Supervisor.standalone()), _ -> {}),
                mayReveal,
                JoinPolicy.STATIC,
                swarm);
    }

    @AfterEach
    final void stop() throws IOException {
        server.close();
        upkeep.close();
        node.close();
    }

    protected static int freePort() throws IOException {
        try (var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    protected String ask(String request) {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)));
            return everything(channel);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    protected static String everything(SocketChannel channel) throws IOException {
        var bytes = ByteBuffer.allocate(64 << 10);
        while (channel.read(bytes) >= 0) {
            assertThat(bytes.hasRemaining()).isTrue();
        }
        return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
    }
}
