package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ReportCapacity;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.UpdateService;
import java.util.List;
import java.util.stream.Stream;

/**
 * The fields that {@link ClusterState#EXTENDED_LEVEL} adds to existing commands. They are encoded after the command's
 * original fields, and only if one of them is set. They are removed from every command that is
 * applied while the swarm is at a lower level.
 */
final class CommandExtensions {
    private CommandExtensions() {}

    static boolean arePresent(Command command) {
        return switch (command) {
            case ReportCapacity report -> !report.capacity().description().equals(NodeDescription.NONE);
            case ReportTasks report ->
                report.reports().stream().anyMatch(each -> !each.details().equals(TaskDetails.NONE));
            case PlanTasks plan ->
                !plan.retired().isEmpty()
                        || !plan.updates().isEmpty()
                        || plan.started().stream().anyMatch(task -> task.attempts() != 0);
            case UpdateService update -> !update.expected().isEmpty() || update.switchesMode();
            case CreateSecret(var secret) -> !secret.labels().isEmpty();
            default -> false;
        };
    }

    /** Returns the closest command that has no extensions. A secret with labels or a change of the endpoint mode is kept, and is rejected instead. */
    static Command remove(Command command) {
        return switch (command) {
            case ReportCapacity(var node, var capacity) ->
                new ReportCapacity(node, capacity.description(NodeDescription.NONE));
            case ReportTasks(var node, var reports) ->
                new ReportTasks(
                        node,
                        reports.stream()
                                .map(report -> report.details(TaskDetails.NONE))
                                .toList());
            case PlanTasks(int after, var started, var stopped, var retired, var _) ->
                new PlanTasks(
                        after,
                        started.stream().map(task -> task.attempts(0)).toList(),
                        Stream.concat(stopped.stream(), retired.keySet().stream())
                                .distinct()
                                .toList());
            case UpdateService update
            when !update.switchesMode() -> new UpdateService(update.service(), update.ports(), update.settings());
            default -> command;
        };
    }

    static void write(ByteWriter out, Command command) {
        switch (command) {
            case ReportCapacity report -> report.capacity().description().write(out);
            case ReportTasks report ->
                report.reports().forEach(each -> each.details().write(out));
            case PlanTasks plan -> {
                plan.started().forEach(task -> out.int32(task.attempts()));
                out.stringMap(plan.retired()).list(plan.updates(), CommandExtensions::writeUpdate);
            }
            case UpdateService update -> out.string(update.expected()).bool(update.switchesMode());
            case CreateSecret(var secret) -> out.stringMap(secret.labels());
            default -> throw new IllegalArgumentException(command.getClass().getSimpleName() + " has no extensions");
        }
    }

    /** Reads the extensions of a command whose original fields have just been read. */
    static Command read(ByteReader in, Command base) {
        Command command = switch (base) {
            case ReportCapacity(var node, var capacity) ->
                new ReportCapacity(node, capacity.description(NodeDescription.read(in)));
            case ReportTasks(var node, var reports) ->
                new ReportTasks(
                        node,
                        reports.stream()
                                .map(report -> report.details(TaskDetails.read(in)))
                                .toList());
            case PlanTasks plan -> {
                List<TaskEntry> started = plan.started().stream()
                        .map(task -> task.attempts(in.int32()))
                        .toList();
                yield new PlanTasks(
                        plan.after(), started, plan.stopped(), in.stringMap(), in.list(CommandExtensions::readUpdate));
            }
            case UpdateService update ->
                new UpdateService(update.service(), update.ports(), update.settings(), in.string(), in.bool());
            case CreateSecret(var secret) -> new CreateSecret(secret.labels(in.stringMap()));
            default -> base;
        };
        if (!arePresent(command)) { // Each command has exactly one encoding.
            throw new MalformedBytesException(
                    base.getClass().getSimpleName() + " is marked as extended, but has no extensions");
        }
        return command;
    }

    private static void writeUpdate(ByteWriter out, UpdateService update) {
        out.string(update.service())
                .list(update.ports(), PublishedPort::write)
                .stringMap(update.settings())
                .string(update.expected())
                .bool(update.switchesMode());
    }

    private static UpdateService readUpdate(ByteReader in) {
        return new UpdateService(in.string(), in.list(PublishedPort::read), in.stringMap(), in.string(), in.bool());
    }
}
