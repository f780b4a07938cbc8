package io.dunlin.node.network.events;

import io.dunlin.node.ServiceMember;
import io.dunlin.node.network.events.ClusterDiff.ServiceId;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The members of all services, as last published to the listeners. Guarded by the node's lock. */
final class MembersView {
    private final ClusterEvents.Members source;
    private final Map<NameInNetwork, Published> published = new HashMap<>();
    private Set<NameInNetwork> stale;

    /** The result of the latest update. Storing it needs memory, and must not fail once its difference is out. */
    private Map<NameInNetwork, Published> unstored = Map.of();

    private record Published(ServiceId id, List<ServiceMember> members) {}

    /** Creates an empty view, which follows its source until it is closed. */
    MembersView(ClusterEvents.Members source) {
        this.source = source;
        this.stale = new LinkedHashSet<>(source.members().services());
        source.services().watchBackends(service -> stale.add(service));
        source.identities().watchServices((vni, service) -> stale.add(NameInNetwork.of(vni, service)));
    }

    /**
     * Brings the view up to date, and returns what has changed. Takes time proportional to the number of members of the
     * services that have changed.
     *
     * @param attached returns the name of a network, or null if the local node is not attached to it
     */
    ClusterDiff update(Function<Vni, @Nullable String> attached) {
        store();
        var diff = new ClusterDiff();
        var updated = new HashMap<NameInNetwork, Published>();
        for (NameInNetwork service : stale) {
            Published before = published.get(service);
            if (before != null) {
                diff.putMembers(before.id(), before.members(), List.of());
                updated.put(service, new Published(before.id(), List.of()));
            }
            String network = attached.apply(service.vni());
            if (network != null) {
                var now = new Published(
                        new ServiceId(network, service.lowerCase()),
                        source.members().of(service));
                diff.putMembers(now.id(), List.of(), now.members());
                updated.put(service, now);
            }
        }
        stale = new LinkedHashSet<>();
        unstored = updated;
        return diff;
    }

    private void store() {
        unstored.forEach((service, now) ->
                published.compute(service, (_, _) -> now.members().isEmpty() ? null : now));
        unstored = Map.of();
    }

    /** Returns the difference between a cluster without services and this view. */
    ClusterDiff snapshot() {
        store();
        var diff = new ClusterDiff();
        published.values().forEach(each -> diff.putMembers(each.id(), List.of(), each.members()));
        return diff;
    }

    void close() {
        source.services().watchBackends(null);
        source.identities().watchServices(null);
    }
}
