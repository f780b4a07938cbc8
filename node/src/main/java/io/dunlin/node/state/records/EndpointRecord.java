package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.lb.Backend.State;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.syntax.EndpointPairs;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The announcement of an endpoint: a row of the gossip table {@value #TABLE}, whose {@linkplain RowKey key} contains
 * the endpoint's name.
 * <pre>
 * version (1) │ VNI (3) │ MAC (6), 0 if derived from the address │ addresses: count (1), each: 4 or 6 (1), address (4 or 16)
 * version 2, used for a backend of a service, adds:
 * service: length (1), name; if empty, the other fields of this line are omitted │ weight (1) │ state (1): 0 healthy, 1 draining, 2 unhealthy │ drain timeout in milliseconds (4)
 * version 3, used if either of these fields is set, even without a service, adds:
 * additional services: count (1), each: length (1), name │ reservation: length (1), name; empty if the addresses are allocated to the endpoint's own name
 * version 4, used if a flag is set or a backend has closed TCP ports, even without a service, adds:
 * flags (1): 1 starting, 2 user-space TCP, 4 movable, 8 last resort while draining, 16 draining only while unready │ closed ports: count (1), each: first (2), last (2)
 * version 5, used for an endpoint with labels, even without a service, adds:
 * labels: count (1), each, sorted by key: length (1), key │ length (1), value
 * version 6, used for an endpoint with a rank, even without a service, adds:
 * {@linkplain Rank rank} (13)
 * version 7, used for an endpoint with an age, even without a rank, whose bytes are then 0, adds:
 * since (6)
 * version 8, used for an endpoint with metadata, even without an age, which is then 0, adds:
 * {@linkplain Metadata metadata}
 * </pre>
 *
 * <p>Later versions only append fields, so an older reader decodes the fields that it knows and skips the rest. A
 * reader of version 3 sees a starting backend as unhealthy, and a backend with closed ports as healthy.
 *
 * @param vni the endpoint's network
 * @param mac the MAC address, or 0 if it is the one given by {@link MacAddress#ofEndpoint}
 * @param addresses 1 to {@value #MAX_ADDRESSES} addresses
 * @param role the endpoint's role as a backend, or null if it is not a backend
 * @param additionalServices up to {@value #MAX_ADDITIONAL_SERVICES} additional services for which the endpoint has the same role
 * @param reservation the name to which the addresses are allocated, or an empty string for the endpoint's own name
 * @param labels the endpoint's own labels, within the limits of {@link EndpointOptions#label}
 * @param hasUserSpaceTcp whether the endpoint's TCP stack runs in the node's process, and therefore ends with it
 * @param isMovable whether the endpoint takes other addresses, while it runs, if it loses a conflict
 * @param rank the rank of its addresses, or null in a swarm, and if a self-assigning node has chosen them
 * @param since the place among the endpoints of this name, of which the lowest holds it, or 0 if none is announced. It is
 *     the time of the attachment in milliseconds since 1970, unless another endpoint of the name was known
 * @param metadata what the workload says about itself. Unlike the labels, it can change, and is no part of its identity
 */
public record EndpointRecord(
        Vni vni,
        long mac,
        List<IpAddress> addresses,
        @Nullable ServiceRole role,
        List<String> additionalServices,
        String reservation,
        Map<String, String> labels,
        boolean hasUserSpaceTcp,
        boolean isMovable,
        @Nullable Rank rank,
        long since,
        Metadata metadata) {
    public static final String TABLE = "endpoint";

    static final int SINCE_BYTES = 6;

    /**
     * The maximum number of addresses per endpoint. The limit keeps the encoded record to about a kilobyte, so that it
     * fits in one gossip packet.
     */
    public static final int MAX_ADDRESSES = 48;

    private static final int WITHOUT_ROLE = 1;
    private static final int WITH_ROLE = 2;
    private static final int WITH_ADDITIONAL_SERVICES = 3;
    private static final int WITH_READINESS = 4;
    private static final int WITH_LABELS = 5;
    private static final int WITH_RANK = 6;
    private static final int WITH_AGE = 7;
    private static final int WITH_METADATA = 8;

    // Flags. Unknown flags are ignored.
    private static final int STARTING = 1;
    private static final int USER_SPACE_TCP = 2;
    private static final int MOVABLE = 4;
    private static final int LAST_RESORT = 8;
    private static final int UNREADY = 16;

    /**
     * The maximum number of additional services that an endpoint can be a backend of. The limit ensures that the
     * encoded record fits in one gossip packet.
     */
    public static final int MAX_ADDITIONAL_SERVICES = 8;

    private static final int MAX_NAME_LENGTH = 63;
    private static final int VNI_BYTES = 3;
    private static final int MAC_BYTES = 6;
    private static final int DRAIN_BYTES = 4;
    private static final int PORT_BYTES = 2;

    /** The backend states, indexed by their wire encoding. New states must be added at the end. */
    private static final List<State> STATES = List.of(State.HEALTHY, State.DRAINING, State.UNHEALTHY);

    public EndpointRecord {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty() || addresses.size() > MAX_ADDRESSES) {
            throw new IllegalArgumentException(
                    addresses.size() + " addresses in an endpoint announcement: expected 1 to " + MAX_ADDRESSES);
        }
        additionalServices = List.copyOf(additionalServices);
        if (additionalServices.size() > MAX_ADDITIONAL_SERVICES || role == null && !additionalServices.isEmpty()) {
            throw new IllegalArgumentException("invalid additional services " + additionalServices
                    + " for a backend of " + (role == null ? "no service" : role.service()) + ": expected at most "
                    + MAX_ADDITIONAL_SERVICES);
        }
        labels = labels.isEmpty() ? Map.of() : EndpointPairs.LABELS.checked(labels);
    }

    /** Creates a record that has no age and no metadata yet. */
    public EndpointRecord(
            Vni vni,
            long mac,
            List<IpAddress> addresses,
            @Nullable ServiceRole role,
            List<String> additionalServices,
            String reservation,
            Map<String, String> labels,
            boolean hasUserSpaceTcp,
            boolean isMovable,
            @Nullable Rank rank) {
        this(
                vni,
                mac,
                addresses,
                role,
                additionalServices,
                reservation,
                labels,
                hasUserSpaceTcp,
                isMovable,
                rank,
                0,
                Metadata.NONE);
    }

    /** Creates a record for an endpoint that cannot move. */
    public EndpointRecord(
            Vni vni,
            long mac,
            List<IpAddress> addresses,
            @Nullable ServiceRole role,
            List<String> additionalServices,
            String reservation,
            Map<String, String> labels,
            boolean hasUserSpaceTcp) {
        this(vni, mac, addresses, role, additionalServices, reservation, labels, hasUserSpaceTcp, false, null);
    }

    /** Creates a record for an endpoint without labels. */
    public EndpointRecord(
            Vni vni,
            long mac,
            List<IpAddress> addresses,
            @Nullable ServiceRole role,
            List<String> additionalServices,
            String reservation) {
        this(vni, mac, addresses, role, additionalServices, reservation, Map.of(), false);
    }

    /**
     * Creates a record for an endpoint that is a backend of at most one service and does not use an address
     * reservation.
     */
    public EndpointRecord(Vni vni, long mac, List<IpAddress> addresses, @Nullable ServiceRole role) {
        this(vni, mac, addresses, role, List.of(), "");
    }

    /** Returns a copy of this record with the given backend role and additional services. */
    public EndpointRecord withServices(@Nullable ServiceRole role, List<String> additionalServices) {
        return copy(addresses, role, additionalServices, labels, rank, since, metadata);
    }

    /** Returns a copy of this record with the given labels. */
    public EndpointRecord withLabels(Map<String, String> labels) {
        return copy(addresses, role, additionalServices, labels, rank, since, metadata);
    }

    public EndpointRecord withAddresses(List<IpAddress> addresses) {
        return copy(addresses, role, additionalServices, labels, rank, since, metadata);
    }

    public EndpointRecord withRank(@Nullable Rank rank) {
        return copy(addresses, role, additionalServices, labels, rank, since, metadata);
    }

    /** Returns a copy of this record with the given age, or the nearest one that can be announced. */
    public EndpointRecord withSince(long since) {
        long latest = (1L << Byte.SIZE * SINCE_BYTES) - 1;
        return copy(addresses, role, additionalServices, labels, rank, Math.clamp(since, 1, latest), metadata);
    }

    public EndpointRecord withMetadata(Metadata metadata) {
        return copy(addresses, role, additionalServices, labels, rank, since, metadata);
    }

    private EndpointRecord copy(
            List<IpAddress> addresses,
            @Nullable ServiceRole role,
            List<String> additionalServices,
            Map<String, String> labels,
            @Nullable Rank rank,
            long since,
            Metadata metadata) {
        return new EndpointRecord(
                vni,
                mac,
                addresses,
                role,
                additionalServices,
                reservation,
                labels,
                hasUserSpaceTcp,
                isMovable,
                rank,
                since,
                metadata);
    }

    /** Returns the MAC address of one of the endpoint's addresses. */
    public long macOf(IpAddress address) {
        return mac != 0 ? mac : MacAddress.ofEndpoint(address.low());
    }

    /** Returns the name of a node's ingress endpoints, by which other nodes recognize them. */
    public static String ingressName(String node) {
        String name = "ingress-" + node;
        return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
    }

    /** Returns whether the role is {@link ServiceRole#restarting}. A last resort that drains for another reason has a day. */
    public boolean isRestarting() {
        return !hasUserSpaceTcp
                && role != null
                && role.readiness().isLastResort()
                && role.drain().equals(ServiceRole.RESTART_TIME);
    }

    /** Returns all services that the endpoint is a backend of. */
    public List<String> services() {
        return role == null
                ? List.of()
                : Stream.concat(Stream.of(role.service()), additionalServices.stream())
                        .toList();
    }

    /** Creates the record of an endpoint that is not a backend. */
    public EndpointRecord(Vni vni, long mac, List<IpAddress> addresses) {
        this(vni, mac, addresses, null);
    }

    public Bytes encode() {
        Readiness readiness = role == null ? Readiness.READY : role.readiness();
        int version = oldestSufficientVersion(readiness);
        var out = new RecordWriter()
                .number(version, 1)
                .number(vni.value(), VNI_BYTES)
                .number(mac, MAC_BYTES)
                .addresses(addresses);
        if (role != null) {
            out.string(role.service())
                    .number(role.weight(), 1)
                    .number(STATES.indexOf(role.state()), 1)
                    .number(role.drain().toMillis(), DRAIN_BYTES);
        } else if (version >= WITH_ROLE) {
            out.string("");
        }
        if (version >= WITH_ADDITIONAL_SERVICES) {
            out.number(additionalServices.size(), 1);
            additionalServices.forEach(out::string);
            out.string(reservation);
        }
        if (version >= WITH_READINESS) {
            out.number(
                            (readiness.isStarting() ? STARTING : 0)
                                    | (readiness.isLastResort() ? LAST_RESORT : 0)
                                    | (hasUserSpaceTcp ? USER_SPACE_TCP : 0)
                                    | (isMovable ? MOVABLE : 0)
                                    | (isUnready() ? UNREADY : 0),
                            1)
                    .number(readiness.closedPorts().size(), 1);
            readiness
                    .closedPorts()
                    .forEach(range -> out.number(range.first(), PORT_BYTES).number(range.last(), PORT_BYTES));
        }
        if (version >= WITH_LABELS) {
            out.pairs(labels);
        }
        if (rank != null) {
            rank.write(out);
        } else if (version >= WITH_RANK) {
            Rank.writeNone(out);
        }
        if (version >= WITH_AGE) {
            out.number(since, SINCE_BYTES);
        }
        if (version >= WITH_METADATA) {
            metadata.write(out);
        }
        return out.bytes();
    }

    private boolean isUnready() {
        return role != null && role.isUnready();
    }

    private int oldestSufficientVersion(Readiness readiness) {
        if (!metadata.isEmpty()) {
            return WITH_METADATA;
        }
        if (since != 0) {
            return WITH_AGE;
        }
        if (rank != null) {
            return WITH_RANK;
        }
        if (!labels.isEmpty()) {
            return WITH_LABELS;
        }
        if (hasUserSpaceTcp || isMovable || isUnready() || !readiness.equals(Readiness.READY)) {
            return WITH_READINESS;
        }
        if (!additionalServices.isEmpty() || !reservation.isEmpty()) {
            return WITH_ADDITIONAL_SERVICES;
        }
        return role == null ? WITHOUT_ROLE : WITH_ROLE;
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    public static Optional<EndpointRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        long version = in.number(1);
        int vni = (int) in.number(VNI_BYTES);
        long mac = in.number(MAC_BYTES);
        List<IpAddress> addresses = in.addresses(MAX_ADDRESSES);
        ServiceRole role = version >= WITH_ROLE ? readRole(in, version > WITH_METADATA) : null;
        List<String> additionalServices =
                version >= WITH_ADDITIONAL_SERVICES ? readAdditionalServices(in, role) : List.of();
        String reservation = version >= WITH_ADDITIONAL_SERVICES ? readName(in) : "";
        int flags = version >= WITH_READINESS ? (int) in.number(1) : 0;
        if (version >= WITH_READINESS) {
            Readiness readiness = readReadiness(in, (flags & STARTING) != 0);
            if (role != null) {
                boolean isLastResort = role.state() == Backend.State.DRAINING && (flags & LAST_RESORT) != 0;
                role = role.readiness(isLastResort ? readiness.asLastResort() : readiness)
                        .unready((flags & UNREADY) != 0);
            }
        }
        Map<String, String> labels = version >= WITH_LABELS ? in.pairs(EndpointPairs.LABELS) : Map.of();
        Rank rank = version >= WITH_RANK ? Rank.read(in, version > WITH_RANK) : null;
        long since = version >= WITH_AGE ? in.number(SINCE_BYTES) : 0;
        Metadata metadata = version >= WITH_METADATA ? Metadata.read(in) : Metadata.NONE;
        boolean hasValidLength = version > WITH_METADATA || version >= WITHOUT_ROLE && in.isAtEnd();
        boolean isRecord = !in.isMalformed() && vni != 0 && !MacAddress.isGroup(mac) && hasValidLength;
        return isRecord
                ? Optional.of(new EndpointRecord(
                        new Vni(vni),
                        mac,
                        addresses,
                        role,
                        additionalServices,
                        reservation,
                        labels,
                        (flags & USER_SPACE_TCP) != 0,
                        (flags & MOVABLE) != 0,
                        rank,
                        since,
                        metadata))
                : Optional.empty();
    }

    private static Readiness readReadiness(RecordReader in, boolean isStarting) {
        int count = (int) in.number(1);
        if (count > Readiness.MAX_RANGES) {
            in.markMalformed();
        }
        var closed = new ArrayList<Readiness.PortRange>();
        for (int i = 0; i < count && !in.isMalformed(); i++) {
            int first = (int) in.number(PORT_BYTES);
            int last = (int) in.number(PORT_BYTES);
            if (first == 0 || last < first) {
                in.markMalformed();
            } else {
                closed.add(new Readiness.PortRange(first, last));
            }
        }
        return isStarting ? Readiness.STARTING : Readiness.exceptRanges(closed);
    }

    private static List<String> readAdditionalServices(RecordReader in, @Nullable ServiceRole role) {
        int count = (int) in.number(1);
        if (count > (role == null ? 0 : MAX_ADDITIONAL_SERVICES)) {
            in.markMalformed();
            return List.of();
        }
        var additionalServices = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            String name = readName(in);
            if (name.isEmpty()) {
                in.markMalformed();
            }
            additionalServices.add(name);
        }
        return List.copyOf(additionalServices);
    }

    /** Reads a name, which must be valid or empty. */
    private static String readName(RecordReader in) {
        String name = in.string();
        if (!name.isEmpty() && !LegalName.isLegal(name)) {
            in.markMalformed();
        }
        return name;
    }

    /**
     * Reads the endpoint's backend role, or returns null if the endpoint is not a backend.
     *
     * @param isNewerVersion whether the record uses a newer format version than this node supports. If true, an unknown
     *     backend state is treated as unhealthy
     */
    private static @Nullable ServiceRole readRole(RecordReader in, boolean isNewerVersion) {
        String service = in.string();
        if (service.isEmpty()) {
            return null;
        }
        int weight = (int) in.number(1);
        int state = (int) in.number(1);
        long drain = in.number(DRAIN_BYTES);
        if (isNewerVersion && state >= STATES.size()) {
            state = STATES.indexOf(State.UNHEALTHY);
            drain = 0;
        }
        boolean isDraining = state == STATES.indexOf(State.DRAINING);
        if (state >= STATES.size() || !isDraining && drain != 0) {
            in.markMalformed();
            return null;
        }
        try {
            return new ServiceRole(service, weight, STATES.get(state), Duration.ofMillis(drain));
        } catch (IllegalArgumentException e) {
            in.markMalformed();
            return null;
        }
    }
}
