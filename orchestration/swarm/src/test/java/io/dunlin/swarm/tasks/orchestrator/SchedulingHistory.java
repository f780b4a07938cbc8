package io.dunlin.swarm.tasks.orchestrator;

import static io.dunlin.swarm.tasks.orchestrator.SchedulingInvariants.BATCH;
import static io.dunlin.swarm.tasks.orchestrator.SchedulingInvariants.WEB;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.orchestrator.SimulatedProcess.Behavior;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * One random history of a swarm with a long-running service, {@code web}, and one whose tasks complete, {@code batch}:
 * <ol>
 *   <li>The services are created with random modes and update policies.
 *   <li>Updates, most of them bad, alternate with faults, each of which is repaired after a random time.
 *   <li>All faults are repaired. The web service must have a healthy task again, whatever its last update was.
 *   <li>A good version is deployed. The swarm must converge, stay as it is, and hold nothing of earlier tasks.
 * </ol>
 */
final class SchedulingHistory {
    private static final int EVENTS = 12;

    /** A deliberate defect, which the invariants must detect. */
    enum Sabotage {
        NONE,
        /** New tasks are trusted as soon as they are running. */
        NO_MONITOR_PERIOD,
        /** The order is always start-first. */
        IGNORES_ORDER,
        /** The record of the slots that have had their run is lost. */
        FORGETS_PROGRESS,
        /** The last update never reaches the managers. */
        LOSES_UPDATE
    }

    final SimulatedSwarm swarm;
    final SchedulingInvariants invariants;

    private final Lockstep time;
    private final Random random;
    private final Sabotage sabotage;
    private final boolean isRunOnce;
    private final Replicas batch;
    private Replicas web;
    private int versions;
    private boolean isRepaired;

