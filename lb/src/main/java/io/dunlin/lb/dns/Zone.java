package io.dunlin.lb.dns;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.dns.NameEntry.Kind;
import io.dunlin.lb.dns.internal.DnsName;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The DNS zone for one network. It contains names for the network's services, their backends ({@code tasks.SERVICE})
 * and its endpoints. Each name resolves both with and without the network name as a suffix. The zone also contains PTR
 * records for reverse lookups.
 *
 * <p>A zone is an immutable snapshot that is passed to the DNS responder, so worker threads can keep reading it while
 * it is being replaced.
 *
 * <p>If a service and an endpoint have the same name, the service takes precedence. Names that are invalid in DNS, for
 * example because of consecutive dots, are not served.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class Zone {
    private static final String TASKS = "tasks.";
    /**
     * The placeholder VNI used as the key in the reverse lookup map. A DNS zone covers only one network, so its
     * addresses need no real VNI.
     */
    private static final int ANY_SCOPE = 0;

    private final ZoneSpec spec;
    private final NameIndex names;
    /** Maps each address to its name in wire format, for reverse lookups. */
    private final AddressMap<byte[]> owners;

    private final List<Mask> subnets;

    /** The DNS zones for the client's other networks. Name lookups also search these zones, but not recursively. */
    private final List<Zone> others;

    private Zone(ZoneSpec spec, NameIndex names, AddressMap<byte[]> owners) {
        this(spec, names, owners, spec.subnets().stream().map(Mask::of).toList(), List.of());
    }

    private Zone(ZoneSpec spec, NameIndex names, AddressMap<byte[]> owners, List<Mask> subnets, List<Zone> others) {
        this.spec = spec;
        this.names = names;
        this.owners = owners;
        this.subnets = subnets;
        this.others = others;
    }

    /** Returns an empty DNS zone with the given settings. */
    public static Zone of(ZoneSpec spec) {
        return new Zone(spec, NameIndex.EMPTY, AddressMap.empty());
    }

    public ZoneSpec spec() {
        return spec;
    }

    /**
     * Returns a combined view for a workload that is attached to several networks. The view searches this DNS zone
     * first, and then the given zones in order. Resolvers treat NXDOMAIN from one server as final, so a single gateway
     * must be able to resolve the names in all of the workload's networks.
     */
    public Zone beside(List<Zone> further) {
        return new Zone(spec, names, owners, subnets, List.copyOf(further));
    }

    /**
     * Returns this zone as that of an internal network, for a client that has no way out.
     *
     * @hidden
     * @since 0.9.0
     */
    public Zone internal() {
        return new Zone(spec.internal(), names, owners, subnets, others);
    }

    /** Returns whether all the client's networks are internal, so that unknown names are not forwarded upstream. */
    boolean isInternal() {
        return spec.isInternal() && others.stream().allMatch(other -> other.spec.isInternal());
    }

    /** Returns a new DNS zone with the given changes applied. */
    public Zone with(Consumer<Edit> changes) {
        Edit edit = edit();
        try {
            changes.accept(edit);
        } finally {
            edit.isFinished = true;
        }
        return edit.commit();
    }

    /**
     * Begins a change to a copy of this zone.
     *
     * @hidden
     */
    public Edit edit() {
        return new Edit(this);
    }

    /**
     * Resolves a name as a query would, but only in this zone's own network. IPv4 addresses come first, and successive
     * calls rotate the addresses of each IP version.
     *
     * @param name a dotted name, without a trailing dot
     * @return the addresses, which are none for a service without healthy backends, or empty if the name is not defined
     */
    public Optional<List<IpAddress>> addressesOf(String name) {
        NameEntry entry = names.find(DnsName.toLowerCase(DnsName.encode(name)));
        if (entry == null || !entry.isDefined()) {
            return Optional.empty();
        }
        Addresses found = entry.addresses();
        var all = new ArrayList<>(found.all().toList());
        int turn = found.rotation().next(Math.max(1, found.ipv4Count()) * Math.max(1, found.ipv6Count()));
        Collections.rotate(all.subList(0, found.ipv4Count()), -turn);
        Collections.rotate(all.subList(found.ipv4Count(), all.size()), -turn);
        return Optional.of(List.copyOf(all));
    }

    /** Returns the name that has the address in this zone's own network, qualified with the network's name. */
    public Optional<String> nameOf(IpAddress address) {
        byte[] owner = owners.get(ANY_SCOPE, address.high(), address.low());
        if (owner == null) {
            return Optional.empty();
        }
        var name = new StringJoiner(".");
        for (int at = 0; owner[at] != 0; at += 1 + owner[at]) {
            name.add(new String(owner, at + 1, owner[at], StandardCharsets.US_ASCII));
        }
        return Optional.of(name.toString());
    }

    @Nullable
    NameEntry find(DnsName name) {
        NameEntry found = names.find(name);
        for (int i = 0; i < others.size() && (found == null || !found.isDefined()); i++) {
            NameEntry further = others.get(i).names.find(name);
            found = further == null ? found : further;
        }
        // An endpoint's alias must not hide a service in another of the client's networks.
        for (int i = 0; i < others.size() && found != null && found.isEndpointAlias(); i++) {
            NameEntry further = others.get(i).names.find(name);
            found = further != null && further.isService() ? further : found;
        }
        return found;
    }

    /** Returns the domain name assigned to an address, in wire format, or null if the address is unassigned. */
    byte @Nullable [] ownerOf(long high, long low) {
        byte @Nullable [] owner = owners.get(ANY_SCOPE, high, low);
        for (int i = 0; i < others.size() && owner == null; i++) {
            owner = others.get(i).owners.get(ANY_SCOPE, high, low);
        }
        return owner;
    }

    /**
     * Returns whether the address is in a subnet of one of the client's networks. Reverse queries for such addresses
     * are never forwarded upstream.
     */
    boolean hasAddress(long high, long low) {
        for (int i = 0; i < subnets.size(); i++) {
            if (subnets.get(i).hasAddress(high, low)) {
                return true;
            }
        }
        for (int i = 0; i < others.size(); i++) {
            if (others.get(i).hasAddress(high, low)) {
                return true;
            }
        }
        return false;
    }

    /**
     * A subnet stored as primitive values, because calling {@link Cidr#contains} would require allocating an address
     * object.
     */
    private record Mask(long high, long low, long maskHigh, long maskLow, boolean isIpv4) {
        static Mask of(Cidr subnet) {
            IpAddress base = subnet.base();
            IpAddress last = subnet.last();
            return new Mask(
                    base.high(), base.low(), ~(base.high() ^ last.high()), ~(base.low() ^ last.low()), base.isIpv4());
        }

        boolean hasAddress(long addressHigh, long addressLow) {
            return (addressHigh & maskHigh) == high
                    && (addressLow & maskLow) == low
                    && IpAddress.isIpv4(addressHigh, addressLow) == isIpv4;
        }
    }

    /** A set of changes to a DNS zone. Not thread-safe, and valid only until {@link Zone#with} returns. */
    public static final class Edit {
        private final ZoneSpec spec;
        private final NameIndex.Edit names;
        private final AddressMap.Edit<byte[]> owners;
        private boolean isFinished;

        private Edit(Zone before) {
            spec = before.spec;
            names = before.names.edit();
            owners = before.owners.edit();
        }

        /**
         * Returns the changed zone.
         *
         * @hidden
         */
        public Zone commit() {
            return new Zone(spec, names.commit(), owners.commit());
        }

        /** Adds or replaces a service. The name {@code tasks.SERVICE} resolves to the service's healthy backends. */
        public void putService(Service service) {
            putService(service, Map.of());
        }

        /**
         * Adds or replaces a service whose backends may be starting.
         *
         * @hidden
         */
        public void putService(Service service, Map<Backend, Readiness> readiness) {
            ServiceAddresses addresses = ServiceAddresses.of(List.of(service), _ -> readiness);
            putService(service.name(), service.vips(), addresses.ofTasks());
            if (service.mode() == Service.Mode.DNS_ROUND_ROBIN) {
                put(Kind.SERVICE, service.name(), addresses.ofName());
            }
        }

        /**
         * Adds or replaces a service whose name resolves to virtual IPs.
         *
         * @param vips the virtual IPs, at most one per IP version
         * @param backends the addresses of the healthy backends
         */
        public void putService(String name, List<IpAddress> vips, List<IpAddress> backends) {
            checkOpen();
            Objects.requireNonNull(vips, "vips");
            Objects.requireNonNull(backends, "backends");
            removeReverse(Kind.SERVICE, name);
            put(Kind.SERVICE, name, vips);
            put(Kind.TASKS, TASKS + name, backends);
            addReverse(name, vips);
        }

        /**
         * Adds or replaces a service whose name resolves to the addresses of its backends.
         *
         * @param backends the addresses of the healthy backends
         */
        public void putRoundRobin(String name, List<IpAddress> backends) {
            checkOpen();
            Objects.requireNonNull(backends, "backends");
            removeReverse(Kind.SERVICE, name);
            put(Kind.SERVICE, name, backends);
            put(Kind.TASKS, TASKS + name, backends);
        }

        /**
         * Makes a name resolve to all of the given services, or removes it if there are none. It gets no PTR record.
         *
         * @hidden
         */
        public void putAlias(
                String name, List<Service> services, Function<Service, Map<Backend, Readiness>> readiness) {
            ServiceAddresses addresses = ServiceAddresses.of(services, readiness);
            put(Kind.SERVICE, name, services.isEmpty() ? null : addresses.ofName());
            put(Kind.TASKS, TASKS + name, services.isEmpty() ? null : addresses.ofTasks());
        }

        /** Removes a service. Does nothing if there is no such service. */
        public void removeService(String name) {
            checkOpen();
            removeReverse(Kind.SERVICE, name);
            put(Kind.SERVICE, name, null);
            put(Kind.TASKS, TASKS + name, null);
        }

        /** Adds or replaces an endpoint name. The list must contain the addresses of all endpoints with that name. */
        public void putEndpoint(String name, List<IpAddress> addresses) {
            checkOpen();
            Objects.requireNonNull(addresses, "addresses");
            removeReverse(Kind.ENDPOINT, name);
            put(Kind.ENDPOINT, name, addresses);
            addReverse(name, addresses);
        }

        /** Removes an endpoint name. Does nothing if there is no such name. */
        public void removeEndpoint(String name) {
            checkOpen();
            removeReverse(Kind.ENDPOINT, name);
            put(Kind.ENDPOINT, name, null);
        }

        /**
         * Makes an alias resolve to the addresses of its endpoints, or removes it if there are none.
         *
         * @hidden
         */
        public void putEndpointAlias(String name, List<IpAddress> addresses) {
            put(Kind.ENDPOINT_ALIAS, name, addresses.isEmpty() ? null : addresses);
        }

        private void put(Kind kind, String name, @Nullable List<IpAddress> addresses) {
            byte[] plain = DnsName.toLowerCase(DnsName.encode(name));
            byte[] qualified = DnsName.toLowerCase(qualified(name));
            if (plain.length == 0 || qualified.length == 0) {
                return;
            }
            Addresses before = names.get(qualified, ofNetwork(kind));
            Rotation rotation = before == null ? new Rotation() : before.rotation();
            Addresses after = addresses == null ? null : new Addresses(addresses, rotation);
            names.put(plain, kind, after);
            names.put(qualified, ofNetwork(kind), after);
        }

        /**
         * Sets whether the current records of a name also resolve without the network's name.
         *
         * @hidden
         */
        public void serveUnqualified(String name, boolean isServed) {
            serveUnqualified(Kind.SERVICE, name, isServed);
            serveUnqualified(Kind.TASKS, TASKS + name, isServed);
            serveUnqualified(Kind.ENDPOINT, name, isServed);
        }

        private void serveUnqualified(Kind kind, String name, boolean isServed) {
            Addresses addresses = get(kind, name);
            if (addresses != null) {
                names.put(DnsName.toLowerCase(DnsName.encode(name)), kind, isServed ? addresses : null);
            }
        }

        /** Reads the qualified record, which exists even if the name is not served without the network's name. */
        private @Nullable Addresses get(Kind kind, String name) {
            return names.get(DnsName.toLowerCase(qualified(name)), ofNetwork(kind));
        }

        private static Kind ofNetwork(Kind kind) {
            return switch (kind) {
                case SERVICE, SERVICE_OF_NETWORK -> Kind.SERVICE_OF_NETWORK;
                case TASKS, TASKS_OF_NETWORK -> Kind.TASKS_OF_NETWORK;
                case ENDPOINT_ALIAS, ENDPOINT_ALIAS_OF_NETWORK -> Kind.ENDPOINT_ALIAS_OF_NETWORK;
                case ENDPOINT, ENDPOINT_OF_NETWORK -> Kind.ENDPOINT_OF_NETWORK;
            };
        }

        private void addReverse(String name, List<IpAddress> addresses) {
            byte[] owner = qualified(name);
            if (owner.length != 0) {
                addresses.forEach(address -> owners.put(ANY_SCOPE, address.high(), address.low(), owner));
            }
        }

        /**
         * Removes the PTR records of a name's addresses, except for addresses that have been reassigned to another
         * name.
         */
        private void removeReverse(Kind kind, String name) {
            Addresses before = get(kind, name);
            if (before != null) {
                byte[] owner = qualified(name);
                before.all().forEach(address -> removeReverse(address, owner));
            }
        }

        private void removeReverse(IpAddress address, byte[] owner) {
            byte[] current = owners.get(ANY_SCOPE, address.high(), address.low());
            if (current != null && isSame(current, owner)) {
                owners.remove(ANY_SCOPE, address.high(), address.low());
            }
        }

        /** Returns whether two names are equal, ignoring case. */
        private static boolean isSame(byte[] one, byte[] other) {
            return Arrays.equals(DnsName.toLowerCase(one), DnsName.toLowerCase(other));
        }

        private byte[] qualified(String name) {
            return DnsName.encode(name + "." + spec.network());
        }

        private void checkOpen() {
            if (isFinished) {
                throw new IllegalStateException("this edit is finished: make all changes inside Zone.with");
            }
        }
    }
}
