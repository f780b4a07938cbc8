package io.dunlin.swarm;

import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Queries and manages a swarm through one of its nodes. Thread-safe. Only the library implements this interface, and
 * later versions may add methods.
 *
 * <p>A node is identified by its name, its ID or a prefix of its ID; a network or service by its name or ID. All
 * methods except {@link #networks}, {@link #network}, {@link #services}, {@link #requiresVerified} and {@link #problem} require a manager: on a worker they throw an
 * {@link IOException} that lists the managers. An {@code IOException} is also thrown if the managers have no quorum or
 * are unreachable. A {@link SwarmException} means that the managers rejected the request, and gives the reason.
 */
public interface Swarm {
    /** Returns the ID of the swarm. */
    String id();

    /**
     * Returns an error message if this node has lost contact with the managers or cannot act as a manager. Otherwise
     * returns an empty string.
     */
    String problem();

    /** Returns the revision of the swarm's own settings, such as its join tokens and certificate authority. */
    Revision revision() throws IOException;

    // ------------------------------------------------------------------ nodes

    /** Returns all nodes of the swarm. */
    List<SwarmMember> members() throws IOException;

    /** Returns the node with the given name or ID; {@code self} refers to the local node. */
    SwarmMember member(String node) throws IOException;

    /**
     * Promotes a node to manager or demotes it to worker. The node switches roles automatically.
     *
     * @throws IllegalStateException if the change would leave the swarm without a reachable majority of managers
     */
    SwarmMember setRole(String node, SwarmRole role) throws IOException;

    /**
     * Promotes a node to manager or demotes it to worker.
     *
     * @param isForced whether to change the role even if the swarm would lose its quorum
     */
    SwarmMember setRole(String node, SwarmRole role, boolean isForced) throws IOException;

    /** Activates, pauses or drains a node. */
    SwarmMember setAvailability(String node, Availability availability) throws IOException;

    /** Replaces all labels of a node. To change only some, use {@link #updateLabels}. */
    SwarmMember setLabels(String node, Map<String, String> labels) throws IOException;

    /**
     * Changes the labels of a node, without undoing a concurrent change.
     *
     * @param change gets a modifiable copy of the labels, and returns the new ones. It is called again if another change
     *     comes first
     * @since 0.9.0
     */
    SwarmMember updateLabels(String node, UnaryOperator<Map<String, String>> change) throws IOException;

    /**
     * Sets the role, the availability and all labels of a node in one step.
     *
     * @param expectedIndex the {@linkplain Revision#index() index} that the node must still have
     * @throws SwarmException if the node has another index, or the swarm would lose its quorum
     */
    SwarmMember updateMember(
            String node, long expectedIndex, SwarmRole role, Availability availability, Map<String, String> labels)
            throws IOException;

    /**
     * Removes a node permanently. Its addresses are released, and all keys are rotated immediately so that it cannot
     * decrypt future traffic.
     *
     * @param isForced whether to remove the node even if it is still up, is a manager, or is needed for the quorum
     * @return the node's state before the removal
     */
    SwarmMember remove(String node, boolean isForced) throws IOException;

    /** Returns whether the swarm {@linkplain #requireVerified requires verified identities}, as this node last learned. */
    boolean requiresVerified();

    /**
     * Makes all nodes refuse identities that are not verified. This cannot be undone.
     */
    void requireVerified() throws IOException;

    /**
     * Sets Docker's dispatcher heartbeat. A node that has been declared dead keeps its tasks and its connections for three
     * such periods. The default is 5 seconds.
     *
     * @throws IllegalArgumentException unless the period is from 100 milliseconds to 20 minutes
     */
    void setDispatcherHeartbeat(Duration period) throws IOException;

    // ------------------------------------------------------------------ scoped tokens

    /** Returns the scoped tokens, ordered by name. */
    List<SwarmToken> tokens() throws IOException;

    /** Looks up a scoped token by name or ID. */
    SwarmToken token(String token) throws IOException;

    /**
     * Creates a scoped token. Only the result of this call has its {@linkplain SwarmToken#secret secret}. A {@link
     * MemorySwarm} has no tokens.
     *
     * @throws SwarmException if the name is taken, a network is missing or not attachable, or the root CA is being rotated
     */
    SwarmToken createToken(SwarmTokenSpec token) throws IOException;

    /**
     * Revokes a scoped token, given its name or ID. Its nodes are removed, and all keys that they know are rotated.
     *
     * @return the token's state before the revocation
     */
    SwarmToken revokeToken(String token) throws IOException;

    // ------------------------------------------------------------------ networks

    /**
     * Returns the swarm's networks. A manager returns all networks; a worker returns only the networks that it has
     * joined.
     */
    List<SwarmNetwork> networks() throws IOException;

    /**
     * Looks up a network by name or ID. A worker asks a manager, so it also finds the networks that it has not joined,
     * but without their {@linkplain SwarmNetwork#attached endpoints}. No quorum is required.
     *
     * @throws SwarmException if the swarm has no such network
     */
    SwarmNetwork network(String network) throws IOException;

    /** Creates a network. The returned network includes any settings that the managers assigned automatically. */
    SwarmNetwork createNetwork(SwarmNetworkSpec network) throws IOException;

    /**
     * Removes a network. Tasks of removed services do not prevent that: its name is free at once, and its subnets
     * and VNI when they have stopped.
     *
     * @param isForced whether to remove the network even if it has endpoints; its services must always be removed first
     * @return the network's state before the removal
     */
    SwarmNetwork removeNetwork(String network, boolean isForced) throws IOException;

    // ------------------------------------------------------------------ services

    /**
     * Returns the swarm's services. A manager returns all services; a worker returns only the services in the networks
     * that it has joined.
     */
    List<SwarmService> services() throws IOException;

    /**
     * Looks up a service by name or ID among those that {@link #services} returns.
     *
     * @param network the service's network, or null to find the service by name only
     */
    SwarmService service(@Nullable String network, String service) throws IOException;

    /**
     * Creates a service that is available on all nodes in its network.
     *
     * @param network the service's network, or null to use the only network other than the ingress network
     * @param service the service specification; if it has no virtual IPs, they are allocated from the network
     */
    SwarmService createService(@Nullable String network, ServiceSpec service) throws IOException;

    /** Creates a service with any combination of settings. */
    SwarmService createService(ServiceDefinition service) throws IOException;

    /**
     * Changes any settings of a service in one step. A changed task specification starts a rolling update, and any
     * change resumes a paused one.
     *
     * @param network the service's network, or null to find the service by name only
     * @param change returns the new definition, given the current one. It is called again if the service is changed
     *     concurrently. The tasks that it receives always list their {@linkplain TaskOption#NETWORK networks}. Tasks that list none are in the service's own network only
     */
    SwarmService updateService(@Nullable String network, String service, UnaryOperator<ServiceDefinition> change)
            throws IOException;

    /**
     * Works like {@link #updateService(String, String, UnaryOperator)}, unless another user has changed the service. If
     * the update's tasks fail and it is rolled back automatically, the whole definition is restored, as in Docker.
     *
     * @param expectedIndex the {@linkplain Revision#index() index} that the service must still have
     * @throws SwarmException if the service has another index
     */
    SwarmService updateService(
            @Nullable String network, String service, long expectedIndex, UnaryOperator<ServiceDefinition> change)
            throws IOException;

    /**
     * Restores the whole {@linkplain SwarmService#previous previous definition} of a service, and replaces its tasks
     * according to the rollback policy. In contrast, {@link #rollBack} restores only what the tasks run.
     *
     * @param expectedIndex the {@linkplain Revision#index() index} that the service must still have
     * @throws SwarmException if the service has another index, or no previous definition
     */
    SwarmService revertService(String service, long expectedIndex) throws IOException;

    /**
     * Changes the task specification or the scheduling settings of a service. A changed specification starts a rolling
     * update.
     *
     * @param network the service's network, or null to find the service by name only
     */
    SwarmService updateTasks(@Nullable String network, String service, TaskSpec tasks, Replicas replicas)
            throws IOException;

    /**
     * Rolls a service's tasks back to the specification that they had before the last update.
     *
     * @param network the service's network, or null to find the service by name only
     */
    SwarmService rollBack(@Nullable String network, String service) throws IOException;

    /**
     * Returns the tasks of a service, sorted by name. Requires a manager.
     *
     * @param network the service's network, or null to find the service by name only
     */
    List<SwarmTask> tasks(@Nullable String network, String service) throws IOException;

    /**
     * Returns the finished tasks of a service that the managers still remember, sorted by slot and then newest first.
     *
     * @param network the service's network, or null to find the service by name only
     */
    List<SwarmTask> taskHistory(@Nullable String network, String service) throws IOException;

    /**
     * Returns the current, {@linkplain SwarmTask#isPending pending} and finished tasks of all services, as of one
     * moment. Tasks of a removed service are included until they have stopped.
     */
    List<SwarmTask> allTasks() throws IOException;

    /** Returns the part of {@link #allTasks()} that belongs to the service with the given ID, which may be none. */
    List<SwarmTask> allTasks(String serviceId) throws IOException;

    /**
     * Returns the health of the containers of this node's tasks, by container ID. Tasks without a health check are
     * left out. This method also works on a worker, and never contacts the managers.
     */
    Map<String, HealthReport> containerHealth();

    /**
     * Fetches a page of the log of a current or finished task from its node.
     *
     * @param task the task ID
     * @throws IOException if the node does not respond
     */
    LogPage logs(String task, LogQuery query) throws IOException;

    /**
     * Removes a service.
     *
     * @param network the service's network, or null to find the service by name only
     * @return the service's state before the removal
     */
    SwarmService removeService(@Nullable String network, String service) throws IOException;

    // ------------------------------------------------------------------ secrets

    /** Returns the secrets, sorted by name. */
    List<SwarmSecret> secrets() throws IOException;

    /** Returns the secret with the given name or ID. */
    SwarmSecret secret(String secret) throws IOException;

    /**
     * Creates a secret. The managers store it encrypted and deliver it to the tasks that {@linkplain TaskSpec#secret
     * reference} it. A secret cannot be changed or read back.
     *
     * @param content the secret's value, 1 to {@value SwarmSecret#MAX_BYTES} bytes
     */
    SwarmSecret createSecret(String name, byte[] content) throws IOException;

    /** Creates a secret with labels. */
    SwarmSecret createSecret(String name, byte[] content, Map<String, String> labels) throws IOException;

    /**
     * Replaces the labels of a secret.
     *
     * @param expectedIndex the {@linkplain Revision#index() index} that the secret must still have
     * @param content the value that the secret must have, or null not to compare it
     * @throws SwarmException if the secret has another index or another value
     */
    SwarmSecret updateSecret(String secret, long expectedIndex, Map<String, String> labels, byte @Nullable [] content)
            throws IOException;

    /** Removes a secret that no service uses, and returns its metadata. */
    SwarmSecret removeSecret(String secret) throws IOException;

    // ------------------------------------------------------------------ configs

    /** Returns the configs, sorted by name. */
    List<StoredConfig> configs() throws IOException;

    /** Returns the config with the given name or ID. */
    StoredConfig config(String config) throws IOException;

    /** Returns the content of the config with the given name or ID. */
    byte[] configContent(String config) throws IOException;

    /**
     * Creates a config, which the swarm delivers to the tasks that {@linkplain TaskOption#CONFIG reference} it. A config
     * cannot be changed.
     *
     * @param content the config's content, 1 to {@value StoredConfig#MAX_BYTES} bytes
     */
    StoredConfig createConfig(String name, byte[] content, Map<String, String> labels) throws IOException;

    /**
     * Replaces the labels of a config.
     *
     * @param expectedIndex the {@linkplain Revision#index() index} that the config must still have
     * @param content the content that the config must have, or null not to compare it
     * @throws SwarmException if the config has another index or other content
     */
    StoredConfig updateConfig(String config, long expectedIndex, Map<String, String> labels, byte @Nullable [] content)
            throws IOException;

    /** Removes a config that no service uses, and returns its metadata. */
    StoredConfig removeConfig(String config) throws IOException;

    // ------------------------------------------------------------------ events

    /**
     * Reports each later creation, update and removal of a service, node, network, secret or config, in commit order.
     * Whether a node is up, reachable or the leader is not in the Raft log, and is sampled once a second. A node reports
     * events only while it is a manager.
     *
     * @param listener called on a thread of the watch, one event at a time. It may block and may call this swarm; a slow
     *     listener never delays the managers
     */
    SwarmWatch watch(Consumer<SwarmEvent> listener);
}
