package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes a {@link NodeView} relative to an earlier one. The services make up most of a large view, and rarely change,
 * so only the changed ones are included. The receiver keeps its instances of the others.
 * <pre>
 * delta: view with only the changed services │ list of runs
 * run:   start (4), count (4): services of the earlier view, or the next changed ones if the start is -1
 * </pre>
 */
public final class ViewDelta {
    private static final int CHANGED = -1;

    private record Run(int start, int count) {
        boolean continuesWith(int position) {
            return position == (start == CHANGED ? CHANGED : start + count);
        }
    }

    private ViewDelta() {}

    public static byte[] between(NodeView before, NodeView after) {
        Map<String, Integer> positions = new HashMap<>();
        for (int i = 0; i < before.services().size(); i++) {
            positions.put(before.services().get(i).id(), i);
        }
        var changed = new ArrayList<ServiceEntry>();
        var runs = new ArrayList<Run>();
        for (ServiceEntry service : after.services()) {
            int position = positions.getOrDefault(service.id(), CHANGED);
            if (position == CHANGED || !before.services().get(position).equals(service)) {
                position = CHANGED;
                changed.add(service);
            }
            if (!runs.isEmpty() && runs.getLast().continuesWith(position)) {
                Run last = runs.removeLast();
                runs.add(new Run(last.start, last.count + 1));
            } else {
                runs.add(new Run(position, 1));
            }
        }
        return new ByteWriter()
                .byteArray(after.withServices(changed).toBytes())
                .list(runs, (out, run) -> out.int32(run.start).int32(run.count))
                .toBytes();
    }

    /**
     * Returns the view that results from a delta.
     *
     * @throws MalformedBytesException if the delta is malformed, or refers to services that do not exist
     */
    public static NodeView apply(NodeView before, byte[] delta) {
        var in = new ByteReader(delta);
        NodeView partial = NodeView.read(in.byteArray());
        int limit = before.services().size() + partial.services().size();
        var services = new ArrayList<ServiceEntry>();
        int nextChanged = 0;
        for (Run run : in.list(each -> new Run(each.int32(), each.int32()))) {
            boolean isChanged = run.start == CHANGED;
            List<ServiceEntry> source = isChanged ? partial.services() : before.services();
            int start = isChanged ? nextChanged : run.start;
            if (start < 0 || run.count < 0 || run.count > Math.min(source.size() - start, limit - services.size())) {
                throw new MalformedBytesException("the update refers to services that this node does not have");
            }
            services.addAll(source.subList(start, start + run.count));
            nextChanged += isChanged ? run.count : 0;
        }
        in.requireEnd();
        return partial.withServices(services);
    }
}
