package io.dunlin.swarm.assembly;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.UntrustedPeerException;
import io.dunlin.cluster.manager.JoinAbortedException;
import io.dunlin.cluster.manager.Memberships;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.swarm.SwarmConfig;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.util.List;
import java.util.function.Supplier;

/** One node's attempts to join a swarm. They share a key pair, so the managers register the node at most once. */
public final class SwarmJoin {
    private final Supplier<JoinToken> token;
    private final KeyPair keys;

    /**
     * Prepares to join, without contacting a manager.
     *
     * @param token returns the current token, also whenever a temporary node joins again
     * @throws IllegalArgumentException if the token is malformed
     */
    public SwarmJoin(Supplier<String> token) throws IOException {
        SwarmMembership.checkToken(token.get());
        this.token = () -> JoinToken.parse(token.get());
        this.keys = Memberships.generateKeys(SystemHost.get());
    }

    /**
     * Joins through the first member that responds. A host that refuses connections on the default managers' port may
     * be a worker, so its gossip port is tried too.
     */
    public SwarmMembership attempt(SwarmMembership.Settings settings, List<InetSocketAddress> managers)
            throws IOException {
        try {
            return join(settings, managers);
        } catch (IOException e) {
            List<InetSocketAddress> workers = managers.stream()
                    .filter(each -> each.getPort() == SwarmConfig.MANAGER_PORT && !each.isUnresolved())
                    .map(each -> new InetSocketAddress(each.getAddress(), GossipConfig.DEFAULT_PORT))
                    .toList();
            if (!(e.getCause() instanceof ConnectException) || isLocalFailure(e) || workers.isEmpty()) {
                throw e;
            }
            try {
                return join(settings, workers);
            } catch (IOException second) {
                if (isLocalFailure(second) || isRejection(second)) {
                    throw second;
                }
                e.addSuppressed(second);
                throw e;
            }
        }
    }

    private SwarmMembership join(SwarmMembership.Settings settings, List<InetSocketAddress> members)
            throws IOException {
        return new SwarmMembership(
                settings,
                (setup, advertise) -> settings.isTemporary()
                        ? Memberships.joinTemporarily(setup, advertise, token, members, keys)
                        : Memberships.join(setup, advertise, token.get(), members, keys));
    }

    /** Returns whether an attempt failed because a manager has rejected it for good, or belongs to another swarm. */
    public static boolean isRejection(IOException failure) {
        return (failure instanceof RejectedException rejected && rejected.code() != RejectionCode.OUTAGE)
                || isUntrusted(failure);
    }

    /** Returns whether a request failed because the managers have removed this node, or do not know it. */
    public static boolean isRemoval(IOException failure) {
        return failure instanceof RejectedException rejected
                && (rejected.code() == RejectionCode.REMOVED || rejected.code() == RejectionCode.UNKNOWN_NODE);
    }

    /** Returns whether an attempt failed because the peer has not proven to be a manager of the token's swarm. */
    public static boolean isUntrusted(IOException failure) {
        return failure instanceof UntrustedPeerException;
    }

    /** Returns whether an attempt failed because of this host, such as its disk, and must not be repeated. */
    public static boolean isLocalFailure(IOException failure) {
        return failure instanceof JoinAbortedException;
    }
}
