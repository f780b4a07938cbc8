package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.reply.TrustReply;
import io.dunlin.daemon.api.spec.Confidential;
import io.dunlin.daemon.api.spec.HostAddresses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The control API requests for the host's swarm membership. They are available even when no node is running. */
public final class SwarmRequests {
    private SwarmRequests() {}

    /** Returns the host's identity and role in its swarm. */
    @Operation(name = "swarm", kind = QUERY)
    public record GetSwarm() implements Request<SwarmReply> {}

    /**
     * Initializes a swarm. The reply includes the worker join token.
     *
     * @param pools the address ranges from which subnets are allocated
     * @param maskLength the prefix length of the allocated subnets
     * @param forceNewCluster whether to recover the existing swarm with this node as its only manager, instead of
     *     creating a swarm. If set, the other fields are ignored
     */
    @Operation(name = "swarm-init", kind = COMMAND)
    public record InitSwarm(
            @JsonUnwrapped HostAddresses addresses,
            List<String> pools,
            @Nullable Integer maskLength,
            boolean forceNewCluster)
            implements Request<SwarmReply> {}

    /**
     * Joins a swarm. If the node is already a member, the request needs no token and only updates the manager addresses
     * and the host's own addresses.
     */
    @Operation(name = "swarm-join", kind = COMMAND)
    public record JoinSwarm(
            @Confidential @Nullable String token,
            List<String> managers,
            @JsonUnwrapped HostAddresses addresses) implements Request<SwarmReply> {
        /** Returns a string representation that omits the join token. */
        @Override
        public String toString() {
            return "JoinSwarm[managers=" + managers + ", addresses=" + addresses + "]";
        }
    }

    /** Leaves the swarm, and returns the host's former identity and role. */
    @Operation(name = "swarm-leave", kind = COMMAND)
    public record LeaveSwarm(boolean force) implements Request<SwarmReply> {}

    /** Drains and stops the host's tasks, and replies when they have ended. The node accepts no tasks until it restarts. */
    @Operation(name = "swarm-stop-tasks", kind = COMMAND)
    public record StopTasks() implements Request<SwarmReply> {}

    /**
     * Returns a join token.
     *
     * @param role {@code worker} or {@code manager}
     * @param rotate whether to invalidate the role's current token first
     */
    @Operation(name = "swarm-token", kind = COMMAND)
    public record GetJoinToken(
            @JsonProperty(required = true) String role, boolean rotate) implements Request<SwarmReply> {}

    /**
     * Applies the requested changes to the swarm's root CA, if any, and returns the CA's state.
     *
     * @param rotate whether to start a rotation of the root CA
     * @param certificateSeconds the new validity period of node certificates in seconds, or null to leave it unchanged
     */
    @Operation(name = "swarm-ca", kind = COMMAND)
    public record ConfigureCa(boolean rotate, @Nullable Integer certificateSeconds) implements Request<TrustReply> {}

    /** Makes the swarm refuse nodes and identities that cannot be verified. This cannot be undone. */
    @Operation(name = "swarm-require-verified", kind = COMMAND)
    public record RequireVerified() implements Request<SwarmReply> {}

    /** Sets the dispatcher heartbeat. A failed node keeps its tasks and its connections for three such periods. */
    @Operation(name = "swarm-heartbeat", kind = COMMAND)
    public record SetHeartbeat(
            @JsonProperty(required = true) long periodMillis) implements Request<SwarmReply> {}

    /** Writes a backup of the swarm to a new file on the node's host. */
    @Operation(name = "swarm-backup", kind = COMMAND)
    public record BackUpSwarm(@JsonProperty(required = true) String file) implements Request<SwarmReply> {}

    /** Restores a swarm from a backup, with this node as its manager. The reply includes the join token for workers. */
    @Operation(name = "swarm-restore", kind = COMMAND)
    public record RestoreSwarm(
            @JsonProperty(required = true) String file,
            @JsonUnwrapped HostAddresses addresses) implements Request<SwarmReply> {}
}
