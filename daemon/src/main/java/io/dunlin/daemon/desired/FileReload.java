package io.dunlin.daemon.desired;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.node.reconcile.StateDiff;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.node.state.security.FollowedKeys;
import io.dunlin.overlay.input.BadInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rereads a running node's configuration file and applies the changes. Thread-safe.
 */
public final class FileReload {
    /**
     * The maximum time that a reload waits for new networks, endpoints and services, which usually start within
     * milliseconds. Any that take longer are reported as pending.
     */
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(5);

    private final Supplier<NodePlan> file;
    private final PlanRules rules;
    private final NetworkReconciler networks;
    private final Optional<FollowedKeys> keys;

    /** The failure of a reload that nobody waited for, until another succeeds. */
    private volatile List<Problem> problems = List.of();

    private FileReload(
            Supplier<NodePlan> file, PlanRules rules, NetworkReconciler networks, Optional<FollowedKeys> keys) {
        this.file = file;
        this.rules = rules;
        this.networks = networks;
        this.keys = keys;
    }

    /**
     * Creates a reloader and its reconciler for a node that was started with the given configuration. Nothing is
     * applied until {@link NetworkReconciler#start} is called.
     *
     * @param file reads and parses the file, as at startup
     */
    public static FileReload of(
            OverlayNode node, NodePlan plan, Supplier<NodePlan> file, ReconcileLoop loop, Consumer<String> log) {
        var rules = new PlanRules(plan);
        return new FileReload(
                file, rules, new NetworkReconciler(node, rules.initialState(), loop, log), node.followedKeys());
    }

    public PlanRules rules() {
        return rules;
    }

    public NetworkReconciler networks() {
        return networks;
    }

    /** Returns the failure of {@link #runUnattended}, unless a reload has succeeded since. */
    public List<Problem> problems() {
        return problems;
    }

    /**
     * The result of a reload or of a dry run.
     *
     * @param needsRestart the keys of the changed settings that take effect only after a restart
     * @param waiting the networks, endpoints and services that are still pending, each with the reason
     * @param keyFile lines about the key file: its change, and how the keys in use differ from it
     */
    public record Outcome(
            StateDiff difference, List<String> needsRestart, List<Waiting> waiting, List<String> keyFile) {
        public Outcome {
            keyFile = List.copyOf(keyFile);
            needsRestart = List.copyOf(needsRestart);
            waiting = List.copyOf(waiting);
        }
    }

    /** A network, endpoint or service that is still pending, and the reason. */
    public record Waiting(StateDiff.ResourceId item, String why) {}

    /**
     * Returns what {@link #run} would do, without changing anything.
     *
     * @throws BadInput if the file is invalid
     */
    public Outcome check() {
        NodePlan plan = read();
        DesiredState current = networks.wanted();
        return new Outcome(
                StateDiff.between(
                        current.networks(), rules.reload(current, plan).networks()),
                rules.needsRestart(plan),
                List.of(),
                describeKeys(Optional.empty()));
    }

    /**
     * Applies the configuration file: removes the networks, endpoints and services that were deleted from it, and
     * creates those that were added. It also applies the key file at once. Reloads are serialized, so that an older version of
     * the file is never applied last.
     *
     * @throws BadInput if the file is invalid or cannot be applied; nothing has changed in that case
     */
    public synchronized Outcome run() throws InterruptedException {
        NodePlan plan = read();
        NetworkReconciler.Change change;
        try {
            change = networks.change(desired -> rules.reload(desired, plan));
        } catch (RejectedStateException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        problems = List.of();
        Optional<String> keyChange = keys.flatMap(FollowedKeys::reload);
        await(change.progress().values().stream()
                .map(ReconcileLoop.Progress::tried)
                .toList());
        var waiting = new ArrayList<Waiting>();
        for (StateDiff.ResourceId item : change.progress().keySet()) {
            networks.pendingReason(item).ifPresent(why -> waiting.add(new Waiting(item, why)));
        }
        return new Outcome(change.diff(), rules.needsRestart(plan), waiting, describeKeys(keyChange));
    }

    /** Like {@link #run}, for a reload whose result nobody waits for. Its failure therefore also becomes a problem. */
    public synchronized Outcome runUnattended() throws InterruptedException {
        try {
            return run();
        } catch (RuntimeException e) {
            problems = List.of(new Problem(
                    Problem.ERROR,
                    "configuration file",
                    "the last reload failed, so the previous configuration stays in use: "
                            + (e instanceof BadInput ? e.getMessage() : e) + "; correct the file, and reload it"));
            throw e;
        }
    }

    private List<String> describeKeys(Optional<String> change) {
        Stream<String> differences = keys.stream()
                .flatMap(followed -> followed.problems().stream())
                .map(problem -> problem.subject() + ": " + problem.detail());
        return Stream.concat(change.stream(), differences).toList();
    }

    private NodePlan read() {
        NodePlan plan = file.get();
        // Wipe the IPsec keys that were just read. They are not needed, because the node keeps the security
        // associations that it loaded at startup.
        plan.associations().wipe();
        return plan;
    }

    private static void await(List<CompletableFuture<@Nullable Void>> futures) throws InterruptedException {
        try {
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                    .get(APPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // Safe to ignore: the caller reports the reason for each resource that is still pending.
        }
    }
}
