package io.dunlin.engine.host;

import io.dunlin.swarm.ClusterSettings;
import io.dunlin.swarm.SwarmNode;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Administers the swarm of an embedded node. The application owns the node, so clients cannot change its membership. */
record EmbeddedAdministration(SwarmNode node) implements SwarmAdministration {
    @Override
    public void init(Addresses addresses, List<String> pools, @Nullable Integer subnetSize) throws IOException {
        throw SwarmUnavailableException.alreadyMember();
    }

    @Override
    public void forceNewCluster() {
        throw ownedByApplication("force a new cluster", "forceNewCluster");
    }

    @Override
    public void join(Addresses addresses, String token, List<String> managers) throws IOException {
        throw SwarmUnavailableException.alreadyMember();
    }

    @Override
    public void leave(boolean isForced) {
        throw ownedByApplication("leave the swarm", "leave");
    }

    private static IllegalArgumentException ownedByApplication(String action, String method) {
        return new IllegalArgumentException(
                "this node is embedded in an application, which alone can " + action + " (SwarmNode." + method + ")");
    }

    @Override
    public ClusterSettings settings() throws IOException {
        return node.settings();
    }

    @Override
    public String joinToken(SwarmRole role) throws IOException {
        return node.joinToken(role);
    }

    @Override
    public void rotateJoinToken(SwarmRole role) throws IOException {
        var _ = node.rotateJoinToken(role);
    }

    @Override
    public void rotateRoot() throws IOException {
        node.rotateRootCa();
    }

    @Override
    public void setCertificateLifetime(Duration lifetime) throws IOException {
        node.setCertificateLifetime(lifetime);
    }
}
