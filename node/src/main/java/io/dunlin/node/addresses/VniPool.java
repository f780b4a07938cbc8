package io.dunlin.node.addresses;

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
 * Allocates VNIs, starting the search at a hash of the network's name. Nodes that cannot reach each other therefore
 * choose the same VNI for the same network, and rarely for different ones. Two networks with the same VNI would be
 * merged on the wire.
 */
final class VniPool {
    /** The number of consecutive VNIs to try before falling back to the pool's next free one. */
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

    /** Returns the offset at which the search starts. It must be the same on every node and in every version. */
    private static int offsetOf(String network) {
        var sum = new CRC32C();
        sum.update(network.getBytes(StandardCharsets.UTF_8));
        return (int) (sum.getValue() % SIZE);
    }
}
