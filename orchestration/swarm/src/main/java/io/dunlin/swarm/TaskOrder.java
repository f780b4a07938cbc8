package io.dunlin.swarm;

import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A task that is assigned to this node. The library implements this interface, and later versions may add methods. */
public interface TaskOrder {
    /** Returns the task's unique ID, which does not change when the task is restarted. */
    String id();

    /**
     * Returns the task's human-readable name, such as {@code web.1.k3a9x2}. Give the task's endpoints this name: they
     * then belong to the service from their first packet, with its access rules and its identity as a caller. An
     * endpoint with another name gets both only after {@link TaskRunner#start} has returned.
     */
    String name();

    String service();

    /** Returns the task's slot number, starting at 1, or 0 for a global service. */
    int slot();

    /** Returns the task's specification, in which any {@linkplain TaskOption#TEMPLATES templates} have been expanded. */
    TaskSpec spec();

    /** Returns the network to attach the task to. */
    OverlayNetwork network();

    /**
     * Returns the content of one of the task's {@linkplain TaskSpec#secrets() secrets}. The node fetches the secret
     * from a manager once, and caches it in memory for as long as the task is assigned to the node.
     *
     * @throws IOException if no manager is reachable, or the task has no access to a secret with this name
     */
    default byte[] secret(String name) throws IOException {
        throw new IOException("task " + name() + " has no access to secret " + name);
    }

    /** Returns all networks to attach the task to. The first is {@link #network}. */
    default List<OverlayNetwork> networks() {
        return List.of(network());
    }

    /**
     * Returns the content of one of the task's {@linkplain TaskOption#CONFIG configs}.
     *
     * @throws IOException if no manager is reachable, or the task has no config with this name
     */
    default byte[] config(String name) throws IOException {
        throw new IOException("task " + name() + " has no access to config " + name);
    }

    /**
     * Returns the credentials for pulling the task's image, or empty if the service has none.
     *
     * @throws IOException if no manager is reachable
     */
    default Optional<RegistryCredentials> registryCredentials() throws IOException {
        return Optional.empty();
    }

    /** Returns the ID of the task's service, or an empty string if it is unknown. */
    default String serviceId() {
        return "";
    }

    /** Returns the ID of the node that runs the task, or an empty string if it is unknown. */
    default String nodeId() {
        return "";
    }
}
