package io.dunlin.daemon.handlers.plane;

import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages a node's networks and services, either through the swarm managers or locally on a standalone node.
 * Implementations are thread-safe.
 *
 * <p>If a {@code network} argument is null, the network is inferred, and must be unambiguous. A rejected operation
 * throws {@link BadInput}, {@link IllegalArgumentException} or {@link IllegalStateException}.
 */
public sealed interface ControlPlane permits StandaloneControlPlane, SwarmControlPlane {
    /** Returns the network with the given name, or all networks if the name is null. */
    NetworksReply networks(@Nullable String name) throws IOException;

    /** Creates a network and returns it. */
    NetworksReply createNetwork(NetworkJson network) throws IOException;

    /**
     * Removes a network and returns its state before the removal. If {@code force} is true, the network is removed even
     * if endpoints are attached.
     */
    NetworksReply removeNetwork(String name, boolean force) throws IOException;

    List<ServicesReply.Service> services() throws IOException;

    ServicesReply.Service service(@Nullable String network, String name) throws IOException;

    /** Creates a service and returns it. */
    ServicesReply.Service createService(@Nullable String network, ServiceSpec spec, ServiceChange settings)
            throws IOException;

    /** Updates a service and returns the result. A rollback, if requested, precedes the change. */
    ServicesReply.Service updateService(@Nullable String network, String name, ServiceChange change, boolean rollback)
            throws IOException;

    /** Restores the whole definition that a service had before its last update, and returns the result. */
    ServicesReply.Service revertService(@Nullable String network, String name) throws IOException;

    /**
     * Removes the access rules that a removed service has left in force. Returns false, and changes nothing, if the
     * service exists or has no rules.
     */
    default boolean removeOrphanedRules(@Nullable String network, String name) throws IOException {
        return false;
    }

    /** Removes a service and returns its state before the removal. */
    ServicesReply.Service removeService(@Nullable String network, String name) throws IOException;
}
