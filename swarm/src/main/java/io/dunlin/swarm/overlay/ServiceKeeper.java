package io.dunlin.swarm.overlay;

import io.dunlin.node.NetworkUpkeep;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.OfferedService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Has a node offer a swarm's services in the networks that it takes part in, as they are now. Any thread. */
public final class ServiceKeeper implements AutoCloseable {
    private final OverlayNode node;
    private final Consumer<String> lines;
    private final Map<OverlayNetwork, Offer> offers = new HashMap<>(); // under this

    /** The services of one network, and what keeps them there. */
    private record Offer(NetworkUpkeep upkeep, Map<String, ServiceSpec> services) {}

    /** @param lines gets one for each change, for people */
    public ServiceKeeper(OverlayNode node, Consumer<String> lines) {
        this.node = node;
        this.lines = lines;
    }

    /** Offers these and no others, by the names of their networks. */
    public synchronized void offer(Map<String, List<OfferedService>> all) {
        List<OverlayNetwork> networks = node.networks();
        forget(Set.copyOf(networks));
        for (OverlayNetwork network : networks) {
            List<ServiceSpec> wanted = all.entrySet().stream()
                    .filter(each ->
                            each.getKey().equalsIgnoreCase(network.spec().name()))
                    .flatMap(each -> each.getValue().stream())
                    .map(OfferedService::spec)
                    .toList();
            if (offers.containsKey(network) || !wanted.isEmpty()) {
                offer(
                        offers.computeIfAbsent(
                                network, _ -> new Offer(new NetworkUpkeep(network, lines), new HashMap<>())),
                        wanted.stream().collect(Collectors.toMap(ServiceSpec::name, each -> each)));
            }
        }
    }

    /** Its services went with a network that was closed. */
    private void forget(Set<OverlayNetwork> there) {
        offers.entrySet().removeIf(each -> {
            boolean isGone = !there.contains(each.getKey());
            if (isGone) {
                each.getValue().upkeep().close();
            }
            return isGone;
        });
    }

    private static void offer(Offer offer, Map<String, ServiceSpec> wanted) {
        offer.services().entrySet().removeIf(each -> {
            boolean isOther = !each.getValue().equals(wanted.get(each.getKey()));
            if (isOther) {
                offer.upkeep().dropService(each.getKey());
            }
            return isOther;
        });
        wanted.forEach((name, service) -> {
            if (offer.services().putIfAbsent(name, service) == null) {
                offer.upkeep().keep(service);
            }
        });
    }

    @Override
    public synchronized void close() {
        forget(Set.of());
    }
}
