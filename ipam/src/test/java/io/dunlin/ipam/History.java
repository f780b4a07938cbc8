package io.dunlin.ipam;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A history of concurrent calls with their start times, end times and results. It is linearizable if some sequential
 * order of the calls respects their real-time order and gives the same results (Wing and Gong's algorithm).
 */
final class History {
    /**
     * A completed call. {@code begin} and {@code end} are positions in the total order of all invocations and returns.
     */
    record Call(long begin, long end, Command<?> command, Result<?> result) {}

    private final byte[] initial;
    private final List<Call> calls;
    private final Set<String> deadEnds = new HashSet<>();

    /**
     * Creates a history.
     *
     * @param initial the serialized state before the first call
     */
    History(byte[] initial, List<Call> calls) {
        this.initial = initial;
        this.calls = List.copyOf(calls);
    }

    boolean isLinearizable() throws MalformedStateException {
        return canFinish(initial, calls);
    }

    private boolean canFinish(byte[] state, List<Call> rest) throws MalformedStateException {
        if (rest.isEmpty()) {
            return true;
        }
        String position = new String(state, StandardCharsets.ISO_8859_1) + rest;
        if (deadEnds.contains(position)) {
            return false;
        }
        long firstEnd = rest.stream().mapToLong(Call::end).min().orElseThrow();
        for (Call call : rest) {
            if (call.begin() < firstEnd) {
                IpamState next = IpamState.read(state, UsageListener.NONE);
                if (next.apply(call.command()).equals(call.result())) {
                    var others = new ArrayList<>(rest);
                    others.remove(call);
                    if (canFinish(next.toBytes(), others)) {
                        return true;
                    }
                }
            }
        }
        deadEnds.add(position);
        return false;
    }
}
