package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.Roster.Peer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Orders the parts of a subnet while hosts are missing, so that the two sides of a partition start at opposite ends. The subnet
 * is cut into 32 windows. A window's score is its highest hash with a live host, less its highest with a missing one.
 */
final class Windows {
    private static final int COUNT = 32;

    private final AddressSet subnet;
    private final long[] scores = new long[COUNT];

    Windows(Context context, List<Peer> missing, AddressSet subnet) {
        this.subnet = subnet;
        List<String> absent = missing.stream().map(peer -> peer.name).toList();
        var live = new ArrayList<>(List.of(context.self()));
        context.roster().peers().stream().filter(Peer::isLive).forEach(peer -> live.add(peer.name));
        Arrays.setAll(scores, window -> highest(live, window) - highest(absent, window));
    }

    private static long highest(List<String> hosts, int window) {
        long highest = 0;
        for (String host : hosts) {
            highest = Math.max(highest, Roster.hash(host, window) >>> 1);
        }
        return highest;
    }

    /** Returns the addresses in the best window that has any. */
    AddressSet best(AddressSet addresses) {
        return IntStream.range(0, COUNT)
                .boxed()
                .sorted(Comparator.comparingLong(window -> -scores[window]))
                .map(window -> addresses.intersect(range(window)))
                .filter(part -> !part.isEmpty())
                .findFirst()
                .orElse(AddressSet.EMPTY);
    }

    /** Returns the addresses in the windows with a positive score, or else in the best one. */
    AddressSet ours(AddressSet addresses) {
        List<AddressSet> positive = IntStream.range(0, COUNT)
                .filter(window -> scores[window] > 0)
                .mapToObj(this::range)
                .toList();
        return addresses.intersect(AddressSet.union(positive)).plus(best(addresses));
    }

    private AddressSet range(int window) {
        long size = subnet.size();
        return AddressSet.range(subnet.first() + size * window / COUNT, subnet.first() + size * (window + 1) / COUNT);
    }
}
