package io.dunlin.tcp.sockets.internal;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * A socket's membership of one multicast group (RFC 3376 section 3.1).
 *
 * @param isInclude whether only the listed sources are admitted; otherwise all except those are
 */
record SourceFilter(IpAddress group, boolean isInclude, List<IpAddress> sources) {
    SourceFilter {
        sources = List.copyOf(sources);
    }

    SourceFilter with(IpAddress source) {
        return new SourceFilter(
                group,
                isInclude,
                Stream.concat(sources.stream(), Stream.of(source)).distinct().toList());
    }

    SourceFilter without(IpAddress source) {
        return new SourceFilter(
                group,
                isInclude,
                sources.stream().filter(other -> !other.equals(source)).toList());
    }

    boolean admits(long high, long low) {
        for (int i = 0; i < sources.size(); i++) {
            if (sources.get(i).low() == low && sources.get(i).high() == high) {
                return isInclude;
            }
        }
        return !isInclude;
    }
}
