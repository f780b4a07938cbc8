package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.FlowTimeouts;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a service: a row of the gossip table {@value #TABLE}, whose {@linkplain RowKey key} contains the
 * service's name. Every node on which the service was created announces it, so that it survives the absence of its
 * original creator.
 * <pre>
 * version (1) │ flags (1): 1 DNS round robin, 2 prefers local │ strategy (1) │ VNI (3) │ since (6) │ creator, service: length (1), name each
 * │ VIPs: count (1), each: 4 or 6 (1), address │ ports: count (1), each: protocol (1), port (2), target (2)
 * │ timeouts in milliseconds (4 each), mapped by {@link LegacyTimeouts}: established, opening, half-closed, closed, UDP, echo
 * │ health check: 0 none, 1 TCP, 2 UDP (1), and unless none: port (2), interval, timeout in milliseconds (4 each), retries (1)
 * version 2, used for a service with a rank, adds:
 * {@linkplain Rank rank} (13)
 * </pre>
 *
 * <p>Later versions only append fields, so an older reader decodes the fields that it knows and skips the rest. It
 * treats an unknown strategy as round robin, and an unknown health check as none.
 *
 * @param spec the complete specification
 * @param creator the node that created the service
 * @param createdAtMillis the creation time by the creator's clock. Of two services with the same name, the older one wins
 * @param rank the rank of the virtual IPs, or null in a swarm, and if a self-assigning node has created or moved the service
 */
public record ServiceRecord(
        Vni vni,
        ServiceSpec spec,
        String creator,
        long createdAtMillis,
        @Nullable Rank rank) {
    public static final String TABLE = "service";

    /** Orders service definitions from oldest to newest. The order is the same on every node. */
    public static final Comparator<ServiceRecord> OLDEST_FIRST =
            Comparator.comparingLong(ServiceRecord::createdAtMillis).thenComparing(ServiceRecord::creator);

    private static final int WITHOUT_RANK = 1;
    private static final int WITH_RANK = 2;
    private static final int DNS_ROUND_ROBIN = 1;
    private static final int PREFERS_LOCAL = 2;
    private static final int VNI_BYTES = 3;
    private static final int SINCE_BYTES = 6;
    private static final int PORT_BYTES = 2;
    private static final int MILLIS_BYTES = 4;
    private static final int MAX_VIPS = 2;

    /** The load-balancing strategies, indexed by their wire encoding. New strategies must be added at the end. */
    private static final List<Strategy> STRATEGIES =
            List.of(Strategy.ROUND_ROBIN, Strategy.LEAST_FLOWS, Strategy.CLIENT_HASH);

    /**
     * The health check types. Each type is encoded on the wire as its index plus one, so new types must be added at the
     * end.
     */
    private static final List<HealthCheck.Kind> CHECKS =
            List.of(HealthCheck.Kind.TCP_CONNECT, HealthCheck.Kind.UDP_ECHO);

    /** Creates a definition without a rank. */
    public ServiceRecord(Vni vni, ServiceSpec spec, String creator, long createdAtMillis) {
        this(vni, spec, creator, createdAtMillis, null);
    }

    /** Returns the key under which this service is stored in the gossip table. */
    public String key() {
        return RowKey.of(vni, spec.name());
    }

    public List<IpAddress> vips() {
        return spec.vips();
    }

    /**
     * Returns a definition with other virtual IPs that replaces this one on all nodes. It is dated a millisecond earlier,
     * because the oldest wins in every version.
     */
    public ServiceRecord movedTo(List<IpAddress> vips, @Nullable Rank rank, String node) {
        var moved = new ServiceSpec(
                spec.name(),
                spec.mode(),
                vips,
                spec.ports(),
                spec.strategy(),
                spec.prefersLocal(),
                spec.timeouts(),
                spec.health());
        return new ServiceRecord(vni, moved, node, Math.max(0, createdAtMillis - 1), rank);
    }

    public boolean isOlderThan(ServiceRecord other) {
        return OLDEST_FIRST.compare(this, other) < 0;
    }

    public Bytes encode() {
        int flags = (spec.mode() == Service.Mode.DNS_ROUND_ROBIN ? DNS_ROUND_ROBIN : 0)
                | (spec.prefersLocal() ? PREFERS_LOCAL : 0);
        var out = new RecordWriter()
                .number(rank == null ? WITHOUT_RANK : WITH_RANK, 1)
                .number(flags, 1)
                .number(STRATEGIES.indexOf(spec.strategy()), 1)
                .number(vni.value(), VNI_BYTES)
                .number(createdAtMillis, SINCE_BYTES)
                .string(creator)
                .string(spec.name())
                .addresses(spec.vips())
                .number(spec.ports().size(), 1);
        for (ServicePort port : spec.ports()) {
            out.number(port.protocol(), 1).number(port.port(), PORT_BYTES).number(port.target(), PORT_BYTES);
        }
        FlowTimeouts timeouts = LegacyTimeouts.swap(spec.timeouts());
        for (Duration timeout : List.of(
                timeouts.established(),
                timeouts.opening(),
                timeouts.halfClosed(),
                timeouts.closed(),
                timeouts.udp(),
                timeouts.echo())) {
            out.number(timeout.toMillis(), MILLIS_BYTES);
        }
        write(spec.health(), out);
        if (rank != null) {
            rank.write(out);
        }
        return out.bytes();
    }

    private static void write(@Nullable HealthCheck health, RecordWriter out) {
        if (health == null) {
            out.number(0, 1);
        } else {
            out.number(1 + CHECKS.indexOf(health.kind()), 1)
                    .number(health.port(), PORT_BYTES)
                    .number(health.interval().toMillis(), MILLIS_BYTES)
                    .number(health.timeout().toMillis(), MILLIS_BYTES)
                    .number(health.retries(), 1);
        }
    }

    /** Decodes a record, or returns empty if the bytes are malformed. */
    public static Optional<ServiceRecord> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        try {
            ServiceRecord record = read(in);
            return in.isMalformed() ? Optional.empty() : Optional.of(record);
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // the values do not form a valid specification
        }
    }

    private static ServiceRecord read(RecordReader in) {
        long version = in.number(1);
        long flags = in.number(1);
        int strategy = (int) in.number(1);
        int vni = (int) in.number(VNI_BYTES);
        long since = in.number(SINCE_BYTES);
        String creator = in.string();
        String name = in.string();
        List<IpAddress> vips = in.addresses(0, MAX_VIPS);
        List<ServicePort> ports = readPorts(in);
        FlowTimeouts timeouts = LegacyTimeouts.swap(
                new FlowTimeouts(millis(in), millis(in), millis(in), millis(in), millis(in), millis(in)));
        boolean isNewerVersion = version > WITH_RANK;
        HealthCheck health = readHealth(in, isNewerVersion);
        Rank rank = version >= WITH_RANK ? Rank.read(in, isNewerVersion) : null;
        boolean isStrategy = strategy < STRATEGIES.size();
        boolean isOfThisVersion = version >= WITHOUT_RANK
                && in.isAtEnd()
                && (flags & ~(DNS_ROUND_ROBIN | PREFERS_LOCAL)) == 0
                && isStrategy;
        if (vni == 0 || !isNewerVersion && !isOfThisVersion) {
            in.markMalformed();
        }
        LegalName.check("node", creator);
        boolean isVip = (flags & DNS_ROUND_ROBIN) == 0;
        var spec = new ServiceSpec(
                name,
                isVip ? Service.Mode.VIP : Service.Mode.DNS_ROUND_ROBIN,
                vips,
                ports,
                isStrategy ? STRATEGIES.get(strategy) : Strategy.ROUND_ROBIN,
                (flags & PREFERS_LOCAL) != 0,
                timeouts,
                health);
        if (isVip && vips.isEmpty()) {
            in.markMalformed();
        }
        return new ServiceRecord(new Vni(vni), spec, creator, since, rank);
    }

    private static List<ServicePort> readPorts(RecordReader in) {
        int count = (int) in.number(1);
        if (count > ServiceSpec.MAX_PORTS) {
            in.markMalformed();
            return List.of();
        }
        var ports = new ArrayList<ServicePort>();
        for (int i = 0; i < count && !in.isMalformed(); i++) {
            ports.add(new ServicePort((int) in.number(1), (int) in.number(PORT_BYTES), (int) in.number(PORT_BYTES)));
        }
        return List.copyOf(ports);
    }

    private static Duration millis(RecordReader in) {
        return Duration.ofMillis(in.number(MILLIS_BYTES));
    }

    private static @Nullable HealthCheck readHealth(RecordReader in, boolean isNewerVersion) {
        int kind = (int) in.number(1);
        if (kind == 0) {
            return null;
        }
        int port = (int) in.number(PORT_BYTES);
        Duration interval = millis(in);
        Duration timeout = millis(in);
        int retries = (int) in.number(1);
        if (kind <= CHECKS.size()) {
            return new HealthCheck(CHECKS.get(kind - 1), port, interval, timeout, retries);
        }
        if (!isNewerVersion) {
            in.markMalformed();
        }
        return null;
    }
}