    SchedulingHistory(long seed, Sabotage sabotage) {
        this.sabotage = sabotage;
        time = new Lockstep(seed);
        random = time.random;
        swarm = new SimulatedSwarm(time, 2 + random.nextInt(3));
        boolean isStartFirst = random.nextInt(3) == 0;
        isRunOnce = random.nextBoolean();
        invariants = new SchedulingInvariants(swarm, !isStartFirst, isRunOnce);
        UpdatePolicy policy = UpdatePolicy.DEFAULT
                .parallelism(pick(1, 1, 1, 1, 2, 2, 0))
                .delay(Duration.ofSeconds(pick(0, 0, 2, 8)))
                .monitor(Duration.ofSeconds(sabotage == Sabotage.NO_MONITOR_PERIOD ? 0 : 5))
                .maxFailureRatio(pick(0.0, 0.0, 0.5, 1.0))
                .failureAction(pick(UpdatePolicy.FailureAction.values()))
                .startFirst(isStartFirst || sabotage == Sabotage.IGNORES_ORDER);
        web = (random.nextInt(6) == 0 ? Replicas.onEveryNode() : Replicas.of(1 + random.nextInt(4))).update(policy);
        batch = pick(
                Replicas.job(3).maxConcurrent(2), Replicas.globalJob(), isRunOnce ? Replicas.of(2) : Replicas.job(2));
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Runs the history to its end, or to its first violation. */
    void run() {
        try {
            swarm.deploy(WEB, Behavior.GOOD.spec(versions++), web);
            deployBatch();
            time.run(3000);
            for (int i = 0; i < EVENTS && invariants.violation.isEmpty(); i++) {
                if (sabotage == Sabotage.FORGETS_PROGRESS) {
                    forgetProgress();
                }
                if (random.nextInt(5) < 2) {
                    operate();
                } else {
                    injectFault(swarm.hosts.get(random.nextInt(swarm.hosts.size())));
                }
                time.run(random.nextInt(pick(1000, 10_000, 25_000)));
            }
            repairAll();
            await(invariants::hasRecovered);
            invariants.checkRecovery();
            converge();
        } finally {
            swarm.hosts.forEach(SimulatedHost::crash);
            time.finish();
        }
    }

    private void deployBatch() {
        TaskSpec.Restart restart = isRunOnce ? TaskSpec.Restart.NONE : TaskSpec.Restart.ON_FAILURE;
        swarm.deploy(BATCH, Behavior.COMPLETES.spec(versions++).restart(restart), batch);
    }

    private void forgetProgress() {
        var settings = new TreeMap<>(swarm.service(BATCH).settings());
        settings.keySet().removeIf(key -> key.startsWith("renewal.progress."));
        swarm.commit(new Command.UpdateService(BATCH, List.of(), settings));
    }

    private void operate() {
        int action = random.nextInt(10);
        if (action < 2) {
            deployBatch();
            return;
        }
        invariants.beforeChange();
        if (action == 2) {
            var started = UpdateProgress.begin(true, time.host.clock().millis());
            Rollouts.rollBack(swarm.service(WEB), started).ifPresent(after -> {
                swarm.log("roll back");
                swarm.commit(new Command.UpdateService(WEB, List.of(), after.settings()));
            });
        } else if (action == 3) { // This also resumes a paused update.
            web = web.isOnEveryNode() ? web : web.count(1 + random.nextInt(4));
            swarm.deploy(WEB, TaskCodec.read(swarm.service(WEB).run()), web);
        } else {
            Behavior behavior = pick(Behavior.values());
            swarm.deploy(WEB, (behavior == Behavior.COMPLETES ? Behavior.CRASHES : behavior).spec(versions++), web);
        }
    }

    private void injectFault(SimulatedHost host) {
        Runnable start = () -> startWhenStopped(host);
        switch (random.nextInt(12)) {
            case 0, 1 ->
                fault(
                        "drain " + host.name,
                        () -> swarm.setAvailability(host, Availability.DRAIN),
                        () -> swarm.setAvailability(host, Availability.ACTIVE));
            case 2, 3 -> fault("partition " + host.name, () -> host.partition(true), () -> host.partition(false));
            case 4 -> fault("crash " + host.name, host::crash, start);
            case 5 -> fault("power off " + host.name, host::powerOff, start);
            case 6 -> fault("shut down " + host.name, () -> host.stop(false), start);
            case 7 -> fault("live restore of " + host.name, () -> host.stop(true), start);
            case 8 -> fault("engine outage on " + host.name, () -> host.stopEngine(true), () -> host.stopEngine(false));
            case 9 -> fault("kill a process on " + host.name, host::killProcess, () -> {});
            case 10 -> {
                swarm.log("leader election");
                swarm.setLeaderless(true);
                time.after(random.nextInt(4000), () -> swarm.setLeaderless(false));
            }
            default -> restartCluster();
        }
    }

    private void restartCluster() {
        boolean isGraceful = random.nextBoolean();
        for (SimulatedHost host : swarm.hosts) {
            Runnable stop = isGraceful ? () -> host.stop(false) : host::powerOff;
            fault("cluster restart of " + host.name, stop, () -> startWhenStopped(host));
        }
        swarm.setLeaderless(true);
        time.after(4000, () -> {
            swarm.restartManager();
            swarm.setLeaderless(false);
        });
    }

    private void startWhenStopped(SimulatedHost host) {
        if (!host.start()) {
            time.after(500, () -> startWhenStopped(host));
        }
    }

    private void fault(String name, Runnable cause, Runnable repair) {
        swarm.log(name);
        cause.run();
        time.after(random.nextInt(pick(3000, 20_000, 70_000)), () -> {
            if (!isRepaired) {
                swarm.log("end of " + name);
                repair.run();
            }
        });
    }

    private void repairAll() {
        isRepaired = true;
        swarm.log("repair everything");
        for (SimulatedHost host : swarm.hosts) {
            swarm.setAvailability(host, Availability.ACTIVE);
            host.partition(false);
            host.stopEngine(false);
            startWhenStopped(host);
        }
        time.run(15_000);
    }

    private void converge() {
        if (sabotage != Sabotage.LOSES_UPDATE) {
            swarm.deploy(WEB, Behavior.GOOD.spec(versions++), web);
        }
        await(() -> invariants.divergence().isEmpty());
        time.run(3000); // A task of the batch service may just be starting, or reporting its exit.
        await(() -> invariants.divergence().isEmpty());
        invariants.require(
                invariants.divergence().isEmpty(), SchedulingInvariants.NOT_CONVERGED, invariants.divergence());
        time.run(6000);
        int plans = swarm.read(ClusterState::taskPlans);
        time.run(10_000);
        invariants.require(
                plans == swarm.read(ClusterState::taskPlans), SchedulingInvariants.NOT_CONVERGED, "it keeps changing");
        invariants.checkOwners();
    }

    private void await(BooleanSupplier condition) {
        for (int seconds = 0; seconds < 180 && invariants.violation.isEmpty() && !condition.getAsBoolean(); seconds++) {
            time.run(1000);
        }
    }
}
