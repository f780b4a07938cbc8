package io.dunlin.node.state.identity;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.Caller;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.managers.Admission;
import io.dunlin.node.managers.Admission.Authority;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives the identities of one network from its endpoints and the labels of its services. Guarded by the node's lock. */
final class NetworkIdentities {
    private final Vni vni;
    private final GossipedPeers.Addresses addresses;
    private final CallerFactory callers;
    private final Function<Claim, Optional<Claim>> rivals;
    private final BiConsumer<Vni, Identity> onPublished;
    private final NetworkSpec network;

    /** The local and static endpoints, which take precedence over gossiped ones. */
    private Map<IpAddress, Claim> own = new HashMap<>();

    private final Map<String, LabelSet> labelsByService = new HashMap<>();

    /** This network's part of the table. */
    private Map<IpAddress, Identity> published = new HashMap<>();

    // These two sets are replaced instead of cleared, because a HashSet keeps the capacity of its largest burst.
    private Set<IpAddress> changed = new HashSet<>();
    private Set<String> relabeled = new HashSet<>();

    NetworkIdentities(
            NetworkSpec network,
            GossipedPeers.Addresses addresses,
            CallerFactory callers,
            Function<Claim, Optional<Claim>> rivals,
            BiConsumer<Vni, Identity> onPublished) {
        this.onPublished = onPublished;
        this.rivals = rivals;
        this.network = network;
        this.vni = Objects.requireNonNull(network.vni());
        this.addresses = addresses;
        this.callers = callers;
    }

    void rebuild(Collection<Claim> ownOfAllNetworks, Map<IpAddress, Identity> inTable) {
        var byAddress = new HashMap<IpAddress, Claim>();
        for (Claim claim : ownOfAllNetworks) {
            if (claim.endpoint().vni().equals(vni)) {
                claim.endpoint().addresses().forEach(address -> byAddress.put(address, claim));
            }
        }
        own = byAddress;
        published = inTable;
        ownChanged();
        allChanged();
    }

    void addOwn(Claim claim) {
        for (IpAddress address : claim.endpoint().addresses()) {
            own.put(address, claim);
            changed.add(address);
        }
    }

    void removeOwn(Claim claim) {
        for (IpAddress address : claim.endpoint().addresses()) {
            own.computeIfPresent(address, (_, held) -> held.key().equals(claim.key()) ? null : held);
            changed.add(address);
        }
    }

    void changed(IpAddress address) {
        changed.add(address);
    }

    void ownChanged() {
        changed.addAll(own.keySet());
    }

    void allChanged() {
        changed.addAll(published.keySet());
    }

    void setLabels(String service, Map<String, String> labels) {
        String name = service.toLowerCase(Locale.ROOT);
        if (!labels.equals(labelsByService.getOrDefault(name, LabelSet.EMPTY).map())) {
            labelsByService.compute(name, (_, _) -> labels.isEmpty() ? null : LabelSet.of(labels));
            relabeled.add(name);
        }
    }

    /** Writes the identities that have changed, and returns whether there were any. */
    boolean write(AddressMap.Edit<Identity> table, GossipedPeers peers, Admissions admissions) {
        if (!relabeled.isEmpty()) {
            published.forEach((address, identity) -> {
                if (!Collections.disjoint(relabeled, identity.services())) {
                    changed.add(address);
                }
            });
            relabeled = new HashSet<>();
        }
        boolean isModified = false;
        for (IpAddress address : changed) {
            Claim claim = claimant(address, peers);
            Identity identity = claim == null ? null : identityOf(claim, own.containsKey(address), admissions);
            if (!Objects.equals(identity, published.get(address))) {
                put(table, address, identity);
                isModified = true;
            }
        }
        changed = new HashSet<>();
        return isModified;
    }

    void writeOwn(AddressMap.Edit<Identity> table, Admissions admissions) {
        own.forEach((address, claim) -> put(table, address, identityOf(claim, true, admissions)));
    }

    void removeAll(AddressMap.Edit<Identity> table) {
        published.keySet().forEach(address -> table.remove(vni.value(), address.high(), address.low()));
    }

    private void put(AddressMap.Edit<Identity> table, IpAddress address, @Nullable Identity identity) {
        if (identity == null) {
            published.remove(address);
            table.remove(vni.value(), address.high(), address.low());
        } else {
            onPublished.accept(vni, identity);
            published.put(address, identity);
            table.put(vni.value(), address.high(), address.low(), identity);
        }
    }

    /** Returns the endpoint that the address is routed to, or null if there is none. */
    private @Nullable Claim claimant(IpAddress address, GossipedPeers peers) {
        Claim claim = own.get(address);
        return claim != null ? claim : peers.routedClaim(vni, address);
    }

    /**
     * Returns the identity of an endpoint, reusing the published instance if nothing has changed. Returns null if
     * another node announced an invalid name, which must not reach logs and applications.
     */
    private @Nullable Identity identityOf(Claim claim, boolean isOwn, Admissions admissions) {
        String name = RowKey.name(claim.key());
        if (!LegalName.isLegal(name) || !claim.owner().isEmpty() && !LegalName.isLegal(claim.owner())) {
            return null;
        }
        Identity current =
                claim.isIngress() ? Identity.ofIngress(name, claim.owner()) : workload(claim, isOwn, admissions);
        for (IpAddress address : claim.endpoint().addresses()) {
            Identity existing = published.get(address);
            if (existing != null && existing.isEquivalentTo(current)) {
                return existing;
            }
        }
        return current;
    }

    private Identity workload(Claim claim, boolean isOwn, Admissions admissions) {
        Admission admitted = isOwn ? admissions.ofOwn(claim) : admissions.ofGossiped(claim);
        List<String> services = admitted.services().stream()
                .map(service -> service.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        List<IpAddress> assignable =
                claim.endpoint().addresses().stream().filter(addresses::admits).toList();
        // The labels of a service override the endpoint's own, and those of an earlier service those of a later one.
        LabelSet labels = LabelSet.of(admitted.labels());
        for (String service : services.reversed()) {
            labels = labels.overriddenBy(labelsByService.getOrDefault(service, LabelSet.EMPTY));
        }
        boolean isGranted = admitted.authority() != Authority.NODE && (isOwn || admitted.isSigned());
        Caller caller =
                callers.create(admitted.name(), claim.owner(), network, services, labels.map(), assignable, isGranted);
        boolean isTrusted = caller.isVerified() || !admissions.filtering().requiresVerified();
        // A holder that no rule could name must not take the rules of that name away from another endpoint.
        boolean hasName = rivals.apply(claim)
                .filter(rival -> workload(rival, isOwn(rival), admissions).isNameTrusted())
                .isEmpty();
        return Identity.of(
                caller, labels, isTrusted, isTrusted && admitted.authority() != Authority.TOKEN && hasName, hasName);
    }

    private boolean isOwn(Claim claim) {
        return claim.equals(own.get(claim.endpoint().addresses().getFirst()));
    }
}
