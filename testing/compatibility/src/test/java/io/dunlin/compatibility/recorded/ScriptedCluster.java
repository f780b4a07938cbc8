package io.dunlin.compatibility.recorded;

import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.swarm.tasks.orchestrator.Orchestrator;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The real scheduler, with workers whose reports depend only on each task's command. */
final class ScriptedCluster {
    private final RecordingManager manager;
    private final RecordingUser user;
    private final Transcript transcript;
    private final Choices choose;
    private Orchestrator orchestrator;

    /** The worker that sends no reports, or an empty string. */
    private String silent = "";

    ScriptedCluster(RecordingManager manager, RecordingUser user, Transcript transcript, Choices choose) {
        this.manager = manager;
        this.user = user;
        this.transcript = transcript;
        this.choose = choose;
        orchestrator = newLeader();
    }

    private Orchestrator newLeader() {
        return new Orchestrator(manager, manager.host, this::nodeNames, this::log);
    }

    /** Omits the lines about single tasks, which only repeat the plans and reports. */
    private void log(String line) {
        if (!line.matches("task \\S+ \\(\\w+\\) (on node \\S+ has failed|moves from node).*")) {
            transcript.add("log: " + line);
        }
    }

    private Set<String> nodeNames() {
        return manager.state.nodes().stream().map(NodeEntry::name).collect(Collectors.toSet());
    }

    /** Sometimes causes or repairs a fault. */
    void disturb() {
        String worker = choose.among(RecordingManager.WORKERS);
        SortedMap<String, String> labels =
                manager.state.node(worker).orElseThrow().labels();
        switch (choose.below(20)) {
            case 0 -> manager.send(manager.node(), new Command.SetNode(worker, Availability.DRAIN, labels));
            case 1, 2, 3, 4 -> manager.send(manager.node(), new Command.SetNode(worker, Availability.ACTIVE, labels));
            case 5 -> silent = worker;
            case 6 -> orchestrator = newLeader();
            case 7, 8, 9, 10 -> silent = "";
            default -> {}
        }
    }

    /** Runs the scheduler and the workers in turn, as one step. */
    void run(int rounds) throws IOException {
        transcript.step("run " + rounds + " rounds");
        for (int i = 0; i < rounds; i++) {
            manager.advance(Duration.ofSeconds(2));
            var _ = orchestrator.runRound();
            user.recordIfChanged(
                    "scheduler errors",
                    orchestrator.failures().stream().sorted().toList().toString());
            for (TaskEntry task : List.copyOf(manager.state.tasks())) {
                if (!task.node().equals(silent)) {
                    work(task);
                }
            }
        }
        user.look();
    }

    private void work(TaskEntry task) {
        if (!task.isWanted()) {
            report(task, TaskPhase.ENDED, task.details());
        } else if (task.phase() == TaskPhase.COMPLETE) {
            return;
        } else if (task.run().contains(RandomDefinitions.BROKEN)) {
            boolean isRestarted = !task.run().contains("\"restart\":[\"none\"]");
            exit(task, isRestarted ? TaskPhase.FAILED : TaskPhase.COMPLETE, 1);
        } else if (!task.isRunning()) {
            report(task, TaskPhase.RUNNING, task.details());
        } else if (task.run().contains(RandomDefinitions.BRIEF)) {
            exit(task, TaskPhase.COMPLETE, 0);
        }
    }

    private void exit(TaskEntry task, TaskPhase phase, int code) {
        int failures = task.details().failures() + code;
        report(task, phase, new TaskDetails(failures, TaskDetails.Health.NONE, OptionalInt.of(code)));
    }

    private void report(TaskEntry task, TaskPhase phase, TaskDetails details) {
        var report = new TaskReport(task.id(), phase, "", details);
        manager.send(task.node(), new Command.ReportTasks(task.node(), List.of(report)));
    }
}
