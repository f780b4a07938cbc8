package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Revisions;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.cluster.state.ServiceVersions.Rollback;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.ServiceJson;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.CredentialsCodec;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.PortCodec;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Creates, updates and rolls back services. An update takes these steps:
 * <ol>
 *   <li>Read the service from this manager's replica, and let the caller change its definition.
 *   <li>Validate the result, store any new registry credentials, and record the definition that is being replaced.
 *   <li>Commit it on the condition that the service is unchanged. Otherwise start again, because another user or the
 *       scheduler, which records the progress of updates in the service, came first.
 * </ol>
 */
record ServiceChanges(ClusterMember member, Host host) {
    /** Computes a service's new ports and settings. */
    private interface Change {
        ServiceEntry apply(ServiceEntry before) throws IOException;
    }

    /** Creates a service, and returns its ID. */
    String create(ServiceDefinition requested) throws IOException {
        ServiceDefinition service = ServiceNetworks.isolatedByDefault(requested);
        PublishedPort.check(service.spec(), service.published());
        ClusterStore manager = member.requireManager();
        ServiceNetworks networks = networks();
        String own = networks.own(service).id();
        ServiceEntry entry = PortCodec.set(
                ServiceCodec.entry(Identifiers.next(host.random()), own, service.spec()), service.published());
        entry = ServiceCodec.withMode(
                ServiceCodec.withMetadata(entry, service),
                service.spec().mode(),
                !service.spec().vips().isEmpty() || networks.isReachable(service, own));
        if (service.tasks().isPresent()) {
            TaskSpec spec = networks.stored(service.tasks().get(), own, List.of());
            TaskRules.check(TaskCodec.of(spec, service.replicas()));
            entry = withTasks(entry, spec, service);
        }
        Commits.commit(manager, new Command.CreateService(entry));
        String id = entry.id();
        return Commits.readBack(manager, "service " + entry.name(), state -> state.service(id))
                .id();
    }

    /** Changes the definition of a service. An automatic rollback restores only the task specification. */
    void update(String id, UnaryOperator<ServiceDefinition> change) throws IOException {
        commit(id, Optional.empty(), Rollback.TASKS, redefinition(change));
    }

    /** Changes the definition of a service that has a given revision. An automatic rollback restores all of it. */
    void update(String id, RevisionCheck check, UnaryOperator<ServiceDefinition> change) throws IOException {
        commit(id, Optional.of(check), Rollback.DEFINITION, redefinition(change));
    }

    private Change redefinition(UnaryOperator<ServiceDefinition> change) {
        return entry -> {
            ServiceNetworks networks = networks();
            var parsed = new ParsedService(entry);
            ServiceDefinition before = parsed.definition().network(networks.nameOf(entry.network()));
            ServiceDefinition after = change.apply(before.tasks()
                    .map(spec -> before.tasks(networks.listed(spec, entry.network())))
                    .orElse(before));
            requireCompatible(before, after);
            ServiceEntry updated = withoutTaskChanges(entry, before, after);
            if (before.tasks().isEmpty()) {
                return ServiceCodec.withMode(updated, after.spec().mode(), true);
            }
            TaskSpec old = before.tasks().get();
            TaskSpec spec = networks.stored(
                    ServiceNetworks.keepingIsolation(old, after.tasks().orElse(old)),
                    entry.network(),
                    old.all(TaskOption.NETWORK));
            TaskRules.check(parsed.desired(), TaskCodec.of(spec, after.replicas()));
            // A service keeps its virtual IP once it has one, so that removing a port does not reconfigure every node.
            boolean needsVip = entry.hasVip() || networks.isReachable(after.tasks(spec), entry.network());
            return withTasks(ServiceCodec.withMode(updated, after.spec().mode(), needsVip), spec, after);
        };
    }

    private static void requireCompatible(ServiceDefinition before, ServiceDefinition after) {
        ServiceSpec old = before.spec();
        String service = "service " + old.name();
        if (!after.spec().name().equals(old.name())
                || !after.spec().vips().isEmpty() && !after.spec().vips().equals(old.vips())) {
            throw new IllegalArgumentException(
                    "the name and virtual IPs of " + service + " cannot be changed: create another service");
        }
        if (after.network().isPresent() && !after.network().equals(before.network())) {
            throw new IllegalArgumentException(
                    "to move " + service + " to another network, change the network option of its tasks");
        }
        if (!before.policy().isOpen() && !after.hasPolicy()) {
            throw new IllegalArgumentException(
                    service + " has access rules, but its new definition has no policy: set one,"
                            + " or AccessPolicy.OPEN to admit everyone");
        }
        if (before.tasks().isEmpty() && after.tasks().isPresent()) {
            throw ManagedServices.noTasks(old.name());
        }
        Replicas.Mode mode = before.replicas().mode();
        if (after.replicas().mode() != mode
                && (before.replicas().isJob() || after.replicas().isJob())) {
            throw new IllegalArgumentException("the mode of " + service + " cannot be changed from " + mode.text()
                    + " to " + after.replicas().mode().text() + ": create another service");
        }
    }

