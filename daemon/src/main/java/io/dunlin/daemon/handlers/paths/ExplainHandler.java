package io.dunlin.daemon.handlers.paths;

import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.request.NodeRequests.Explain;
import io.dunlin.daemon.handlers.plane.LocalNetworks;
import io.dunlin.node.Endpoint;
import io.dunlin.node.Explanation;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Handles {@code explain}. It chooses the client, and leaves the rest to the library. */
public final class ExplainHandler {
    private final OverlayNode node;
    private final LocalNetworks networks;

    /** It starts at random, because other hosts name their temporary endpoints in the same network. */
    private final AtomicInteger endpointNumber =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(1_000_000));

    public ExplainHandler(OverlayNode node, LocalNetworks networks) {
        this.node = node;
        this.networks = networks;
    }

    public ExplainReply explain(Explain request) throws IOException, InterruptedException {
        String target = request.target();
        String from = request.from();
        String network = request.network();
        try {
            if (from != null) {
                return ExplainReply.of(client(from, network, target).explain(target));
            }
            String chosen = network != null
                    ? network
                    : withTarget(node.networks(), target)
                            .map(found -> found.spec().name())
                            .orElse(null);
            return chosen == null ? ExplainReply.of(node.explain(target)) : explainAnonymously(chosen, target);
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }

    /** Returns a local endpoint. A workload in several networks has one in each, all with the same name. */
    private Endpoint client(String name, @Nullable String network, String target) {
        List<OverlayNetwork> candidates = node.networks().stream()
                .filter(each -> network == null || each.spec().name().equals(network))
                .filter(each -> find(each, name).isPresent())
                .toList();
        return withTarget(candidates, target)
                .or(() -> candidates.stream().findFirst())
                .flatMap(chosen -> find(chosen, name))
                .orElseThrow(() -> new BadInput("node " + node.name() + " has no endpoint \"" + name + "\""
                        + (network == null ? "" : " in network \"" + network + "\"")
                        + ": run the command on the client's node; \"overlay-node endpoint ls\" lists the endpoints"));
    }

    /** A task's name ends in a random ID, so {@code api} and {@code api.1} also find {@code api.1.x7k2m9}. */
    private static Optional<Endpoint> find(OverlayNetwork network, String name) {
        String prefix = name.toLowerCase(Locale.ROOT) + ".";
        return network.endpoints().stream()
                .filter(each -> (each.spec().name().toLowerCase(Locale.ROOT) + ".").startsWith(prefix))
                .min(Comparator.comparingInt(each -> each.spec().name().length()));
    }

    /** Returns the only network that has the target's name or address. */
    private static Optional<OverlayNetwork> withTarget(List<OverlayNetwork> candidates, String target) {
        String host = target.replaceAll("^\\[|[].]?:[^:]*$", "");
        List<OverlayNetwork> found = candidates.stream()
                .filter(network -> target.contains(":") && has(network, host))
                .toList();
        if (found.size() > 1) {
            throw new BadInput(host + " is in several networks ("
                    + found.stream().map(network -> network.spec().name()).collect(Collectors.joining(", "))
                    + "): select one with --network");
        }
        return found.stream().findFirst();
    }

    private static boolean has(OverlayNetwork network, String host) {
        return PingTarget.address(host)
                .map(address -> network.spec().subnetOf(address).isPresent())
                .orElseGet(() -> network.services()
                        .zone()
                        .flatMap(zone -> zone.addressesOf(host))
                        .isPresent());
    }

    private ExplainReply explainAnonymously(String network, String target) throws IOException, InterruptedException {
        String name = "explain-" + endpointNumber.incrementAndGet();
        networks.attachTemporary(network, name);
        try {
            Explanation explanation = networks.findAttached(network, name)
                    .orElseThrow(() -> new IOException("cannot attach a temporary endpoint to network \"" + network
                            + "\", so name a client with --from: " + networks.waitsFor(network, name)))
                    .explain(target);
            ExplainReply reply = ExplainReply.of(explanation);
            // A remedy that names the temporary endpoint, such as a rule for it, would help no real client.
            return explanation.remedy().filter(remedy -> remedy.contains(name)).isPresent()
                    ? reply.withRemedy(name + " is only a temporary endpoint; test a real client with: overlay-node"
                            + " explain --from ENDPOINT " + target)
                    : reply;
        } finally {
            networks.detach(network, name);
        }
    }
}
