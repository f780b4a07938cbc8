package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.NetworkAllocations;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The removed services that a node still forwards, so that their tasks can finish their requests (docs/adr/0034). The
 * managers forget a service at once. A node keeps it in a network while all of these hold:
 * <ul>
 *   <li>The managers still list one of its tasks.
 *   <li>Its name and its virtual IPs have not been given away.
 *   <li>The node has connections to it.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class RemovedServices {
    /** A removed service in one of its networks, and the ports that the node had not opened for it. */
    record Removed(ServiceEntry service, ServiceEntry.Attachment attachment, YieldedPorts yielded) {}

    private final BiPredicate<String, String> drain;
    private final List<Removed> kept = new ArrayList<>();
    private final Map<Removed, String> drainedIn = new HashMap<>();
    private @Nullable NodeView previous;

    /** @param drain drains a service, given its network's name and its own, and returns whether it has connections */
    RemovedServices(BiPredicate<String, String> drain) {
        this.drain = drain;
    }

    /** Returns the services to keep. The assignments must not be older than those of the previous call. */
    List<Removed> update(Assignments latest) {
        List<ServiceEntry> current = latest.view().services();
        if (previous != null && !current.equals(previous.services())) {
            Set<String> ids = current.stream().map(ServiceEntry::id).collect(Collectors.toSet());
            for (ServiceEntry service : previous.services()) {
                if (!ids.contains(service.id())) {
                    YieldedPorts yielded = YieldedPorts.of(previous);
                    service.attachments().forEach(each -> kept.add(new Removed(service, each, yielded)));
                }
            }
        }
        previous = latest.view();
        kept.removeIf(each -> !hasTasks(latest, each.service()) || isReplaced(latest, each) || !drain(latest, each));
        return List.copyOf(kept);
    }

    /** Returns whether the managers grant a service's name to a task in one of its networks. */
    static boolean hasTasks(Assignments latest, ServiceEntry service) {
        return service.attachments().stream()
                .flatMap(attachment -> allocations(latest, attachment.network()))
                .flatMap(node -> node.grants().stream())
                .flatMap(grants -> grants.tasks().stream())
                .anyMatch(task -> task.service().equals(service.name()));
    }

    private static boolean isReplaced(Assignments latest, Removed removed) {
        ServiceEntry.Attachment own = removed.attachment();
        String name = removed.service().name();
        for (ServiceEntry other : latest.view().services()) {
            ServiceEntry.Attachment rival = other.attachment(own.network()).orElse(null);
            if (rival != null
                    && (other.name().equalsIgnoreCase(name)
                            || rival.aliases().stream().anyMatch(name::equalsIgnoreCase)
                            || rival.vips().stream().anyMatch(own.vips()::contains))) {
                return true;
            }
        }
        return allocations(latest, own.network())
                .flatMap(node -> node.addresses().stream())
                .anyMatch(own.vips()::contains);
    }

    private boolean drain(Assignments latest, Removed removed) {
        for (NetworkEntry network : latest.view().networks()) {
            if (network.id().equals(removed.attachment().network())) {
                drainedIn.put(removed, network.name());
                return drain.test(network.name(), removed.service().name());
            }
        }
        return false;
    }

    /** Returns whether a service has been drained, and not yet been {@linkplain #takeEnded taken}. */
    boolean isDraining() {
        return !drainedIn.isEmpty();
    }

    /** Returns the drained services that are no longer kept, each once, with the name of its network. */
    Map<Removed, String> takeEnded() {
        var ended = new HashMap<>(drainedIn);
        kept.forEach(ended::remove);
        drainedIn.keySet().removeAll(ended.keySet());
        return ended;
    }

    private static Stream<NetworkAllocations.Entry> allocations(Assignments latest, String network) {
        return latest.allocations().orElse(List.of()).stream()
                .filter(each -> each.network().equals(network))
                .flatMap(each -> each.entries().stream());
    }
}
