package io.dunlin.kubernetes.objects;

import java.net.InetAddress;
import java.util.List;

/**
 * One entry of an EndpointSlice. A string that the API leaves out is empty.
 *
 * @param uid the UID of the pod, if the endpoint is one
 * @param pod the name of that pod
 * @param forNodes the nodes whose clients should prefer this endpoint
 * @param forZones the zones whose clients should prefer this endpoint
 */
public record Endpoint(
        InetAddress address,
        String uid,
        String pod,
        String node,
        String zone,
        boolean isReady,
        boolean isServing,
        boolean isTerminating,
        List<String> forNodes,
        List<String> forZones) {
    public Endpoint {
        forNodes = List.copyOf(forNodes);
        forZones = List.copyOf(forZones);
    }

    /** Returns whether the endpoint is terminating, but still passes its readiness probe. */
    public boolean isDraining() {
        return isServing && isTerminating;
    }

    long footprint() {
        int strings = uid.length() + pod.length() + node.length() + zone.length();
        return 288L + strings + footprint(forNodes) + footprint(forZones);
    }

    private static long footprint(List<String> hints) {
        long bytes = 0;
        for (String hint : hints) {
            bytes += 64L + hint.length();
        }
        return bytes;
    }
}
