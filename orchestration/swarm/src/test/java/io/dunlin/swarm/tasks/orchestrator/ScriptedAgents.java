package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.scheduler.TaskKinds;
import io.dunlin.swarm.scheduler.plan.TaskCounts;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.SteppedSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** The real orchestrator on virtual time, with the workers x, y and z, whose reports a test scripts. */
final class ScriptedAgents {
    static final NodeCapacity CAPACITY = new NodeCapacity(List.of(TaskSpec.PROGRAM), new Resources(1000, 1 << 30));

    final SteppedSwarm swarm;
    final Map<String, MemoryClusterMember> nodes = new TreeMap<>();

    /** Tells from a program's and a node's name whether the task fails. It then does so once per second. */
    BiPredicate<String, String> fails = (program, _) -> program.equals("broken");

    final List<String> log = new ArrayList<>();

    private final Set<String> up = new HashSet<>();
    private Orchestrator orchestrator;

    ScriptedAgents() {
        this(new SteppedSwarm());
    }

    ScriptedAgents(SteppedSwarm swarm) {
        this.swarm = swarm;
        report(swarm.leader, new NodeCapacity(List.of(), CAPACITY.resources()));
        for (String name : List.of("x", "y", "z")) {
            nodes.put(name, swarm.join(name, Role.WORKER));
            setUp(name, true);
            report(name, CAPACITY);
        }
        restartLeader();
    }

    MemoryClusterMember member(String node) {
        return Objects.requireNonNull(nodes.get(node), node);
    }

    void restartLeader() {
        orchestrator = new Orchestrator(swarm.leader, swarm.host, () -> up, log::add);
    }

    long failures() {
        return orchestrator.taskFailures(swarm.service().id());
    }

    void fillDisk(String node) {
        report(node, new NodeCapacity(List.of(TaskSpec.PROGRAM, TaskKinds.CANNOT_STORE), CAPACITY.resources()));
    }

    void setUp(String node, boolean isUp) {
        member(node).cutOff(!isUp);
        var _ = isUp ? up.add(node) : up.remove(node);
    }

    void setAvailability(String node, Availability availability) {
        swarm.commit(swarm.leader, new Command.SetNode(member(node).node(), availability, new TreeMap<>()));
    }

    void report(String node, NodeCapacity capacity) {
        report(member(node), capacity);
    }

    private void report(MemoryClusterMember member, NodeCapacity capacity) {
        swarm.commit(member, new Command.ReportCapacity(member.node(), capacity));
    }

    void report(TaskEntry task, TaskPhase phase, TaskDetails details) {
        var report = new TaskReport(task.id(), phase, "", details);
        swarm.commit(member(node(task)), new Command.ReportTasks(task.node(), List.of(report)));
    }

    void exit(TaskEntry task, int code) {
        report(task, TaskPhase.COMPLETE, new TaskDetails(0, TaskDetails.Health.NONE, OptionalInt.of(code)));
    }

    /** Runs the orchestrator without letting the nodes react. */
    void round() {
        orchestrator.lostNodes().runRound();
        var _ = orchestrator.runRound();
    }

    /** Runs the orchestrator and the nodes for the given time. */
    void run(int seconds) {
        for (int i = 0; i < 4 * seconds; i++) {
            round();
            for (TaskEntry task : swarm.tasks()) {
                if (up.contains(node(task))) {
                    work(task, i % 4 == 0);
                }
            }
            swarm.time.advance(Duration.ofMillis(250));
        }
    }

    private void work(TaskEntry task, boolean isNewSecond) {
        if (!task.isWanted()) {
            report(task, TaskPhase.ENDED, task.details());
        } else if (fails.test(program(task), node(task))) {
            int failures = task.details().failures() + 1;
            if (isNewSecond || failures == 1) {
                report(task, TaskPhase.FAILED, new TaskDetails(failures, TaskDetails.Health.NONE, OptionalInt.of(1)));
            }
        } else if (!task.isRunning()) {
            report(task, TaskPhase.RUNNING, task.details());
        }
    }

    String node(TaskEntry task) {
        return swarm.read(state -> state.node(task.node())).orElseThrow().name();
    }

    private static String program(TaskEntry task) {
        return TaskCodec.read(task.run()).command().getFirst();
    }

    /** Returns the tasks that should run, by slot and then by program. */
    List<TaskEntry> wanted() {
        return swarm.tasks().stream()
                .filter(TaskEntry::isWanted)
                .sorted(Comparator.comparingInt(TaskEntry::slot).thenComparing(ScriptedAgents::program))
                .toList();
    }

    List<String> programs() {
        return wanted().stream().map(ScriptedAgents::program).toList();
    }

    List<String> nodesInUse() {
        return wanted().stream().map(this::node).sorted().toList();
    }

    /** Returns the number of tasks that have ended, up to five per slot. */
    int ended() {
        return swarm.read(state -> state.history().size());
    }

    UpdateProgress progress() {
        return ProgressCodec.update(swarm.service()).orElseThrow();
    }

    TaskCounts counts() {
        var service = new ParsedService(swarm.service());
        return swarm.read(state -> TaskCounts.of(state, service, state.tasks(), Set.of()));
    }
}
