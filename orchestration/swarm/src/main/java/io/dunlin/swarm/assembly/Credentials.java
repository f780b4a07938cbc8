package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Role;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The join tokens and the certificate authority of a swarm. Every method fails with an {@link IOException} on a worker. Thread-safe. */
public final class Credentials {
    private final Membership membership;

    Credentials(Membership membership) {
        this.membership = membership;
    }

    public String joinToken(SwarmRole role) throws IOException {
        return membership.requireManager().token(Role.valueOf(role.name())).format();
    }

    /** Invalidates the join token of the given role and returns its replacement. */
    public String rotateJoinToken(SwarmRole role) throws IOException {
        return membership
                .requireManager()
                .rotateToken(Role.valueOf(role.name()))
                .format();
    }

    /** Returns the root CA certificates in PEM format: one, or two during a CA rotation. */
    public List<String> rootCertificates() throws IOException {
        return membership.requireManager().read(ClusterState::roots);
    }

    /** Starts a rotation of the root CA. */
    public void rotateRoot() throws IOException {
        membership.requireManager().rotateRootCa();
    }

    /** Returns the names of the nodes that do not have a certificate from the new root CA yet. */
    public List<String> uncertified() throws IOException {
        return membership.requireManager().uncertified();
    }

    /** Returns the validity period of newly issued node certificates. */
    public Duration certificateLifetime() throws IOException {
        return membership.requireManager().read(ClusterState::certificateValidity);
    }

    /** Sets the validity period of newly issued node certificates. */
    public void certificateLifetime(Duration lifetime) throws IOException {
        membership.requireManager().setCertificateValidity(lifetime);
    }
}
