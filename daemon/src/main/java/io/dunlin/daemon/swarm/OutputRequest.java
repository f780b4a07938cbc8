package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** What the tasks of a service have printed, wherever they are. A node that does not answer says so in place of its task. */
record OutputRequest(Swarm swarm) implements Request {
    private static final int MOST_LINES = 10_000;

    /** The most that an answer has of all tasks together: it is one line of JSON, of 8 MiB at most. */
    private static final int MOST_BYTES = 3 << 20;

    /** Leaves space for an error message, however many tasks there are. */
    private static final int MIN_LENGTH = 256;

    @Override
    public String name() {
        return "task-output";
    }

    @Override
    public String form() {
        return "{\"ask\":\"task-output\",\"service\":SERVICE}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(request, "ask", "network", "service", "lines", "positions");
        Integer given = fields.whole("lines");
        int lines = given == null ? MOST_LINES : given;
        if (lines < 0 || lines > MOST_LINES) {
            throw new BadInput("\"lines\" " + lines + ": allowed are 0 to " + MOST_LINES);
        }
        Map<String, String> positions = fields.map("positions");
        List<SwarmTask> tasks = swarm.tasks(fields.text("network"), fields.required("service"));
        return Answer.of(new OutputReply(tasks.parallelStream()
                .map(task -> output(task, positions.getOrDefault(task.id(), ""), lines, MOST_BYTES / tasks.size()))
                .toList()));
    }

    private OutputReply.Output output(SwarmTask task, String position, int lines, int mostBytes) {
        TaskOutput output;
        try {
            output = swarm.output(task.id(), position, lines, mostBytes);
        } catch (IOException | IllegalStateException e) {
            output = new TaskOutput("(" + e.getMessage() + ")\n", position);
        }
        // The node was asked for at most that much, but the manager's memory must not depend on its answer.
        String text = output.text().substring(0, Math.min(output.text().length(), Math.max(mostBytes, MIN_LENGTH)));
        return new OutputReply.Output(task.id(), task.name(), task.node(), text, output.position());
    }
}
