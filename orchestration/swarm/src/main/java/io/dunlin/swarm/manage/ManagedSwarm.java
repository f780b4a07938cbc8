package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.StoredConfig;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmEvent;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.SwarmSecret;
import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.SwarmToken;
import io.dunlin.swarm.SwarmTokenSpec;
import io.dunlin.swarm.SwarmWatch;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.watch.SwarmWatches;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Implements {@link Swarm} on top of one node's view of the cluster state. */
public final class ManagedSwarm implements Swarm {
    /** The maximum time to wait for a committed change to appear in this node's assignments. */
    private static final Duration UPDATE_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterMember member;
    private final ManagedNodes nodes;
    private final ManagedNetworks networks;
    private final ManagedServices services;
    private final ManagedTasks tasks;
    private final ManagedSecrets secrets;
    private final ManagedConfigs configs;
    private final ManagedTokens tokens;
    private final ManagedLogs logs;
    private final ServiceChanges changes;
    private final SwarmWatches watches;
    private final Supplier<Map<String, HealthReport>> containerHealth;

    /**
     * Creates the swarm management interface for one node.
     *
     * @param member the node's membership, which must already have received its assignments from the managers
     */
    public ManagedSwarm(
            ClusterMember member,
            Host host,
            OverlayNode node,
            Supplier<NodeLiveness> liveness,
            Supplier<Map<String, HealthReport>> containerHealth) {
        this.member = member;
        this.containerHealth = containerHealth;
        this.nodes = new ManagedNodes(member, host, node);
        this.networks = new ManagedNetworks(member, host, node);
        this.secrets = new ManagedSecrets(member, host);
        var parsed = new ParsedServices();
        var summaries = new TaskSummaries(host, liveness, parsed);
        this.tasks = new ManagedTasks(member, summaries, parsed);
        this.services = new ManagedServices(member, node, summaries, parsed);
        this.configs = new ManagedConfigs(member, host);
        this.tokens = new ManagedTokens(member, host);
        this.watches = new SwarmWatches(member, host);
        this.logs = new ManagedLogs(member);
        this.changes = new ServiceChanges(member, host);
    }

    @Override
    public String id() {
        return member.assignments().orElseThrow().view().swarm();
    }

    @Override
    public SwarmWatch watch(Consumer<SwarmEvent> listener) {
        return watches.start(this, listener);
    }

    /** Ends all watches, because the node is closing. */
    public void closeWatches() {
        watches.close();
    }

    @Override
    public String problem() {
        return member.anyProblem();
    }

    @Override
    public Revision revision() throws IOException {
        return RevisionCheck.describe(
                member.requireManager().read(state -> state.revisions().ofSwarm()));
    }

    @Override
    public List<SwarmMember> members() throws IOException {
        return nodes.all();
    }

    @Override
    public SwarmMember member(String node) throws IOException {
        return nodes.one(node);
    }

    @Override
    public SwarmMember setRole(String node, SwarmRole role) throws IOException {
        return nodes.setRole(node, role, false);
    }

    @Override
    public SwarmMember setRole(String node, SwarmRole role, boolean isForced) throws IOException {
        return nodes.setRole(node, role, isForced);
    }

    @Override
    public SwarmMember setAvailability(String node, Availability availability) throws IOException {
        return nodes.setAvailability(node, availability);
    }

    @Override
    public SwarmMember setLabels(String node, Map<String, String> labels) throws IOException {
        return nodes.updateLabels(node, _ -> labels);
    }

    @Override
    public SwarmMember updateLabels(String node, UnaryOperator<Map<String, String>> change) throws IOException {
        return nodes.updateLabels(node, change);
    }

    @Override
    public SwarmMember updateMember(
            String node, long expectedIndex, SwarmRole role, Availability availability, Map<String, String> labels)
            throws IOException {
        return nodes.update(node, expectedIndex, role, availability, labels);
    }

    @Override
    public SwarmMember remove(String node, boolean isForced) throws IOException {
        return nodes.remove(node, isForced);
    }

    @Override
    public boolean requiresVerified() {
        return member.assignments().orElseThrow().view().requiresVerified();
    }

    @Override
    public void requireVerified() throws IOException {
        Commits.commit(member.requireManager(), new Command.RequireVerified());
        var _ = member.await(assignments -> assignments.view().requiresVerified(), UPDATE_TIMEOUT);
    }

    @Override
    public void setDispatcherHeartbeat(Duration period) throws IOException {
        Commits.commit(member.requireManager(), new Command.SetHeartbeat(period));
    }

    @Override
    public List<SwarmToken> tokens() throws IOException {
        return tokens.all();
    }

    @Override
    public SwarmToken token(String token) throws IOException {
        return tokens.find(token);
    }

    @Override
    public SwarmToken createToken(SwarmTokenSpec token) throws IOException {
        return tokens.create(token);
    }

    @Override
    public SwarmToken revokeToken(String token) throws IOException {
        return tokens.revoke(token);
    }

    @Override
    public List<SwarmNetwork> networks() throws IOException {
        return networks.all();
    }

    @Override
    public SwarmNetwork network(String network) throws IOException {
        return networks.find(network);
    }

