package io.dunlin.node.state.services;

import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.NetworkAddress;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks who receives the packets that this node sends to each address, so that no name leads to another workload
 * (docs/adr/0020). The holder is the service or the endpoint with the best rank.
 * Static remotes are left out, because they often describe an endpoint that gossip announces under another name.
 *
 * <p>Guarded by the node's lock, except for the methods that are marked lock-free.
 */
public final class AddressHolders {
    /** The number of vacant addresses whose names are remembered. */
    private static final int MAX_VACANT = 4096;

    private static final int MAX_FORMER_NAMES = 32;

    private final ServiceDefinitions definitions;
    private final Map<NetworkAddress, Entry> entries = new ConcurrentHashMap<>();
    private final Map<NameInNetwork, List<IpAddress>> virtualIps = new HashMap<>();
    private final SequencedSet<NetworkAddress> vacant = new LinkedHashSet<>();
    private final SequencedSet<NetworkAddress> changed = new LinkedHashSet<>();
    private final Set<NetworkAddress> handedOver = new LinkedHashSet<>();

    /** An endpoint and its services, or a service. All names are in lower case. */
    private record Holder(String name, boolean isService, List<String> services) {
        static Holder of(Claim claim) {
            List<String> services = claim.endpoint().services().stream()
                    .map(service -> service.toLowerCase(Locale.ROOT))
                    .toList();
            return new Holder(EndpointClaims.nameOf(claim).lowerCase(), false, services);
        }

        boolean isSame(Holder other) {
            return name.equals(other.name) && isService == other.isService;
        }

        boolean answersTo(String other) {
            return name.equals(other) || services.contains(other);
        }
    }

    private static final class Entry {
        List<Claim> claims = List.of();

        /** The holder or, if the address is vacant, its last one. */
        volatile @Nullable Holder holder;

        /** The names of earlier holders, most recent first. It is written before {@link #holder}. */
        volatile List<String> formerNames = List.of();
    }

    AddressHolders(ServiceDefinitions definitions) {
        this.definitions = definitions;
    }

    /**
     * Takes over the claims of a copy, and forgets the virtual IPs, which the caller must update. The holders stay, so the
     * next {@link #settle} finds the addresses that have passed to another.
     */
    void adopt(AddressHolders copy) {
        entries.forEach((key, entry) -> {
            if (!vacant.contains(key) && !copy.entries.containsKey(key)) {
                entry.claims = List.of();
                changed.add(key);
            }
        });
        copy.entries.forEach((key, entry) -> markChanged(key.vni(), key.address()).claims = entry.claims);
        virtualIps.clear();
    }

    /** Adds or removes an endpoint's claim to its addresses. */
    void update(Claim claim, boolean isPresent) {
        if (claim.owner().isEmpty()) {
            return;
        }
        for (IpAddress address : claim.endpoint().addresses()) {
            Entry entry = markChanged(claim.endpoint().vni(), address);
            var claims = new ArrayList<>(entry.claims);
            claims.removeIf(other -> Claim.BEST_FIRST.compare(claim, other) == 0);
            if (isPresent) {
                claims.add(claim);
                claims.sort(Claim.BEST_FIRST);
            }
            entry.claims = List.copyOf(claims);
        }
    }

    /** Notes that the definition of a service may have changed. */
    void update(NameInNetwork service) {
        ServiceRecord record = definitions.service(service);
        List<IpAddress> after = record == null ? List.of() : record.vips();
        List<IpAddress> before = virtualIps.getOrDefault(service, List.of());
        if (!after.equals(before)) {
            Stream.concat(before.stream(), after.stream()).forEach(address -> markChanged(service.vni(), address));
            virtualIps.compute(service, (_, _) -> after.isEmpty() ? null : after);
        }
    }

    private Entry markChanged(Vni vni, IpAddress address) {
        var key = new NetworkAddress(vni, address);
        Entry entry = entries.computeIfAbsent(key, _ -> new Entry());
        vacant.remove(key);
        changed.add(key);
        return entry;
    }

    /** Applies the updates, and returns the addresses that have passed to another holder since {@link #clearHandovers}. */
    List<NetworkAddress> settle() {
        while (!changed.isEmpty()) {
            NetworkAddress address = changed.removeFirst();
            settle(address, Objects.requireNonNull(entries.get(address)));
        }
        while (vacant.size() > MAX_VACANT) {
            entries.remove(vacant.removeFirst());
        }
        return List.copyOf(handedOver);
    }

    private void settle(NetworkAddress address, Entry entry) {
        Holder before = entry.holder;
        Holder after = holderOf(address, entry.claims);
        if (after == null) {
            vacant.add(address);
            return;
        }
        if (before != null && !before.isSame(after)) {
            entry.formerNames = Stream.of(List.of(before.name()), before.services(), entry.formerNames)
                    .flatMap(List::stream)
                    .distinct()
                    .limit(MAX_FORMER_NAMES)
                    .toList();
            handedOver.add(address);
        }
        entry.holder = after;
    }

    void clearHandovers() {
        handedOver.clear();
    }

    private @Nullable Holder holderOf(NetworkAddress address, List<Claim> claims) {
        NameInNetwork service = definitions.ownerOf(address.vni(), address.address());
        if (service != null && virtualIps.containsKey(service)) {
            return new Holder(service.lowerCase(), true, List.of());
        }
        return claims.isEmpty() ? null : Holder.of(claims.getFirst());
    }

    /** Returns the endpoints that claim an address, beginning with the one to which it is routed. */
    List<Claim> claims(Vni vni, IpAddress address) {
        Entry entry = entries.get(new NetworkAddress(vni, address));
        return entry == null ? List.of() : entry.claims;
    }

    /** Returns whether packets to the address reach the endpoint, as of the last {@link #settle}. */
    boolean isHeldBy(Claim claim, IpAddress address) {
        Entry entry = entries.get(new NetworkAddress(claim.endpoint().vni(), address));
        Holder holder = entry == null ? null : entry.holder;
        return claim.owner().isEmpty()
                || holder != null && !holder.isService() && holder.name().equalsIgnoreCase(RowKey.name(claim.key()));
    }

    /** Returns whether the address has passed from a holder with this name to another. Lock-free. */
    public boolean hasLost(NameInNetwork name, IpAddress address) {
        Entry entry = entries.get(new NetworkAddress(name.vni(), address));
        Holder holder = entry == null ? null : entry.holder;
        return entry != null
                && holder != null
                && !holder.answersTo(name.lowerCase())
                && entry.formerNames.contains(name.lowerCase());
    }

    /** Returns whether the address is known to have or to have had a holder with this name. Lock-free. */
    public boolean hasHeld(NameInNetwork name, IpAddress address) {
        Entry entry = entries.get(new NetworkAddress(name.vni(), address));
        Holder holder = entry == null ? null : entry.holder;
        return holder != null && holder.answersTo(name.lowerCase()) || hasLost(name, address);
    }
}
