package io.dunlin.node.state.addresses;

import io.dunlin.ipam.Command.ClaimNumber;
import io.dunlin.ipam.Command.RequestNumber;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.NumberSpace;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.Result;
import io.dunlin.ipam.Result.Granted;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Allocates VNIs, starting the search at a hash of the network's name. Partitioned nodes therefore choose the same VNI
 * for the same network, and rarely choose the same VNI for different networks. This matters because the traffic of two
 * networks with the same VNI cannot be told apart.
 */
final class VniPool {
    /** The number of consecutive VNIs to try before falling back to the next free VNI in the pool. */
    private static final int MAX_CANDIDATES = 64;

    private static final int SIZE = NumberSpace.VNI.last() - NumberSpace.VNI.first() + 1;

    private VniPool() {}

    static Result<Integer> request(IpamState pools, String network, Requester requester, long nowMillis) {
        int offset = offsetOf(network);
        for (int i = 0; i < MAX_CANDIDATES; i++) {
            int candidate = NumberSpace.VNI.first() + (offset + i) % SIZE;
            var claim = new ClaimNumber(requester, NumberSpace.VNI, candidate, nowMillis);
            if (pools.apply(claim) instanceof Granted<Integer> taken) {
                return taken;
            }
        }
        return pools.apply(new RequestNumber(requester, NumberSpace.VNI, nowMillis));
    }

    /**
     * Returns the offset in the VNI range at which the search for a free VNI starts. The result must be the same on
     * every node and in every release.
     */
    private static int offsetOf(String network) {
        var sum = new CRC32C();
        sum.update(network.getBytes(StandardCharsets.UTF_8));
        return (int) (sum.getValue() % SIZE);
    }
}
