package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.scheduler.Progress;
import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.PublishedPorts;
import io.dunlin.swarm.overlay.ServiceSettings;
import io.dunlin.swarm.overlay.StoredCredentials;
import io.dunlin.swarm.overlay.TaskSettings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;

/**
 * Creates, updates and rolls back services. An update takes these steps:
 * <ol>
 *   <li>Read the service from this manager's replica, and let the caller change its definition.
 *   <li>Validate the result, and store any new registry credentials.
 *   <li>Commit it on the condition that the service is unchanged. Otherwise start again, because another user or the
 *       scheduler, which records the progress of updates in the service, came first.
 * </ol>
 */
record ServiceChanges(ClusterMember member, Host host) {
    private static final int MAX_ATTEMPTS = 40;

    /** The pause before a retry, in which a follower's replica can catch up. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /** The time allowed for a commit that the scheduler has already proposed. */
    private static final Duration SCHEDULER_COMMIT_TIME = Duration.ofMillis(250);

    /** Computes a service's new ports and settings. */
    private interface Change {
        ServiceEntry apply(ServiceEntry before) throws IOException;
    }

    /** Creates a service, and returns its ID. */
    String create(ServiceDefinition service) throws IOException {
        PublishedPort.check(service.spec(), service.published());
        ClusterStore manager = member.requireManager();
        ServiceNetworks networks = networks();
        String own = networks.own(service).id();
        ServiceEntry entry = PublishedPorts.set(
                ServiceSettings.entry(Identifiers.next(host.random()), own, service.spec()), service.published());
        entry = entry.settings(ServiceSettings.withLabels(entry.settings(), service.labels()));
        if (service.tasks().isPresent()) {
            TaskSpec spec = networks.stored(service.tasks().get(), own, List.of());
            TaskRules.check(TaskSettings.of(spec, service.replicas()));
            entry = withTasks(entry, withCredentials(spec, service, Optional.empty()), service.replicas());
        }
        Commits.commit(manager, new Command.CreateService(entry));
        String id = entry.id();
        return manager.find(state -> state.service(id)).id();
    }

    void update(String id, UnaryOperator<ServiceDefinition> change) throws IOException {
        commit(id, entry -> {
            ServiceNetworks networks = networks();
            ServiceDefinition before = StoredService.read(entry)
                    .definition(ServiceSettings.labels(entry))
                    .network(networks.nameOf(entry.network()));
            ServiceDefinition after = change.apply(before.tasks()
                    .map(spec -> before.tasks(networks.listed(spec, entry.network())))
                    .orElse(before));
            requireCompatible(before, after);
            ServiceEntry updated = withoutTaskChanges(entry, before, after);
            if (before.tasks().isEmpty()) {
                return updated;
            }
            TaskSpec old = before.tasks().get();
            TaskSpec spec = networks.stored(after.tasks().orElse(old), entry.network(), old.all(TaskOption.NETWORK));
            TaskRules.check(ServiceTasks.of(entry), TaskSettings.of(spec, after.replicas()));
            return withTasks(updated, withCredentials(spec, after, StoredCredentials.secretOf(old)), after.replicas());
        });
    }

