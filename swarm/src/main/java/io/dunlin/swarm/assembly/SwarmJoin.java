package io.dunlin.swarm.assembly;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.JoinAbortedException;
import io.dunlin.cluster.manager.Memberships;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.util.List;

/** One node's attempts to join a swarm. They share a key pair, so the managers register the node at most once. */
public final class SwarmJoin {
    private final JoinToken token;
    private final KeyPair keys;

    /**
     * Prepares to join, without contacting a manager.
     *
     * @throws IllegalArgumentException if the token is malformed
     */
    public SwarmJoin(String token) throws IOException {
        this.token = JoinToken.parse(token);
        this.keys = Memberships.generateKeys(SystemHost.get());
    }

    /** Joins through the first manager that responds. */
    public SwarmMembership attempt(SwarmMembership.Settings settings, List<InetSocketAddress> managers)
            throws IOException {
        return new SwarmMembership(
                settings, (setup, advertise) -> Memberships.join(setup, advertise, token, managers, keys));
    }

    /** Returns whether an attempt failed because of this host, such as its disk, and must not be repeated. */
    public static boolean isLocalFailure(IOException failure) {
        return failure instanceof JoinAbortedException;
    }
}
