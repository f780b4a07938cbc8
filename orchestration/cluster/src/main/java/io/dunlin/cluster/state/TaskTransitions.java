package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The transitions that span tasks, services and secrets. From {@link ClusterState#EXTENDED_LEVEL} on, the end of a task
 * has three effects:
 * <ol>
 *   <li>The task moves to the {@link TaskHistory}, unless its service has been removed.
 *   <li>Its service is detached from the networks that only this task still used.
 *   <li>The removed networks that only this task still used are released.
 * </ol>
 */
record TaskTransitions(StateData data) {
    /** Completes the tasks that were created below the extended level. */
    void onExtendedLevel() {
        for (TaskEntry task : List.copyOf(data.tasks.all())) {
            data.tasks.put(task.networks(data.networksOf(task))
                    .started(task.phase() != TaskPhase.ASSIGNED)
                    .created(task.sinceMillis()));
        }
    }

    /**
     * Applies a scheduling plan. Tasks whose service, node or network has been removed since the plan was computed are
     * skipped.
     */
    Outcome plan(PlanTasks plan) {
        if (plan.after() != data.tasks.plans()) {
            return Outcome.rejected(
                    Reason.STALE,
                    "stale plan: it is based on plan " + plan.after() + ", but the latest plan is "
                            + data.tasks.plans());
        }
        Optional<Outcome> stale = plan.updates().stream()
                .flatMap(update -> data.services.stale(update).stream())
                .findFirst();
        if (stale.isPresent()) {
            return stale.get();
        }
        data.tasks.countPlan();
        Set<String> skipped = new HashSet<>();
        List<TaskEntry> placed = Stream.concat(data.tasks.all().stream(), plan.started().stream())
                .toList();
        for (UpdateService update : plan.updates()) {
            // Rejecting the whole plan would let one service block the scheduling of all others.
            if (refusal(update, placed).orElseGet(() -> updateService(update)) instanceof Outcome.Rejected) {
                skipped.add(update.service());
                data.services.discardRollback(update.service());
            }
        }
        for (TaskEntry task : plan.started()) {
            if (!skipped.contains(task.service())
                    && data.services.find(task.service()).isPresent()
                    && data.nodes.find(task.node()).isPresent()) {
                Optional<List<String>> networks =
                        data.isExtended() ? data.services.attach(task, data.nowMillis) : Optional.of(List.of());
                networks.ifPresent(all -> data.tasks.put(
                        task.assigned(all, data.nowMillis).created(data.isExtended() ? data.nowMillis : 0)));
            }
        }
        plan.stopped()
                .forEach(id -> data.tasks
                        .find(id)
                        .filter(task -> !skipped.contains(task.service()))
                        .ifPresent(this::shutDown));
        end(data.tasks.retiredBy(plan, data.nowMillis));
        return Outcome.DONE;
    }

    /** Checks a plan's update as a manager checks a user's, because a rollback may restore ports and rules. */
    private Optional<Outcome> refusal(UpdateService update, List<TaskEntry> placed) {
        Optional<Outcome> unsupported = FeatureGate.refusal(data.nodes.all(), update);
        return data.level < ClusterState.SHARED_PORTS_LEVEL
                ? unsupported
                : unsupported.or(() -> SharedHostPorts.refusal(data.nodes.all(), data.services.all(), placed, update));
    }

    private void shutDown(TaskEntry task) {
        data.tasks.put(data.isExtended() ? task.markedForShutdown().withResult() : task.markedForShutdown());
    }

    Outcome report(ReportTasks command) {
        for (TaskReport report : command.reports()) {
            // The task may have been removed already.
            data.tasks
                    .reported(command.node(), report, data.nowMillis)
                    .map(this::withStart)
                    .ifPresent(data.tasks::put);
            data.tasks
                    .find(report.task())
                    .filter(task -> task.node().equals(command.node()) && report.phase() == TaskPhase.ENDED)
                    .ifPresent(task -> end(List.of(task)));
        }
        return Outcome.DONE;
    }

    private TaskEntry withStart(TaskEntry reported) {
        boolean hasStarted = reported.isRunning() || reported.isWanted() && reported.phase() != TaskPhase.ENDING;
        return hasStarted && data.isExtended() ? reported.started(true) : reported;
    }

    void removeNode(String node) {
        end(data.tasks.on(node).stream()
                .map(task -> task.retired("its node was removed from the swarm", data.nowMillis))
                .toList());
        data.tasks.removeCapacity(node);
    }

    private void end(List<TaskEntry> ended) {
        for (TaskEntry task : ended) {
            data.tasks.remove(task.id());
            if (data.isExtended() && data.services.find(task.service()).isPresent()) {
                var _ = data.tasks.history().add(task);
                data.services.detachUnused(task.service(), data.tasks.all(), data.nowMillis);
            }
        }
        if (!ended.isEmpty()) {
            NetworkTransitions.releaseUnused(data);
        }
    }

    Outcome updateService(UpdateService update) {
        return changeService(update.service(), () -> {
            Outcome outcome = data.secrets
                    .missing(update.settings())
                    .orElseGet(() -> data.services.update(update, data.nowMillis));
            if (outcome instanceof Outcome.Done) {
                data.services.detachUnused(update.service(), data.tasks.all(), data.nowMillis);
            }
            return outcome;
        });
    }

    Outcome removeService(String service) {
        List.copyOf(data.tasks.all()).stream()
                .filter(task -> task.service().equals(service))
                .forEach(this::shutDown);
        data.tasks.history().removeService(service);
        return changeService(service, () -> data.services.remove(service, data.nowMillis));
    }

    private Outcome changeService(String id, Supplier<Outcome> change) {
        Set<String> before = new HashSet<>();
        Optional<ServiceEntry> old = data.services.find(id);
        old.ifPresent(service -> addCredentials(service, before));
        Outcome outcome = change.get();
        if (outcome instanceof Outcome.Done && data.isExtended()) {
            removeUnusedCredentials(before);
            if (old.flatMap(one -> data.services.find(id).filter(now -> ServiceVersions.haveSameDefinition(one, now)))
                    .isEmpty()) {
                data.revisions.onServiceChanged(id);
            }
        }
        return outcome;
    }

    /**
     * Removes the registry credentials that no service needs for its current or previous task specification.
     *
     * @param released the names of the secrets that have just lost a reference
     */
    private void removeUnusedCredentials(Set<String> released) {
        Set<String> candidates = data.secrets.removableCredentials(released, data.nowMillis);
        if (candidates.isEmpty()) {
            return;
        }
        Set<String> used = new HashSet<>();
        data.services.all().forEach(service -> addCredentials(service, used));
        for (String name : candidates) {
            if (!used.contains(name)) {
                data.secrets.discard(name);
                data.revisions.onSecretChanged(name);
            }
        }
    }

    private static void addCredentials(ServiceEntry service, Set<String> names) {
        for (String key : List.of(ServiceKeys.CREDENTIALS, ServiceKeys.PREVIOUS_CREDENTIALS)) {
            Optional.ofNullable(service.settings().get(key)).ifPresent(names::add);
        }
    }
}
