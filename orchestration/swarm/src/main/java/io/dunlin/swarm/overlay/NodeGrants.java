package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Grants;
import io.dunlin.cluster.manager.NetworkAllocations;
import io.dunlin.cluster.state.Scope;
import io.dunlin.ipam.Address;
import io.dunlin.node.managers.Admission;
import io.dunlin.node.managers.Admission.Authority;
import io.dunlin.node.managers.Allocations.Alias;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which identity an endpoint of one node has in one network (docs/adr/0039). Immutable. The first case applies:
 * <ol>
 *   <li>An endpoint with an address that is not allocated to the node is rejected.
 *   <li>The ingress addresses belong to the ingress endpoint, which has neither services nor labels.
 *   <li>A task's addresses carry at most the task's name and service.
 *   <li>In a network that is not attachable, any other endpoint is reachable but has no identity. It may be a task that the
 *       managers have already given up.
 *   <li>An endpoint of a node with a scoped token has those of its services and labels that are in the scope. The
 *       managers vouch for its name if that is among the {@link GrantedNames}.
 *   <li>Any other endpoint has what its node announces, unverified, except for the {@link ReservedNames}.
 * </ol>
 */
final class NodeGrants {
    private static final String INGRESS_PREFIX = "ingress-";
    private static final int MAX_NAME_LENGTH = 63;

    private final NetworkAllocations.Entry source;
    private final GrantedNames names;
    private final Set<Address> addresses;
    private final String ingressName;
    private final Map<String, Grants.Task> tasksByName = new HashMap<>();
    private final Map<Address, Grants.Task> tasksByAddress = new HashMap<>();

    NodeGrants(NetworkAllocations.Entry source, GrantedNames names) {
        this.source = source;
        this.names = names;
        this.addresses = Set.copyOf(source.addresses());
        String full = INGRESS_PREFIX + source.node();
        this.ingressName = full.substring(0, Math.min(full.length(), MAX_NAME_LENGTH));
        for (Grants.Task task : source.grants().map(Grants::tasks).orElse(List.of())) {
            tasksByName.put(task.name(), task);
            task.addresses().forEach(address -> tasksByAddress.put(address, task));
        }
    }

    boolean isOf(NetworkAllocations.Entry entry, GrantedNames granted) {
        return source.equals(entry) && names.equals(granted);
    }

    boolean has(Address address) {
        return addresses.contains(address);
    }

    /** Returns whether the node has at most gained addresses since an earlier snapshot. */
    boolean retains(NodeGrants earlier) {
        return addresses.containsAll(earlier.addresses)
                && names.equals(earlier.names)
                && source.services().equals(earlier.source.services())
                && source.grants().equals(earlier.source.grants());
    }

    Set<Alias> aliases(Vni network) {
        return tasksByName.values().stream()
                .flatMap(task -> task.aliases().stream().map(alias -> new Alias(network, task.name(), alias)))
                .collect(Collectors.toSet());
    }

    /** Returns whether the node may define a service that the managers do not know. */
    boolean mayDefine(String service, ReservedNames reserved) {
        return source.grants()
                .map(grants -> reserved.allowsService(service)
                        && grants.scope()
                                .map(scope -> scope.allowsService(service))
                                .orElseGet(() -> !reserved.isOfToken(service)))
                .orElse(true);
    }

    /** @param isSigned whether this node has a roster, and thus knows who has sent a packet */
    Optional<Admission> admit(List<Address> claimed, Admission announced, ReservedNames reserved, boolean isSigned) {
        if (!addresses.containsAll(claimed)) {
            return Optional.empty();
        }
        Grants grants = source.grants().orElse(null);
        if (grants == null) {
            return Optional.of(withoutGrants(announced, reserved));
        }
        if (claimed.stream().anyMatch(grants.ingress()::contains)) {
            return announced.name().equals(ingressName) && grants.ingress().containsAll(claimed)
                    ? Optional.of(new Admission(ingressName, List.of(), Map.of(), Authority.MANAGERS, isSigned))
                    : Optional.empty();
        }
        Grants.Task task = taskOf(claimed, announced.name());
        if (task == null && claimed.stream().anyMatch(tasksByAddress::containsKey)) {
            return Optional.empty();
        }
        if (task != null) {
            List<String> services = filter(announced.services(), task.service()::equalsIgnoreCase);
            if (announced.name().equals(task.name())) {
                return Optional.of(new Admission(task.name(), services, Map.of(), Authority.MANAGERS, isSigned));
            }
            // A custom runner may give its endpoint another name.
            Authority authority = reserved.isAttachable() ? Authority.NODE : Authority.MANAGERS;
            return Optional.of(new Admission(
                    permittedName(announced, claimed, reserved), services, Map.of(), authority, isSigned));
        }
        String name = permittedName(announced, claimed, reserved);
        if (!reserved.isAttachable()) {
            return Optional.of(Admission.announced(name, List.of(), Map.of()));
        }
        Scope scope = grants.scope().orElse(null);
        if (scope == null) {
            List<String> services = filter(announced.services(), service -> !reserved.isReserved(service));
            return Optional.of(Admission.announced(name, services, announced.labels()));
        }
        var labels = new HashMap<>(announced.labels());
        labels.entrySet().removeIf(label -> !scope.allowsLabel(label.getKey(), label.getValue()));
        List<String> services = filter(announced.services(), scope::allowsService);
        Authority authority =
                name.equals(announced.name()) && isGranted(name, reserved) ? Authority.MANAGERS : Authority.TOKEN;
        return Optional.of(new Admission(name, services, labels, authority, isSigned));
    }

    private boolean isGranted(String name, ReservedNames reserved) {
        return names.patterns().matches(name, reserved.network());
    }

    private String permittedName(Admission announced, List<Address> claimed, ReservedNames reserved) {
        String name = announced.name();
        boolean mayChoose = reserved.allowsEndpoint(name)
                && !name.equalsIgnoreCase(ingressName)
                && (isGranted(name, reserved) || !names.areTheOnlyOnes() && !reserved.isOfToken(name));
        return mayChoose ? name : unnamed(claimed.getFirst());
    }

    /** Returns the task that may have all of the addresses, preferring the one with the given name, or null. */
    private Grants.@Nullable Task taskOf(List<Address> claimed, String name) {
        Grants.Task named = tasksByName.get(name);
        if (named != null
                && (named.addresses().isEmpty()
                        ? claimed.stream().noneMatch(tasksByAddress::containsKey)
                        : named.addresses().containsAll(claimed))) {
            return named;
        }
        Grants.Task holder = tasksByAddress.get(claimed.getFirst());
        return holder != null && holder.addresses().containsAll(claimed) ? holder : null;
    }

    /** Assignments that version 0.3.0 has stored say only of which services the node has tasks, and only in networks that are not attachable. */
    private Admission withoutGrants(Admission announced, ReservedNames reserved) {
        List<String> services = filter(
                announced.services(),
                service -> !reserved.isReserved(service)
                        || source.services().stream().anyMatch(service::equalsIgnoreCase));
        return Admission.announced(announced.name(), services, announced.labels());
    }

    private static List<String> filter(List<String> services, Predicate<String> isAllowed) {
        return services.stream().filter(isAllowed).toList();
    }

    private static String unnamed(Address address) {
        // An IPv6 address may end with a colon, but a name cannot end with a hyphen.
        return "unnamed-"
                + IpamAddresses.ip(address).toString().replaceAll(":$", ":0").replaceAll("[.:]", "-");
    }
}
