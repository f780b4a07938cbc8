package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.List;

/**
 * The task kinds and resources that a node makes available to the scheduler.
 *
 * @param kinds the task kinds that the node can run, such as programs
 * @param resources the total resources that the node's tasks may reserve
 */
public record NodeCapacity(List<String> kinds, Resources resources, NodeDescription description) {
    public NodeCapacity {
        kinds = List.copyOf(kinds);
    }

    public NodeCapacity(List<String> kinds, Resources resources) {
        this(kinds, resources, NodeDescription.NONE);
    }

    NodeCapacity description(NodeDescription other) {
        return new NodeCapacity(kinds, resources, other);
    }

    void write(ByteWriter out) {
        out.list(kinds, ByteWriter::string).int64(resources.milliCpus()).int64(resources.memoryBytes());
    }

    static NodeCapacity read(ByteReader in) {
        return new NodeCapacity(
                in.list(ByteReader::string), ByteReader.valid(() -> new Resources(in.int64(), in.int64())));
    }
}
