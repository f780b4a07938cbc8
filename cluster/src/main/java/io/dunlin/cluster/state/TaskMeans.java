package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.List;

/**
 * A node's capacity for tasks.
 *
 * @param kinds the kinds of tasks that the node can run, such as programs
 * @param room the total resources that its tasks may reserve
 */
public record TaskMeans(List<String> kinds, Resources room) {
    public TaskMeans {
        kinds = List.copyOf(kinds);
    }

    void write(ByteWriter out) {
        out.all(kinds, ByteWriter::text).number(room.milliCpus()).number(room.memoryBytes());
    }

    static TaskMeans read(ByteReader in) {
        return new TaskMeans(in.all(ByteReader::text), ByteReader.valid(() -> new Resources(in.number(), in.number())));
    }
}
