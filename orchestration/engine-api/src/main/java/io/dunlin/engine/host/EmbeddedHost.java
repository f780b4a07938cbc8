package io.dunlin.engine.host;

import io.dunlin.common.threads.Supervised;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNode;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The host of an Engine API that an application serves for its own {@link SwarmNode}. */
public final class EmbeddedHost implements EngineHost, Supervised {
    private final SwarmNode node;
    private final @Nullable Path engineSocket;
    private final Consumer<String> log;

    /**
     * Creates the host. The caller still owns the node.
     *
     * @param engineSocket the socket of the container engine that gets all other requests, or null for none
     */
    public EmbeddedHost(SwarmNode node, @Nullable Path engineSocket, Consumer<String> log) {
        this.node = node;
        this.engineSocket = engineSocket;
        this.log = log;
    }

    @Override
    public Supervisor supervisor() {
        return node.overlay().supervisor();
    }

    @Override
    public LocalNode local() {
        return new LocalNode(
                LocalNode.State.ACTIVE,
                node.id(),
                Objects.toString(node.overlay().config().dataPath(), ""),
                node.isManager(),
                node.managers(),
                node.swarm().problem());
    }

    @Override
    public Optional<Swarm> swarm() {
        return Optional.of(node.swarm());
    }

    @Override
    public void onSwarmChange(Runnable listener) {
        // An embedded node has the same swarm for its whole life.
    }

    @Override
    public SwarmAdministration administration() {
        return new EmbeddedAdministration(node);
    }

    @Override
    public Optional<OverlayNode> overlay() {
        return Optional.of(node.overlay());
    }

    @Override
    public Optional<Path> engineSocket() {
        return Optional.ofNullable(engineSocket);
    }

    @Override
    public Consumer<String> log() {
        return log;
    }
}