    @Override
    public SwarmNetwork createNetwork(SwarmNetworkSpec network) throws IOException {
        return networks.create(network);
    }

    @Override
    public SwarmNetwork removeNetwork(String network, boolean isForced) throws IOException {
        return networks.remove(network, isForced);
    }

    @Override
    public List<SwarmService> services() throws IOException {
        return services.all();
    }

    @Override
    public SwarmService service(@Nullable String network, String service) throws IOException {
        return services.find(network, service);
    }

    @Override
    public SwarmService createService(@Nullable String network, ServiceSpec service) throws IOException {
        return createService(ServiceDefinition.of(service).network(network));
    }

    @Override
    public SwarmService createService(ServiceDefinition service) throws IOException {
        return services.find(null, changes.create(service));
    }

    @Override
    public SwarmService updateService(@Nullable String network, String service, UnaryOperator<ServiceDefinition> change)
            throws IOException {
        String id = updatable(network, service).id();
        changes.update(id, change);
        return services.find(null, id);
    }

    @Override
    public SwarmService updateService(
            @Nullable String network, String service, long expectedIndex, UnaryOperator<ServiceDefinition> change)
            throws IOException {
        String id = updatable(network, service).id();
        changes.update(id, new RevisionCheck("service " + service, expectedIndex), change);
        return services.find(null, id);
    }

    @Override
    public SwarmService revertService(String service, long expectedIndex) throws IOException {
        String id = updatable(null, service).id();
        changes.revert(id, new RevisionCheck("service " + service, expectedIndex));
        return services.find(null, id);
    }

    @Override
    public SwarmService updateTasks(@Nullable String network, String service, TaskSpec spec, Replicas replicas)
            throws IOException {
        return updateService(network, service, before -> before.tasks(spec).replicas(replicas));
    }

    @Override
    public SwarmService rollBack(@Nullable String network, String service) throws IOException {
        String id = requireTasks(updatable(network, service)).id();
        changes.rollBack(id);
        return services.find(null, id);
    }

    @Override
    public List<SwarmTask> tasks(@Nullable String network, String service) throws IOException {
        return tasks.current(findWithTasks(network, service).id());
    }

    @Override
    public List<SwarmTask> taskHistory(@Nullable String network, String service) throws IOException {
        return tasks.history(findWithTasks(network, service).id());
    }

    @Override
    public List<SwarmTask> allTasks() throws IOException {
        return tasks.all(_ -> true);
    }

    @Override
    public List<SwarmTask> allTasks(String serviceId) throws IOException {
        return tasks.all(serviceId::equals);
    }

    @Override
    public Map<String, HealthReport> containerHealth() {
        return containerHealth.get();
    }

    @Override
    public LogPage logs(String task, LogQuery query) throws IOException {
        return logs.logs(task, query);
    }

    private SwarmService findWithTasks(@Nullable String network, String name) throws IOException {
        var _ = member.requireManager(); // A worker knows the services, but not their task specifications.
        return requireTasks(services.find(network, name));
    }

    private SwarmService updatable(@Nullable String network, String name) throws IOException {
        var _ = member.requireManager();
        return services.findReadable(network, name);
    }

    private static SwarmService requireTasks(SwarmService service) {
        if (service.tasks().isEmpty()) {
            throw ManagedServices.noTasks(service.spec().name());
        }
        return service;
    }

    @Override
    public SwarmService removeService(@Nullable String network, String service) throws IOException {
        return services.remove(network, service);
    }

    @Override
    public List<SwarmSecret> secrets() throws IOException {
        return secrets.all();
    }

    @Override
    public SwarmSecret secret(String secret) throws IOException {
        return secrets.find(secret);
    }

    @Override
    public SwarmSecret createSecret(String name, byte[] content) throws IOException {
        return createSecret(name, content, Map.of());
    }

    @Override
    public SwarmSecret createSecret(String name, byte[] content, Map<String, String> labels) throws IOException {
        return secrets.create(name, content, labels);
    }

    @Override
    public SwarmSecret updateSecret(
            String secret, long expectedIndex, Map<String, String> labels, byte @Nullable [] content)
            throws IOException {
        return secrets.update(secret, expectedIndex, labels, content);
    }

    @Override
    public SwarmSecret removeSecret(String secret) throws IOException {
        return secrets.remove(secret);
    }

    @Override
    public List<StoredConfig> configs() throws IOException {
        return configs.all();
    }

    @Override
    public StoredConfig config(String config) throws IOException {
        return configs.find(config);
    }

    @Override
    public byte[] configContent(String config) throws IOException {
        return configs.content(config);
    }

    @Override
    public StoredConfig createConfig(String name, byte[] content, Map<String, String> labels) throws IOException {
        return configs.create(name, content, labels);
    }

    @Override
    public StoredConfig updateConfig(
            String config, long expectedIndex, Map<String, String> labels, byte @Nullable [] content)
            throws IOException {
        return configs.update(config, expectedIndex, labels, content);
    }

    @Override
    public StoredConfig removeConfig(String config) throws IOException {
        return configs.remove(config);
    }
}
