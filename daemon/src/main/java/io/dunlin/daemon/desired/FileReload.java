package io.dunlin.daemon.desired;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.Difference;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.node.upkeep.Upkeep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a running node's file again, and brings the node to what it says. Any thread.
 *
 * @param file reads it, as at the start
 */
public record FileReload(Supplier<NodePlan> file, PlanRules rules, NetworkReconciler networks) {
    /** For what is put up: it mostly takes milliseconds. What takes longer is reported as waiting. */
    private static final Duration MOMENT = Duration.ofSeconds(5);

    /** Creates the reconciler for a node that was started with the plan. Nothing is applied before {@link NetworkReconciler#start}. */
    public static FileReload of(
            OverlayNode node, NodePlan plan, Supplier<NodePlan> file, Upkeep upkeep, Consumer<String> log) {
        var rules = new PlanRules(plan);
        return new FileReload(file, rules, new NetworkReconciler(node, rules.initialState(), upkeep, log));
    }

    /**
     * What a reload did, or would do.
     *
     * @param needsRestart keys whose new values a restart brings
     * @param waiting what is not up yet, and why
     */
    public record Outcome(Difference difference, List<String> needsRestart, List<Waiting> waiting) {
        public Outcome {
            needsRestart = List.copyOf(needsRestart);
            waiting = List.copyOf(waiting);
        }
    }

    /** Something that is not up, and why. */
    public record Waiting(Difference.Item item, String why) {}

    /**
     * Says what {@link #run} would do.
     *
     * @throws BadInput the file is wrong
     */
    public Outcome check() {
        NodePlan plan = read();
        DesiredState now = networks.wanted();
        return new Outcome(
                Difference.between(now.networks(), rules.reload(now, plan).networks()),
                rules.needsRestart(plan),
                List.of());
    }

    /**
     * Takes down what the file wants no more, and puts up what is new.
     *
     * @throws BadInput the file is wrong, or the node cannot have what it says. Everything is as before
     */
    public Outcome run() throws InterruptedException {
        NodePlan plan = read();
        NetworkReconciler.Change change;
        try {
            change = networks.change(wanted -> rules.reload(wanted, plan));
        } catch (RejectedStateException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        await(change.begun().values().stream().map(Upkeep.Progress::tried).toList());
        var waiting = new ArrayList<Waiting>();
        for (Difference.Item item : change.begun().keySet()) {
            networks.waitsFor(item).ifPresent(why -> waiting.add(new Waiting(item, why)));
        }
        return new Outcome(change.difference(), rules.needsRestart(plan), waiting);
    }

    private NodePlan read() {
        NodePlan plan = file.get();
        plan.associations().wipe(); // those that the node has are the ones it was started with
        return plan;
    }

    private static void await(List<CompletableFuture<@Nullable Void>> some) throws InterruptedException {
        try {
            CompletableFuture.allOf(some.toArray(CompletableFuture[]::new))
                    .get(MOMENT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // each that is not up says why itself
        }
    }
}
