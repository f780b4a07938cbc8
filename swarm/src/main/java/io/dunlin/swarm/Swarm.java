package io.dunlin.swarm;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A swarm, as one of its nodes sees and changes it. Any thread. The library alone implements it; later versions may do more.
 *
 * <p>Nodes are named by their name, their id or its beginning, networks and services by their name or id. Everything but {@link #networks}, {@link #services} and {@link
 * #trouble} wants a manager: on a worker it fails with an {@link IOException} that names the managers. The same says that too few managers are there to decide, or that none
 * is reached. {@link IllegalStateException} means that managers refused, and why.
 */
public interface Swarm {
    /** The id of the swarm. */
    String id();

    /** Says why this node hears nothing from managers, or cannot be one; empty if all is well. */
    String trouble();

    // ------------------------------------------------------------------ nodes

    List<SwarmMember> members() throws IOException;

    /** Finds a node; {@code self} is the one that is asked. */
    SwarmMember member(String node) throws IOException;

    /**
     * Makes a node a manager or a worker. It takes up its new part by itself.
     *
     * @throws IllegalStateException if a majority of the managers would no longer be reachable
     */
    SwarmMember setRole(String node, SwarmRole role) throws IOException;

    /**
     * Makes a node a manager or a worker.
     *
     * @param isForced whether to change the role even if the swarm would lose its quorum
     */
    default SwarmMember setRole(String node, SwarmRole role, boolean isForced) throws IOException {
        return setRole(node, role);
    }

    SwarmMember setAvailability(String node, Availability availability) throws IOException;

    /** Gives a node these labels in place of those that it has. */
    SwarmMember setLabels(String node, Map<String, String> labels) throws IOException;

    /**
     * Removes a node for good. Its addresses are free, and all keys turn at once, so that it can read nothing of what is said from then on.
     *
     * @param isForced also one that is up, or a manager, even if the swarm would lose its quorum
     * @return the node as it was
     */
    SwarmMember remove(String node, boolean isForced) throws IOException;

    // ------------------------------------------------------------------ networks

    /** All of them on a manager, and on a worker those that it takes part in. */
    List<SwarmNetwork> networks() throws IOException;

    /** Makes a network, and returns it with what managers chose. */
    SwarmNetwork createNetwork(SwarmNetworkSpec network) throws IOException;

    /**
     * Removes a network.
     *
     * @param isForced also one that has endpoints; services have to go first all the same
     * @return the network as it was
     */
    SwarmNetwork removeNetwork(String network, boolean isForced) throws IOException;

    // ------------------------------------------------------------------ services

    /** All of them on a manager, and on a worker those of the networks that it takes part in. */
    List<SwarmService> services() throws IOException;

    /**
     * Finds one of {@link #services}.
     *
     * @param network null: the service's name says which
     */
    SwarmService service(@Nullable String network, String service) throws IOException;

    /**
     * Makes a service, which all nodes in its network offer.
     *
     * @param network null: the only one there is beside the one for published ports
     * @param service its virtual IPs come from the network, unless it is asked for with some
     */
    SwarmService createService(@Nullable String network, ServiceSpec service) throws IOException;

    /**
     * Makes a service that hosts have ports for.
     *
     * @param network null: the only one there is beside the one for published ports
     * @param published those without a number get the first free ones from 30000 up
     */
    default SwarmService createService(@Nullable String network, ServiceSpec service, List<PublishedPort> published)
            throws IOException {
        throw new UnsupportedOperationException("this swarm publishes no ports");
    }

    /**
     * Gives a service these ports of hosts in place of those that it has.
     *
     * @param network null: the service's name says which
     * @param published those without a number get the first free ones from 30000 up
     */
    default SwarmService publish(@Nullable String network, String service, List<PublishedPort> published)
            throws IOException {
        throw new UnsupportedOperationException("this swarm publishes no ports");
    }

    /**
     * Makes a service, and has the swarm run it.
     *
     * @param network null: the only one there is beside the one for published ports
     * @param published those without a number get the first free ones from 30000 up
     */
    default SwarmService createService(
            @Nullable String network,
            ServiceSpec service,
            List<PublishedPort> published,
            TaskSpec tasks,
            Replicas replicas)
            throws IOException {
        throw new UnsupportedOperationException("this swarm runs no tasks");
    }

    /**
     * Has the tasks of a service run something else, or be more or fewer. If they run something else, new ones take the place of the old ones step by step.
     *
     * @param network null: the service's name says which
     */
    default SwarmService updateTasks(@Nullable String network, String service, TaskSpec tasks, Replicas replicas)
            throws IOException {
        throw new UnsupportedOperationException("this swarm runs no tasks");
    }

    /**
     * Has the tasks of a service run again what they ran before the last change.
     *
     * @param network null: the service's name says which
     */
    default SwarmService rollBack(@Nullable String network, String service) throws IOException {
        throw new UnsupportedOperationException("this swarm runs no tasks");
    }

    /**
     * Lists the tasks of a service, by their names. On a manager.
     *
     * @param network null: the service's name says which
     */
    default List<SwarmTask> tasks(@Nullable String network, String service) throws IOException {
        throw new UnsupportedOperationException("this swarm runs no tasks");
    }

    /**
     * Asks the node of a task what the task has printed. On a manager.
     *
     * @param task its id
     * @param position of an earlier {@link TaskOutput}; empty: the last lines
     * @param lines how many, if there is no position
     * @param mostBytes of the text
     * @throws IOException if the node does not answer
     */
    default TaskOutput output(String task, String position, int lines, int mostBytes) throws IOException {
        throw new UnsupportedOperationException("this swarm runs no tasks");
    }

    /**
     * Removes a service.
     *
     * @param network null: the service's name says which
     * @return the service as it was
     */
    SwarmService removeService(@Nullable String network, String service) throws IOException;

    // ------------------------------------------------------------------ secrets

    /** Lists the secrets, by their names. */
    default List<SwarmSecret> secrets() throws IOException {
        throw noSecrets();
    }

    /** Finds a secret by its name or id. */
    default SwarmSecret secret(String secret) throws IOException {
        throw noSecrets();
    }

    /**
     * Has managers keep a secret, encrypted, for the tasks that {@linkplain TaskSpec#secret name} it. It cannot be changed or read back.
     *
     * @param content 1 to {@value SwarmSecret#MOST_BYTES} bytes
     */
    default SwarmSecret createSecret(String name, byte[] content) throws IOException {
        throw noSecrets();
    }

    /** Removes a secret that no service uses, and returns it as it was. */
    default SwarmSecret removeSecret(String secret) throws IOException {
        throw noSecrets();
    }

    private static UnsupportedOperationException noSecrets() {
        return new UnsupportedOperationException("this swarm keeps no secrets");
    }
}
