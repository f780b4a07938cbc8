package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessRule;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocols and ports that the rules grant to one source, as sorted, disjoint ranges. A protocol and a port form
 * one number, the {@linkplain #target target}, so that one binary search checks both. Immutable.
 */
final class PortSet {
    /** A target that every set contains. It asks whether a source is granted anything at all. */
    static final int ANY_TARGET = -1;

    private static final int MAX_PORT = 0xffff;
    private static final int MAX_PROTOCOL = 0xff;

    private final int[] firsts;
    private final int[] lasts;
    private final AccessRule[] rules;

    private record Range(int first, int last, AccessRule rule) {}

    /** Compiles the rules of one source, of which there must be at least one. */
    PortSet(List<AccessRule> granted) {
        List<Range> sorted = granted.stream()
                .flatMap(rule -> rangesOf(rule).stream())
                .sorted(Comparator.comparingInt(Range::first))
                .toList();
        var disjoint = new ArrayList<Range>();
        int uncovered = 0;
        for (Range range : sorted) {
            if (range.last >= uncovered) {
                disjoint.add(new Range(Math.max(range.first, uncovered), range.last, range.rule));
                uncovered = range.last + 1;
            }
        }
        this.firsts = disjoint.stream().mapToInt(Range::first).toArray();
        this.lasts = disjoint.stream().mapToInt(Range::last).toArray();
        this.rules = disjoint.stream().map(Range::rule).toArray(AccessRule[]::new);
    }

    /** Combines a protocol and a port. The port is 0 for protocols that have none. */
    static int target(int protocol, int port) {
        return protocol << Short.SIZE | port;
    }

    private static List<Range> rangesOf(AccessRule rule) {
        boolean hasPorts = rule.lastPort() != 0;
        if (!hasPorts && rule.protocol() == 0) {
            return List.of(new Range(0, target(MAX_PROTOCOL, MAX_PORT), rule));
        }
        int last = hasPorts ? rule.lastPort() : MAX_PORT;
        List<Integer> protocols = rule.protocol() == 0
                ? List.of(IpProtocol.TCP, IpProtocol.UDP, IpProtocol.SCTP)
                : List.of(rule.protocol());
        return protocols.stream()
                .map(protocol -> new Range(target(protocol, rule.firstPort()), target(protocol, last), rule))
                .toList();
    }

    /** Returns a rule that grants the target, or null if there is none. */
    @Nullable
    AccessRule find(int target) {
        if (target == ANY_TARGET) {
            return rules[0];
        }
        int found = Arrays.binarySearch(firsts, target);
        int range = found >= 0 ? found : ~found - 1;
        return range >= 0 && target <= lasts[range] ? rules[range] : null;
    }
}
