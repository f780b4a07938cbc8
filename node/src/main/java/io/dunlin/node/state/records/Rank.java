package io.dunlin.node.state.records;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The place of an endpoint or a virtual IP among the claims to one address. The lower rank wins. A row announces the rank
 * that its readers cannot derive:
 * <pre>
 * tier (1): 1 static, 2 allocated, 3 late static │ bootstrap or attach time (6) │ stamp (6)
 * </pre>
 *
 * @param precedence the order within the tier. Except for allocated addresses, it is only a time, and the earlier wins
 */
public record Rank(Tier tier, Precedence precedence) implements Comparable<Rank> {
    private static final Comparator<Rank> BEST_FIRST =
            Comparator.comparing(Rank::tier).thenComparing(Rank::precedence, Precedence.BEST_FIRST);

    /** The tiers that a row can announce. Each is encoded as its index plus one, so new tiers must be added at the end. */
    private static final List<Tier> ANNOUNCED = List.of(Tier.STATIC, Tier.ALLOCATED, Tier.LATE_STATIC);

    private static final int TIME_BYTES = 6;

    /** The kinds of claims, best first. */
    public enum Tier {
        /** A virtual IP without an announced rank that is not derived from its name. An operator may have chosen it. */
        CONFIGURED_VIP,
        /** A static address, or any other that a self-assigning node cannot move. */
        STATIC,
        /** An address that a host has allocated. */
        ALLOCATED,
        /** A static address that was known to have another holder when its endpoint was attached. */
        LATE_STATIC,
        /** A virtual IP that a self-assigning node has derived from its service's name. */
        DERIVED_VIP,
        /** The address of an endpoint that can move while it runs. */
        MOVABLE
    }

    public static Rank of(Tier tier, long sinceMillis) {
        return new Rank(tier, new Precedence(sinceMillis, 0));
    }

    public static Rank allocated(Precedence precedence) {
        return new Rank(Tier.ALLOCATED, precedence);
    }

    @Override
    public int compareTo(Rank other) {
        return BEST_FIRST.compare(this, other);
    }

    void write(RecordWriter out) {
        out.number(1 + ANNOUNCED.indexOf(tier), 1)
                .number(precedence.bootstrapTime(), TIME_BYTES)
                .number(precedence.stamp(), TIME_BYTES);
    }

    /** Fills the place of a rank with an unknown tier, in a row that has later fields. */
    static void writeNone(RecordWriter out) {
        out.number(0, 1).number(0, TIME_BYTES).number(0, TIME_BYTES);
    }

    /** Reads a rank. An unknown tier is malformed, except in a row of a newer version, which then has no rank. */
    static @Nullable Rank read(RecordReader in, boolean isNewerVersion) {
        int tier = (int) in.number(1);
        var precedence = new Precedence(in.number(TIME_BYTES), in.number(TIME_BYTES));
        if (tier >= 1 && tier <= ANNOUNCED.size()) {
            return new Rank(ANNOUNCED.get(tier - 1), precedence);
        }
        if (!isNewerVersion) {
            in.markMalformed();
        }
        return null;
    }
}
