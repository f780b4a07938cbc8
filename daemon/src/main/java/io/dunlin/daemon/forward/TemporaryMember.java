package io.dunlin.daemon.forward;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.assembly.EmbeddedNode;
import io.dunlin.swarm.assembly.SwarmAgent;
import io.dunlin.swarm.assembly.SwarmJoin;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The membership of a {@link TemporaryNode} in a swarm. Closing the embedded node removes it from the swarm.
 *
 * @param network the name of the attachable network that the node uses
 */
record TemporaryMember(SwarmMembership membership, EmbeddedNode node, String network) {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /**
     * Joins a swarm, retrying until a member responds, and starts the node.
     *
     * @param requested the network to use, or null if the swarm has only one that is attachable
     * @throws BadInput if the token is rejected, or the network cannot be used
     */
    static TemporaryMember join(TemporaryNode.SwarmAccess access, @Nullable String requested, Consumer<String> progress)
            throws IOException, InterruptedException {
        SwarmMembership membership = admit(access, progress);
        try {
            membership.activate();
            String network = choose(membership, requested);
            NodeConfig config = NodeConfig.named(access.name())
                    .dataPath(access.address())
                    .port(membership.dataPathPort())
                    .workers(1);
            OverlayNode overlay = membership.startNode(config, NodeOptions.DEFAULT, access.address());
            var agent = new SwarmAgent.Settings(List.of(), false, _ -> {});
            return new TemporaryMember(
                    membership, new EmbeddedNode(membership, overlay, membership::startAgent, agent), network);
        } catch (IOException | RuntimeException e) {
            try (membership) {
                throw e;
            }
        }
    }

    private static SwarmMembership admit(TemporaryNode.SwarmAccess access, Consumer<String> progress)
            throws IOException, InterruptedException {
        SwarmJoin join;
        try {
            join = new SwarmJoin(access.token());
        } catch (IllegalArgumentException e) {
            throw new BadInput("--token-file: " + e.getMessage(), e);
        }
        var settings =
                SwarmMembership.Settings.temporary(access.name(), access.address(), progress, LinkOptions.DEFAULT);
        // An attempt takes 20 seconds to fail if a firewall drops the packets.
        progress.accept("joining the swarm through " + access.members().getFirst());
        boolean isReported = false;
        while (true) {
            try {
                return join.attempt(
                        settings,
                        access.members().stream().map(TemporaryMember::resolve).toList());
            } catch (IOException e) {
                if (SwarmJoin.isRejection(e)) {
                    throw new BadInput("cannot join the swarm: " + OneLine.of(e), e);
                }
                if (!isReported && !Thread.currentThread().isInterrupted()) {
                    progress.accept("waiting for a member of the swarm to respond: " + OneLine.of(e));
                    isReported = true;
                }
                Thread.sleep(RETRY_INTERVAL);
            }
        }
    }

    private static InetSocketAddress resolve(HostPort member) {
        return new InetSocketAddress(member.host(), member.port());
    }

    private static String choose(SwarmMembership membership, @Nullable String requested) throws IOException {
        List<String> attachable = membership.attachableNetworks();
        String names = String.join(", ", attachable);
        String create = "create one on a manager with \"overlay-node network create --attachable NAME\"";
        if (requested == null) {
            if (attachable.size() != 1) {
                throw new BadInput(
                        attachable.isEmpty()
                                ? "the swarm has no attachable network: " + create
                                : "the swarm has several attachable networks, choose one with --network: " + names);
            }
            return attachable.getFirst();
        }
        Optional<String> refusal = membership.scopeRefusal(requested, List.of(), Map.of());
        if (refusal.isPresent()) {
            throw new BadInput(refusal.get());
        }
        return attachable.stream()
                .filter(requested::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new BadInput((membership.hasNetwork(requested)
                                ? "network " + requested + " is not attachable, so only the swarm's tasks can use it: "
                                : "the swarm has no network \"" + requested + "\": ")
                        + (attachable.isEmpty() ? create : "expected one of " + names)));
    }
}