    /** Applies the specification, ports, labels, annotations and policy. What is unchanged keeps its stored form. */
    private static ServiceEntry withoutTaskChanges(
            ServiceEntry entry, ServiceDefinition before, ServiceDefinition after) {
        ServiceEntry updated = ServiceCodec.withMetadata(entry, after);
        // A specification without virtual IPs keeps the allocated ones.
        ServiceJson old = ServiceJson.of(before.spec()).withoutVips();
        boolean hasSameSpec = ServiceJson.of(after.spec()).withoutVips().equals(old)
                && after.spec().timeouts().equals(before.spec().timeouts());
        if (hasSameSpec && after.published().equals(before.published())) {
            return updated;
        }
        PublishedPort.check(after.spec(), after.published());
        if (!hasSameSpec) {
            updated = ServiceCodec.withSpec(updated, after.spec());
        }
        return PortCodec.set(updated, after.published());
    }

    /** Applies a task specification in its stored form, the scheduling settings and any registry credentials. */
    private ServiceEntry withTasks(ServiceEntry entry, TaskSpec spec, ServiceDefinition service) throws IOException {
        Optional<String> secret = CredentialsCodec.current(entry);
        Optional<RegistryCredentials> credentials = service.registryCredentials();
        if (credentials.isPresent()) {
            if (spec.kind().equals(TaskSpec.PROGRAM)) {
                throw new IllegalArgumentException(
                        "registry credentials apply only to images, not to programs: remove them");
            }
            secret = Optional.of(new ManagedSecrets(member, host).store(credentials.get(), secret));
        }
        DesiredTasks tasks = TaskCodec.update(entry, spec, service.replicas(), secret.isPresent());
        ServiceEntry updated = Rollouts.apply(entry, tasks, host.clock().millis());
        if (credentials.isEmpty()) {
            return updated;
        }
        // If only the password has been rotated, a rollback must not restore the old one.
        Optional<String> previous =
                CredentialsCodec.previous(updated).filter(_ -> updated.run().equals(entry.run()));
        boolean isRotated = previous.isPresent()
                && new ManagedSecrets(member, host)
                        .areFor(previous.get(), credentials.get().server());
        return CredentialsCodec.with(updated, secret.orElseThrow(), isRotated);
    }

    private ServiceNetworks networks() throws IOException {
        return new ServiceNetworks(member.requireManager().read(state -> List.copyOf(state.networks())));
    }

    void rollBack(String id) throws IOException {
        commit(id, Optional.empty(), Rollback.TASKS, before -> {
            Optional<ServiceEntry> after = Rollouts.rollBack(before, rollbackStarted());
            if (after.isEmpty() && Rollouts.revert(before, rollbackStarted()).isPresent()) {
                throw Rejections.invalid(
                        "service " + before.name()
                                + " cannot be rolled back: it has no earlier tasks to return to. To undo the whole last update, use --full");
            }
            return after.orElseThrow(() -> noPrevious(before));
        });
    }

    /** Restores the whole previous definition. As in Docker, doing so again returns to the current one. */
    void revert(String id, RevisionCheck check) throws IOException {
        commit(id, Optional.of(check), Rollback.DEFINITION, before -> {
            ServiceEntry after = Rollouts.revert(before, rollbackStarted()).orElseThrow(() -> noPrevious(before));
            if (Rollouts.onlyAddedRules(before)) {
                String network = member.requireManager()
                        .read(state -> state.network(before.network())
                                .map(NetworkEntry::name)
                                .orElse(before.network()));
                throw Rejections.invalid("a rollback does not remove the first access rules of service " + before.name()
                        + ": admit everyone with \"overlay-node service update --network " + network
                        + " --allow-all " + before.name()
                        + "\", or with the label io.dunlin.allow-from=*");
            }
            return after;
        });
    }

    private UpdateProgress rollbackStarted() {
        return UpdateProgress.begin(true, host.clock().millis());
    }

    private static SwarmException noPrevious(ServiceEntry service) {
        return Rejections.invalid(
                "service " + service.name()
                        + " cannot be rolled back: it has no previous specification, it has already been rolled back automatically, or that specification used a secret, config or network that has been removed");
    }

    /** A service as this manager's replica has it. */
    private record Current(ServiceEntry entry, Revisions.Entry revision) {
        static Current of(ClusterState state, String id) {
            ServiceEntry entry = state.service(id).orElseThrow(() -> ManagedServices.notFound(id));
            return new Current(entry, state.revisions().of(entry));
        }
    }

    private void commit(String id, Optional<RevisionCheck> check, Rollback rollback, Change change) throws IOException {
        ClusterStore manager = member.requireManager();
        if (check.isPresent()) {
            check.get().await(manager, host, state -> Current.of(state, id).revision());
        }
        Commits.update(manager, () -> {
            Current current = manager.read(state -> Current.of(state, id));
            check.ifPresent(each -> each.require(current.revision().index()));
            ServiceEntry before = current.entry();
            ServiceEntry after = ServiceVersions.remember(before, change.apply(before), rollback);
            return Command.UpdateService.ifUnchanged(before, after);
        });
    }
}
