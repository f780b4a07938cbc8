package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a node's networks the {@linkplain AccessView access settings} that the managers have decided. This happens at
 * two points:
 * <ol>
 *   <li>Before an endpoint is attached, on the attaching thread. Every endpoint of a swarm node first gets its addresses
 *       from the node's view, which may be the stored one. A backend is therefore guarded from its first packet,
 *       however it is attached, even if Docker's driver reattaches a container before the node has adopted its task.
 *   <li>Whenever the view changes, on a dedicated thread. The thread that delivers the view must not wait for the node's
 *       lock, and the one that applies services may be blocked by an endpoint.
 * </ol>
 *
 * <p>Thread-safe. The node's lock is taken inside this object's monitor.
 */
final class AccessReconciler {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final ClusterMember membership;
    private final OverlayNode node;
    private final FailureLog failures;
    private final Flag updates = new Flag();
    private final Consumer<Assignments> listener = this::onAssignments;
    private final Loop loop;

    // Guarded by this.
    private final Map<OverlayNetwork, AccessView.Network> applied = new HashMap<>();
    private final Map<OverlayNetwork, AccessView> appliedViews = new HashMap<>();
    private @Nullable AccessView latest;

    AccessReconciler(ClusterMember membership, OverlayNode node, Consumer<String> log) {
        this.membership = membership;
        this.node = node;
        this.failures = new FailureLog(log);
        this.loop = node.supervisor()
                .loop("dunlin-swarm-access", Loop.OnFailure.RESTART, new Rounds(this::runRound, this::awaitRound));
    }

    void start() {
        node.health().include(() -> FailureLog.asProblems(failures.all()));
        membership.addListener(listener);
        loop.start();
    }

    private void onAssignments(Assignments assignments) {
        updates.set();
    }

    /** Brings a network up to date before an endpoint is attached to it. If this throws, the attachment must fail. */
    synchronized void prepare(String network) {
        for (OverlayNetwork open : node.networks()) {
            if (open.spec().name().equals(network)) {
                apply(open);
            }
        }
    }

    private void awaitRound() throws InterruptedException {
        updates.awaitAndClear(failures.all().isEmpty() ? Flag.FOREVER : RETRY_INTERVAL.toNanos());
    }

    private void runRound() {
        try {
            failures.replace(applyAll());
        } catch (RuntimeException e) {
            failures.raise("cannot apply the swarm's access rules on this node", e);
        }
    }

    /** Updates all networks, and returns the reason for each activity that has failed. */
    private synchronized Map<String, String> applyAll() {
        var failed = new HashMap<String, String>();
        List<OverlayNetwork> open = node.networks();
        applied.keySet().retainAll(open);
        appliedViews.keySet().retainAll(open);
        for (OverlayNetwork network : open) {
            try {
                apply(network);
            } catch (RuntimeException e) {
                if (node.networks().contains(network)) { // Otherwise the node has just left it.
                    failed.put(
                            "cannot apply the access rules of network "
                                    + network.spec().name(),
                            FailureLog.describe(e));
                }
            }
        }
        view().map(AccessView::errors)
                .orElse(Map.of())
                .forEach((service, error) ->
                        failed.put("service " + service + " may deny clients that its rules allow", error));
        return failed;
    }

    private Optional<AccessView> view() {
        Optional<Assignments> assignments = membership.assignments();
        if (assignments.isPresent() && (latest == null || !latest.isOf(assignments.get()))) {
            latest = new AccessView(assignments.get(), Optional.ofNullable(latest));
        }
        return Optional.ofNullable(latest);
    }

    private void apply(OverlayNetwork network) {
        int vni = Objects.requireNonNull(network.spec().vni()).value();
        Optional<AccessView> current = view();
        if (current.isPresent() && current.get().equals(appliedViews.get(network))) {
            return;
        }
        Optional<AccessView.Network> assigned = current.flatMap(view -> view.network(vni));
        if (assigned.isEmpty() && !network.endpoints().isEmpty()) {
            return; // The network or this node has been removed by force. What still runs here keeps its rules.
        }
        AccessView.Network before = applied.getOrDefault(network, AccessView.Network.NONE);
        AccessView.Network after = assigned.orElse(AccessView.Network.NONE);
        if (!after.policies().equals(before.policies())) {
            network.policies().setManaged(after.policies());
        }
        forEachChange(
                before.tasks(),
                after.tasks(),
                "",
                (endpoint, service) ->
                        network.services().expect(endpoint, service.isEmpty() ? List.of() : List.of(service)));
        forEachChange(before.labels(), after.labels(), Map.of(), network.services()::setLabels);
        applied.put(network, after);
        current.ifPresent(view -> appliedViews.put(network, view));
    }

    /** Passes each new or changed entry to an action, and each removed key with the value {@code none}. */
    private static <V> void forEachChange(
            Map<String, V> before, Map<String, V> after, V none, BiConsumer<String, V> action) {
        before.keySet().stream().filter(key -> !after.containsKey(key)).forEach(key -> action.accept(key, none));
        after.forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
                action.accept(key, value);
            }
        });
    }

    /** Stops the thread without waiting for it. Idempotent. */
    void stop() {
        membership.removeListener(listener);
        loop.stop();
    }
}
