package io.dunlin.node.packet.path;

import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * Decides how far to pad consecutive datagrams for one peer, so that they share a UDP GSO message. All datagrams of such a
 * message must be equally long, except that the last may be shorter. Padding trades bytes on the wire for CPU time, so it is
 * used only while the worker is the bottleneck, and within a budget (docs/adr/0106).
 *
 * @param percent the budget, as a share of the datagrams' own bytes
 * @param isWorthwhile returns whether the worker is the bottleneck
 */
public record Padding(int percent, BooleanSupplier isWorthwhile) {
    static final Padding NONE = new Padding(0, () -> false);

    /** The most bytes that saving one message is worth. */
    private static final int MAX_COST = 1500;

    boolean isActive() {
        return percent > 0 && isWorthwhile.getAsBoolean();
    }

    /**
     * Raises some of the first {@code count} lengths. None becomes longer than the longest, which is known to fit the path.
     *
     * @param total the sum of those lengths
     */
    void equalize(int[] lengths, int count, int total) {
        int budget = (int) ((long) total * percent / 100);
        int first = 0;
        int size = lengths[0];
        for (int next = 1; next < count; next++) {
            // The message is first to next - 1. All its datagrams but the last have been paid for up to its size.
            int raised = Math.max(size, lengths[next]);
            int cost = (raised - size) * (next - 1 - first) + raised - lengths[next - 1];
            if (cost <= Math.min(budget, MAX_COST)) {
                budget -= cost;
                size = raised;
            } else {
                Arrays.fill(lengths, first, next - 1, size);
                first = next;
                size = lengths[next];
            }
        }
        Arrays.fill(lengths, first, count - 1, size);
    }
}
