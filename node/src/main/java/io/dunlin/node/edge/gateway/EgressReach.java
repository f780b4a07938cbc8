package io.dunlin.node.edge.gateway;

import io.dunlin.node.GatewayRules;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.stream.Stream;

/** Finds out whether several sets of egress rules together leave any destination. */
public final class EgressReach {
    private static final GatewayRules ALWAYS = GatewayRules.DEFAULT.deny(EgressPolicy.alwaysDenied());

    private EgressReach() {}

    /**
     * Returns whether all rules allow some address. The allowed addresses form intervals that begin or end at the edge of a
     * listed range, so only those edges are tested.
     *
     * @param sources the workload's addresses, whose IP versions it can use
     */
    public static boolean allowsAny(GatewayRules node, List<GatewayRules> further, List<IpAddress> sources) {
        List<GatewayRules> all =
                Stream.concat(Stream.of(node), further.stream()).toList();
        return Stream.concat(Stream.of(ALWAYS), all.stream())
                .flatMap(rules -> Stream.concat(rules.allowed().stream(), rules.denied().stream()))
                .flatMap(EgressReach::edges)
                .filter(edge -> sources.stream().anyMatch(source -> source.isIpv4() == edge.isIpv4()))
                .filter(edge -> ALWAYS.denied().stream().noneMatch(range -> range.contains(edge)))
                .anyMatch(edge -> all.stream().allMatch(rules -> rules.allows(edge)));
    }

    private static Stream<IpAddress> edges(Cidr range) {
        IpAddress first = range.base();
        IpAddress last = range.last();
        return Stream.of(
                        first,
                        last,
                        new IpAddress(first.high() - (first.low() == 0 ? 1 : 0), first.low() - 1),
                        new IpAddress(last.high() + (last.low() == -1 ? 1 : 0), last.low() + 1))
                .filter(edge -> edge.isIpv4() == first.isIpv4());
    }
}
