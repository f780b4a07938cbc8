package io.dunlin.compatibility.recorded;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.PublishedPort;
import io.dunlin.cluster.state.SecretEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.cluster.state.ServiceVersions.Rollback;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.cluster.state.Views;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins what the state machine makes of services with arbitrary settings: outcomes, state bytes and workers' views. */
class RecordedStateMachineTest {
    private static final int STEPS = 400;

    @ParameterizedTest
    @ValueSource(strings = {"level-5", "level-7", "level-8", "swarm-4", "swarm-7"})
    void randomCommandsLeadToTheRecordedStates(String origin) throws IOException {
        var transcript = new Transcript("state-" + origin);
        var choose = new Choices("state-" + origin);
        var manager = new RecordingManager(origin, transcript);
        manager.reportCapacities();
        for (int i = 0; i < STEPS; i++) {
            transcript.step("command");
            manager.advance(Duration.ofSeconds(1));
            if (i == STEPS / 2) {
                manager.upgradeNodes(8);
            }
            Command command = command(manager, choose);
            transcript.add("needs level " + command.minLevel());
            if (choose.oneIn(4)) {
                manager.raiseFor(command.minLevel());
            }
            manager.send(command instanceof Command.ReportTasks report ? report.node() : manager.node(), command);
            manager.recordState();
            for (ServiceEntry service : Views.of(manager.state, "x").services()) {
                transcript.add("x receives " + service.settings().keySet() + " of " + service.name());
            }
        }
        transcript.assertMatchesRecording();
    }

    private static Command command(RecordingManager manager, Choices choose) {
        ClusterState state = manager.state;
        String id = "s" + choose.below(3);
        String task = "t" + choose.below(1000);
        List<PublishedPort> ports = List.of(
                        new PublishedPort(PublishedPort.Protocol.TCP, choose.of(0, 8000, 8001), 80, choose.oneIn(3)))
                .subList(0, choose.below(2));
        if (state.service(id).isEmpty()) {
            Map<String, String> settings = Map.of("run", "{}", "run.kind", "image", "tasks.replicas", "1");
            return new Command.CreateService(ServiceEntry.of(id, choose.of("front-id", "back-id"), id)
                    .publish(ports)
                    .settings(change(settings, choose)));
        }
        ServiceEntry before = state.service(id).orElseThrow();
        ServiceEntry after = before.publish(ports).hasVip(!choose.oneIn(5)).settings(change(before.settings(), choose));
        return switch (choose.below(16)) {
            case 0 -> new Command.RemoveService(id);
            case 1 ->
                new Command.CreateSecret(
                        new SecretEntry("id", "password", manager.encryptSecret("password", new byte[1]), 1));
            case 2 -> choose.of(new Command.RemoveSecret("password"), new Command.RemoveNetwork("front-id", false));
            case 3, 4, 5 ->
                new Command.PlanTasks(
                        state.taskPlans(),
                        List.of(TaskEntry.of(
                                task,
                                id,
                                1 + choose.below(2),
                                choose.among(RecordingManager.WORKERS),
                                before.settings().getOrDefault("run", ""))),
                        state.tasks().stream()
                                .map(TaskEntry::id)
                                .limit(choose.below(2))
                                .toList(),
                        new TreeMap<>(),
                        List.of(Command.UpdateService.ifUnchanged(before, after))
                                .subList(0, choose.below(2)));
            case 6, 7 ->
                state.tasks().stream()
                        .filter(each -> !each.isWanted())
                        .findFirst()
                        .<Command>map(each -> new Command.ReportTasks(
                                each.node(), List.of(new TaskReport(each.id(), TaskPhase.ENDED, ""))))
                        .orElse(Command.UpdateService.ifUnchanged(after, before));
            case 8, 9, 10 ->
                Command.UpdateService.ifUnchanged(
                        before,
                        ServiceVersions.remember(
                                before, after, choose.oneIn(2) ? Rollback.DEFINITION : Rollback.TASKS));
            case 11, 12 -> Command.UpdateService.ifUnchanged(before, after);
            default -> new Command.UpdateService(id, ports, after.settings());
        };
    }

    private static SortedMap<String, String> change(Map<String, String> settings, Choices choose) {
        return ForeignSettings.change(ForeignSettings.change(settings, choose), choose);
    }
}
