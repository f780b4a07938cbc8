package io.dunlin.cli.demo;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Polls a running node until it can reach all peers in the encrypted network.
 *
 * @param control the path of the node's control socket
 */
record PeerReadiness(Path control) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /**
     * Waits until the node has discovered one endpoint per swarm node and has encryption keys for all its peers.
     *
     * @param nodes the number of nodes in the swarm, including this one
     * @return the endpoint addresses, keyed by endpoint name
     * @throws IOException if this takes longer than a minute; the message reports the progress so far
     */
    Map<String, List<String>> await(int nodes) throws IOException {
        long start = System.nanoTime();
        while (true) {
            StatusReply status = status();
            Map<String, List<String>> known = endpoints(status);
            KeysReply keys = status.keys();
            int reachable = keys == null ? 0 : keys.peers();
            if (known.size() >= nodes && reachable >= nodes - 1) {
                return known;
            }
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IOException("after " + TIMEOUT.toSeconds() + " s the node at " + control + " knows "
                        + known.size() + " of " + nodes + " endpoints, and has keys for " + reachable + " of "
                        + (nodes - 1) + " nodes");
            }
            pause(POLL_INTERVAL);
        }
    }

    private static Map<String, List<String>> endpoints(StatusReply status) {
        return status.networks().stream()
                .filter(network -> network.name().equals(Topology.BACKEND))
                .flatMap(network -> network.endpoints().stream())
                .collect(Collectors.toMap(
                        StatusReply.EndpointLocation::name,
                        StatusReply.EndpointLocation::addresses,
                        (first, _) -> first));
    }

    private StatusReply status() throws IOException {
        try (var client = ControlClient.connect(control)) {
            return client.send(new GetStatus());
        }
    }

    static void pause(Duration time) throws IOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
