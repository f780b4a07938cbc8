package io.dunlin.swarm;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.RestrictedServiceSpec;
import io.dunlin.node.ServiceSpec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a user specifies about a swarm service.
 * <pre>{@code
 * swarm.createService(ServiceDefinition.of(ServiceSpec.named("web"))
 *         .tasks(TaskSpec.image("nginx:1.27"))
 *         .replicas(Replicas.of(3))
 *         .label("team", "shop"));
 * }</pre>
 *
 * <p>Immutable; each setter returns a modified copy. This is a class rather than a record so that settings can be added
 * compatibly.
 */
public final class ServiceDefinition {
    private final ServiceSpec spec;
    private final @Nullable String network;
    private final List<PublishedPort> published;
    private final @Nullable TaskSpec tasks;
    private final Replicas replicas;
    private final Map<String, String> labels;
    private final Map<String, String> annotations;
    private final @Nullable RegistryCredentials credentials;
    private final @Nullable AccessPolicy policy;

    private ServiceDefinition(
            ServiceSpec spec,
            @Nullable String network,
            List<PublishedPort> published,
            @Nullable TaskSpec tasks,
            Replicas replicas,
            Map<String, String> labels,
            Map<String, String> annotations,
            @Nullable RegistryCredentials credentials,
            @Nullable AccessPolicy policy) {
        this.spec = spec;
        this.network = network;
        this.published = List.copyOf(published);
        this.tasks = tasks;
        this.replicas = replicas;
        this.labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        this.annotations = Collections.unmodifiableSortedMap(new TreeMap<>(annotations));
        this.credentials = credentials;
        this.policy = policy;
    }

    /** Returns the definition of a service without tasks, published ports or labels. */
    public static ServiceDefinition of(ServiceSpec spec) {
        return new ServiceDefinition(spec, null, List.of(), null, Replicas.of(1), Map.of(), Map.of(), null, null);
    }

    /** Like {@link #of(ServiceSpec)}, for a service with access rules. */
    public static ServiceDefinition of(RestrictedServiceSpec service) {
        return of(service.spec()).policy(service.policy());
    }

    /** Sets the ports, load balancing and health check. An update cannot change the name or choose other virtual IPs. */
    public ServiceDefinition spec(ServiceSpec other) {
        return new ServiceDefinition(
                other, network, published, tasks, replicas, labels, annotations, credentials, policy);
    }

    /**
     * Sets the network of a new service, unless its tasks list their {@linkplain TaskOption#NETWORK networks}.
     * Without a network, its tasks are {@linkplain TaskOption#ISOLATED isolated}, and a service without tasks is
     * created in the only network other than the ingress network.
     */
    public ServiceDefinition network(@Nullable String other) {
        return new ServiceDefinition(spec, other, published, tasks, replicas, labels, annotations, credentials, policy);
    }

    /** Sets the published ports. A port without a number is assigned the first free port starting at 30000. */
    public ServiceDefinition published(List<PublishedPort> other) {
        return new ServiceDefinition(spec, network, other, tasks, replicas, labels, annotations, credentials, policy);
    }

    /** Sets what the tasks run. A changed specification starts a rolling update. */
    public ServiceDefinition tasks(TaskSpec other) {
        return new ServiceDefinition(
                spec, network, published, other, replicas, labels, annotations, credentials, policy);
    }

    /** Sets the scheduling settings. The default is one replica. */
    public ServiceDefinition replicas(Replicas other) {
        return new ServiceDefinition(spec, network, published, tasks, other, labels, annotations, credentials, policy);
    }

    /** Replaces the labels of the service, which are also labels of its backends for access rules. Changing them does not replace any task. */
    public ServiceDefinition labels(Map<String, String> other) {
        return new ServiceDefinition(
                spec, network, published, tasks, replicas, other, annotations, credentials, policy);
    }

    /**
     * Replaces the annotations: strings that the managers store for a client, such as the fields of Docker's API that
     * have no effect. They are not sent to workers, and changing them does not replace any task.
     */
    public ServiceDefinition annotations(Map<String, String> other) {
        return new ServiceDefinition(spec, network, published, tasks, replicas, labels, other, credentials, policy);
    }

    /** Sets the credentials with which nodes pull the image. They are stored like a secret, and cannot be read back. An update without credentials keeps the stored ones, and changing them replaces no task. */
    public ServiceDefinition registryCredentials(RegistryCredentials other) {
        return new ServiceDefinition(spec, network, published, tasks, replicas, labels, annotations, other, policy);
    }

    /**
     * Sets who may call the service, in all of its networks. A new service is open by default, but an update that
     * omits the policy of a service with rules is refused: to open it, set {@link AccessPolicy#OPEN}. Changing the
     * policy replaces no task.
     */
    public ServiceDefinition policy(AccessPolicy other) {
        return new ServiceDefinition(
                spec,
                network,
                published,
                tasks,
                replicas,
                labels,
                annotations,
                credentials,
                Objects.requireNonNull(other, "policy"));
    }

    /** Sets one label of the service. */
    public ServiceDefinition label(String key, String value) {
        var all = new TreeMap<>(labels);
        all.put(key, value);
        return labels(all);
    }

    public ServiceSpec spec() {
        return spec;
    }

    public Optional<String> network() {
        return Optional.ofNullable(network);
    }

    public List<PublishedPort> published() {
        return published;
    }

    /** Returns the task specification, or empty if the service's backends are attached manually. */
    public Optional<TaskSpec> tasks() {
        return Optional.ofNullable(tasks);
    }

    public Replicas replicas() {
        return replicas;
    }

    public Map<String, String> labels() {
        return labels;
    }

    public Map<String, String> annotations() {
        return annotations;
    }

    public AccessPolicy policy() {
        return policy == null ? AccessPolicy.OPEN : policy;
    }

    /**
     * Returns whether the policy was set, as opposed to being open by default.
     *
     * @since 0.8.0
     */
    public boolean hasPolicy() {
        return policy != null;
    }

    /** Returns the credentials that were set on this object, which are never those that the swarm has stored. */
    public Optional<RegistryCredentials> registryCredentials() {
        return Optional.ofNullable(credentials);
    }

    @Override
    public String toString() {
        return "service " + spec.name() + (tasks == null ? "" : ": " + tasks + ", " + replicas);
    }
}