    private static void requireCompatible(ServiceDefinition before, ServiceDefinition after) {
        ServiceSpec old = before.spec();
        String service = "service " + old.name();
        if (!after.spec().name().equals(old.name())
                || after.spec().mode() != old.mode()
                || !after.spec().vips().isEmpty() && !after.spec().vips().equals(old.vips())) {
            throw new IllegalArgumentException("the name, endpoint mode and virtual IPs of " + service
                    + " cannot be changed: create another service");
        }
        if (after.network().isPresent() && !after.network().equals(before.network())) {
            throw new IllegalArgumentException(
                    "to move " + service + " to another network, change the network option of its tasks");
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

    /** Applies the specification, ports and labels. What is unchanged keeps its stored form. */
    private static ServiceEntry withoutTaskChanges(
            ServiceEntry entry, ServiceDefinition before, ServiceDefinition after) {
        ServiceEntry updated = entry.settings(ServiceSettings.withLabels(entry.settings(), after.labels()));
        if (after.spec().equals(before.spec()) && after.published().equals(before.published())) {
            return updated;
        }
        PublishedPort.check(after.spec(), after.published());
        if (!after.spec().equals(before.spec())) {
            updated = updated.settings(ServiceSettings.withSpec(updated.settings(), after.spec()));
        }
        return PublishedPorts.set(updated, after.published());
    }

    private TaskSpec withCredentials(TaskSpec spec, ServiceDefinition service, Optional<String> current)
            throws IOException {
        Optional<RegistryCredentials> credentials = service.registryCredentials();
        if (credentials.isEmpty()) {
            return current.map(secret -> StoredCredentials.refer(spec, secret)).orElse(spec);
        }
        if (spec.kind().equals(TaskSpec.PROGRAM)) {
            throw new IllegalArgumentException(
                    "registry credentials apply only to images, not to programs: remove them");
        }
        return StoredCredentials.refer(spec, new ManagedSecrets(member, host).store(credentials.get(), current));
    }

    private ServiceEntry withTasks(ServiceEntry entry, TaskSpec spec, Replicas replicas) {
        String stored = entry.settings().get(ServiceEntry.RUN);
        ServiceTasks tasks =
                stored == null ? TaskSettings.of(spec, replicas) : TaskSettings.update(stored, spec, replicas);
        return entry.settings(tasks.applyTo(entry.settings(), host.clock().millis()));
    }

    private ServiceNetworks networks() throws IOException {
        return new ServiceNetworks(member.requireManager().read(state -> List.copyOf(state.networks())));
    }

    /** Replaces the published ports. Unlike {@link #update}, this does not resume a paused update. */
    void publish(String id, List<PublishedPort> published) throws IOException {
        commit(id, before -> {
            PublishedPort.check(ServiceSettings.spec(before), published);
            return PublishedPorts.set(before, published);
        });
    }

    void rollBack(String id) throws IOException {
        commit(id, before -> {
            SortedMap<String, String> settings =
                    ServiceTasks.rollBack(before.settings(), host.clock().millis());
            if (settings.isEmpty()) {
                throw new IllegalStateException(
                        "service " + before.name()
                                + " cannot be rolled back: it has no previous specification, it has already been rolled back automatically, or that specification used a secret, config or network that has been removed");
            }
            return before.settings(settings);
        });
    }

    private void commit(String id, Change change) throws IOException {
        ClusterStore manager = member.requireManager();
        for (int attempt = 1; ; attempt++) {
            ServiceEntry before =
                    manager.read(state -> state.service(id)).orElseThrow(() -> ManagedServices.notFound(id));
            ServiceEntry after = change.apply(before);
            Outcome outcome = Commits.propose(
                    manager, Command.UpdateService.ifUnchanged(before, after.ports(), after.settings()));
            if (outcome instanceof Outcome.Rejected rejected
                    && rejected.reason() == Outcome.Reason.STALE
                    && attempt < MAX_ATTEMPTS) {
                pause(RETRY_DELAY);
                continue;
            }
            Commits.requireAccepted(outcome);
            // Wait for this manager's replica, so that the caller reads its own change. The scheduler may already have
            // changed the service again.
            var _ = manager.find(
                    state -> state.service(id).filter(now -> !now.equals(before) || isApplied(after, now)));
            if (attempt >= MAX_ATTEMPTS || !wasOverwritten(before, after)) {
                return;
            }
        }
    }

    /**
     * Returns whether the scheduler has undone a change. Below format level 7 there are no conditional updates, so the
     * scheduler can write back the settings that it read just before the change was committed.
     */
    private boolean wasOverwritten(ServiceEntry before, ServiceEntry after) throws IOException {
        ClusterStore manager = member.requireManager();
        if (!before.hasTasks() || isSame(before, after) || manager.read(ClusterState::isExtended)) {
            return false;
        }
        pause(SCHEDULER_COMMIT_TIME);
        return manager.read(state -> state.service(before.id()))
                .filter(now -> isSame(before, now))
                .isPresent();
    }

    private static boolean isSame(ServiceEntry one, ServiceEntry other) {
        return one.ports().equals(other.ports())
                && Progress.omit(one.settings()).equals(Progress.omit(other.settings()));
    }

    private static boolean isApplied(ServiceEntry change, ServiceEntry now) {
        return now.settings().equals(change.settings()) && PublishedPorts.has(now, PublishedPorts.of(change));
    }

    private void pause(Duration time) throws InterruptedIOException {
        try {
            host.pause().sleep(time);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before the service was updated");
        }
    }
}
