package io.dunlin.node.reconcile;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The diff between two desired states. Resources that appear in none of the lists are unchanged.
 *
 * @param removed the resources that exist only in the old state
 * @param added the resources that exist only in the new state
 * @param changed the resources that have changed, or whose network must be recreated
 * @param newEgress the changed networks and endpoints that differ only in their egress rules, and are therefore not recreated
 */
public record StateDiff(
        List<ResourceId> removed, List<ResourceId> added, List<ResourceId> changed, Set<ResourceId> newEgress) {
    public StateDiff {
        removed = List.copyOf(removed);
        added = List.copyOf(added);
        changed = List.copyOf(changed);
        newEgress = Set.copyOf(newEgress);
    }

    public enum Kind {
        NETWORK,
        REMOTE,
        ENDPOINT,
        SERVICE,
        PORT,
        /** The access rules of a service. They change in place, so they are a resource of their own. */
        POLICY
    }

    /**
     * Identifies a network, endpoint, service or published port in a desired state.
     *
     * @param network the name of the resource's network, or the resource's own name if it is a network
     */
    public record ResourceId(Kind kind, String network, String name) {
        static ResourceId of(DesiredNetwork network) {
            return new ResourceId(Kind.NETWORK, network.name(), network.name());
        }

        public static ResourceId of(String network, DesiredNetwork.Part part) {
            Kind kind = switch (part) {
                case DesiredNetwork.Endpoint _ -> Kind.ENDPOINT;
                case DesiredNetwork.Remote _ -> Kind.REMOTE;
                case DesiredNetwork.Service _ -> Kind.SERVICE;
                case DesiredNetwork.Port _ -> Kind.PORT;
            };
            return new ResourceId(kind, network, part instanceof DesiredNetwork.Port port ? port.key() : part.name());
        }
    }

    public static StateDiff between(List<DesiredNetwork> before, List<DesiredNetwork> after) {
        Map<ResourceId, Object> old = items(before);
        Map<ResourceId, Object> current = items(after);
        var recreated = new HashSet<String>();
        var newEgress = new HashSet<ResourceId>();
        current.forEach((item, settings) -> {
            if (settings instanceof NetworkSettings next && old.get(item) instanceof NetworkSettings previous) {
                if (!next.differsAtMostInEgress(previous)) {
                    recreated.add(item.name());
                } else if (!next.equals(previous)) {
                    newEgress.add(item);
                }
            }
        });
        var removed = new ArrayList<>(old.keySet());
        removed.removeIf(current::containsKey);
        var added = new ArrayList<ResourceId>();
        var changed = new ArrayList<ResourceId>();
        current.forEach((item, spec) -> {
            Object previous = old.get(item);
            if (previous == null) {
                added.add(item);
            } else if (recreated.contains(item.network())) {
                changed.add(item);
            } else if (!previous.equals(spec)) {
                changed.add(item);
                if (spec instanceof EndpointSettings next && next.differsAtMostInEgress((EndpointSettings) previous)) {
                    newEgress.add(item);
                }
            }
        });
        return new StateDiff(removed, added, changed, newEgress);
    }

    private record NetworkSettings(NetworkSpec spec, NetworkOptions options) {
        boolean differsAtMostInEgress(NetworkSettings other) {
            return spec.equals(other.spec)
                    && options.egress(GatewayRules.DEFAULT).equals(other.options.egress(GatewayRules.DEFAULT));
        }
    }

    record EndpointSettings(EndpointSpec spec, EndpointOptions options, List<String> services) {
        boolean differsAtMostInEgress(EndpointSettings other) {
            return spec.equals(other.spec)
                    && services.equals(other.services)
                    && options.egress(GatewayRules.DEFAULT).equals(other.options.egress(GatewayRules.DEFAULT));
        }
    }

    private static Map<ResourceId, Object> items(List<DesiredNetwork> networks) {
        var items = new LinkedHashMap<ResourceId, Object>();
        for (DesiredNetwork network : networks) {
            items.put(ResourceId.of(network), new NetworkSettings(network.spec(), network.networkOptions()));
            network.parts().forEach(part -> items.put(ResourceId.of(network.name(), part), network.settings(part)));
            network.services().stream()
                    .filter(service -> !service.policy().isOpen())
                    .forEach(service ->
                            items.put(new ResourceId(Kind.POLICY, network.name(), service.name()), service.policy()));
        }
        return items;
    }

    Set<ResourceId> toRemove() {
        return withRecreated(removed);
    }

    Set<ResourceId> toCreate() {
        return withRecreated(added);
    }

    private Set<ResourceId> withRecreated(List<ResourceId> some) {
        var all = new HashSet<>(some);
        all.addAll(changed);
        all.removeAll(newEgress);
        return all;
    }

    public boolean isEmpty() {
        return removed.isEmpty() && added.isEmpty() && changed.isEmpty();
    }
}
