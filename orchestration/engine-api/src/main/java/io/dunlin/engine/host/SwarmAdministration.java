package io.dunlin.engine.host;

import io.dunlin.swarm.ClusterSettings;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operations behind {@code /swarm}: a node's membership, and the join tokens and certificate authority of its swarm.
 * A method throws {@link IllegalArgumentException} if the user's input is wrong. Thread-safe.
 */
public interface SwarmAdministration {
    /**
     * The addresses of a node that creates or joins a swarm. A null component selects the default.
     *
     * @param advertise an IP address or an interface
     * @param listen an IP address or an interface, with an optional port
     * @param dataPath an IP address or an interface
     */
    record Addresses(
            @Nullable String advertise,
            @Nullable String listen,
            @Nullable String dataPath,
            @Nullable Integer dataPathPort) {}

    /**
     * Creates a swarm, and returns when the node runs as its manager.
     *
     * @param pools the address ranges from which subnets are allocated; empty for the default
     * @param subnetSize the prefix length of those subnets, or null for the default
     */
    void init(Addresses addresses, List<String> pools, @Nullable Integer subnetSize) throws IOException;

    /** Makes this node the only manager of its swarm. */
    void forceNewCluster() throws IOException;

    /** Joins a swarm through the first of the managers that responds. */
    void join(Addresses addresses, String token, List<String> managers) throws IOException;

    void leave(boolean isForced) throws IOException;

    ClusterSettings settings() throws IOException;

    String joinToken(SwarmRole role) throws IOException;

    void rotateJoinToken(SwarmRole role) throws IOException;

    /** Starts a rotation of the root CA. */
    void rotateRoot() throws IOException;

    void setCertificateLifetime(Duration lifetime) throws IOException;
}
