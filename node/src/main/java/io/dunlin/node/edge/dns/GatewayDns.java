package io.dunlin.node.edge.dns;

import io.dunlin.lb.dns.DnsResponder;
import io.dunlin.lb.dns.NameStreams;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.internal.NameAnswer;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.lb.dns.internal.UpstreamQuery;
import io.dunlin.lb.dns.upstream.Forwarder;
import io.dunlin.node.background.Limit;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A per-worker DNS server that listens on the gateway address, over UDP and TCP. Queries for the network's service and
 * endpoint names are answered in place, in the query's packet buffer. Other queries are forwarded to an upstream
 * server, and their responses are injected later, between two packet batches. A workload that the {@link
 * ForwardingGate} refuses gets NXDOMAIN for them instead, as in an internal network.
 *
 * <p>Confined to the worker's thread. Allocates only for forwarded queries and TCP connections.
 */
public final class GatewayDns {
    public enum Outcome {
        /** The packet has been replaced with a response for its sender. */
        ANSWERED,
        /** The packet was consumed. A response may follow later. */
        TAKEN,
        /** The packet is not DNS traffic, and is unchanged. */
        NO_NAME
    }

    /**
     * A DNS response that is delivered asynchronously.
     *
     * @param vni the VNI of the querying workload's network
     * @param client the workload's address
     * @param packet a function that appends the response to a packet batch with free capacity, on the worker's thread.
     *     It returns the packet's index, or a negative value if it has appended nothing
     */
    public record DeferredResponse(int vni, IpAddress client, ToIntFunction<PacketBatch> packet) {}

    private static final int MIN_RESPONSE_ROOM = 512;

    private final DnsResponder responder = new DnsResponder();
    private final NameStreams streams;
    private final Supplier<ServiceDirectory> directory;
    private final WorkloadNetworks workloads;
    private final DnsInterception interception;
    private final ForwardingGate gate;
    private final Forwarder forwarder;
    private final Limit inFlight;
    private final Counters counters;
    private final Consumer<DeferredResponse> deferred;

    /**
     * Creates the DNS server of one worker.
     *
     * @param directory supplies the current service directory, which holds the DNS records
     * @param workloads the other networks whose DNS names each workload may resolve
     * @param interception the workloads whose queries to other servers are intercepted
     * @param gate decides whose queries may be forwarded
     * @param forwarder forwards queries to the upstream servers
     * @param inFlight is told of the queries that the forwarder refuses
     * @param random an unpredictable random source
     * @param deferred hands a response to the worker for delivery between two packet batches; may be called on any
     *     thread
     */
    public GatewayDns(
            Supplier<ServiceDirectory> directory,
            WorkloadNetworks workloads,
            DnsInterception interception,
            ForwardingGate gate,
            Forwarder forwarder,
            Limit inFlight,
            RandomGenerator random,
            Counters counters,
            Consumer<DeferredResponse> deferred) {
        this.directory = directory;
        this.workloads = workloads;
        this.interception = interception;
        this.gate = gate;
        this.forwarder = forwarder;
        this.inFlight = inFlight;
        this.streams = new NameStreams(random);
        this.counters = counters;
        this.deferred = deferred;
    }

    /**
     * Processes a validated packet to an external address, if it is a DNS query that the node intercepts. See {@link
     * #answer} for the parameters.
     */
    public Outcome intercept(
            PacketBatch batch, int index, Object endpoint, ForwardingTable.Network network, long nowNanos) {
        return switch (interception.scopeOf(batch, index, network.vni().value())) {
            case NONE -> Outcome.NO_NAME;
            case OVERLAY_NAMES -> answerOverlayName(batch, index, network);
            case ALL -> answer(batch, index, endpoint, network, nowNanos);
        };
    }

    private Outcome answerOverlayName(PacketBatch batch, int index, ForwardingTable.Network network) {
        Zone zone = zoneOf(batch, index, network.vni().value());
        if (zone == null
                || NameAnswer.answer(batch, index, network.mtu(), responder, zone) != NameAnswer.Outcome.ANSWERED) {
            return Outcome.NO_NAME;
        }
        counters.add(Counter.NAMES_ANSWERED, 1);
        return Outcome.ANSWERED;
    }

    /**
     * Processes a validated packet to a gateway address, if it is DNS traffic.
     *
     * @param endpoint an object that identifies the sending endpoint across all its addresses; used to limit the number
     *     of pending queries per endpoint
     */
    public Outcome answer(
            PacketBatch batch, int index, Object endpoint, ForwardingTable.Network network, long nowNanos) {
        int vni = network.vni().value();
        Zone zone = zoneOf(batch, index, vni);
        if (zone == null) {
            return Outcome.NO_NAME;
        }
        return switch (NameAnswer.answer(batch, index, network.mtu(), responder, zone)) {
            case ANSWERED -> {
                counters.add(Counter.NAMES_ANSWERED, 1);
                yield Outcome.ANSWERED;
            }
            case ASK_UPSTREAM -> {
                var query = UpstreamQuery.of(batch, index, network.mtu());
                resolve(new External(
                        endpoint,
                        vni,
                        zone,
                        query.asker(),
                        query.message(),
                        false,
                        (into, answer) -> query.answer(into, responder, answer)));
                yield Outcome.TAKEN;
            }
            case NO_QUERY -> answerStream(batch, index, endpoint, vni, network.mtu(), zone, nowNanos);
        };
    }

    private @Nullable Zone zoneOf(PacketBatch batch, int index, int vni) {
        ServiceDirectory current = directory.get();
        Zone zone = current.zone(vni);
        return zone == null || workloads.hasOnlyPlainWorkloads()
                ? zone
                : workloads.zoneOf(IpHeader.source(batch.memory(), batch.start(index)), vni, zone, current);
    }

    private Outcome answerStream(
            PacketBatch batch, int index, Object endpoint, int vni, int mtu, Zone zone, long nowNanos) {
        NameStreams.Outcome outcome = streams.answer(batch, index, endpoint, vni, mtu, responder, zone, nowNanos);
        if (outcome == NameStreams.Outcome.NO_STREAM) {
            return Outcome.NO_NAME;
        }
        counters.add(Counter.NAMES_OVER_TCP, 1);
        if (outcome == NameStreams.Outcome.ASK_UPSTREAM) {
            NameStreams.Query query = streams.takeQuery();
            resolve(new External(
                    endpoint,
                    vni,
                    zone,
                    query.asker(),
                    query.message(),
                    true,
                    (into, answer) -> streams.answer(into, query, responder, answer)));
        }
        return outcome == NameStreams.Outcome.REPLY ? Outcome.ANSWERED : Outcome.TAKEN;
    }

    /**
     * Appends an upstream DNS response to a packet batch, or an error response if the upstream query failed
     * ({@code answer} is null).
     */
    private interface ResponseWriter {
        int append(PacketBatch batch, byte @Nullable [] answer);
    }

    /** A query for a name outside the overlay. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record External(
            Object endpoint,
            int vni,
            Zone zone,
            IpAddress client,
            byte[] message,
            boolean isStream,
            ResponseWriter packet) {}

    private void resolve(External query) {
        switch (gate.verdict(query.vni(), query.client())) {
            case FORWARD -> forward(query);
            case REFUSE -> defer(query, batch -> refuse(batch, query));
            case UNKNOWN ->
                gate.decide(
                        query.vni(), query.client(), verdict -> defer(query, batch -> resume(batch, query, verdict)));
        }
    }

    /** Thread-safe. */
    private void defer(External query, ToIntFunction<PacketBatch> packet) {
        deferred.accept(new DeferredResponse(query.vni(), query.client(), packet));
    }

    private int resume(PacketBatch batch, External query, ForwardingGate.Verdict verdict) {
        return switch (verdict) {
            case FORWARD -> {
                forward(query);
                yield -1;
            }
            case REFUSE -> refuse(batch, query);
            case UNKNOWN -> append(batch, query.packet(), null);
        };
    }

    private int refuse(PacketBatch batch, External query) {
        int room = query.message().length + MIN_RESPONSE_ROOM;
        Memory message = Memory.of(Arrays.copyOf(query.message(), room));
        Zone internal = Zone.of(query.zone().spec().internal());
        int length = query.isStream()
                ? responder.answerStream(message, 0, query.message().length, room, internal)
                : responder.answerDatagram(message, 0, query.message().length, room, internal);
        counters.add(Counter.NAMES_ANSWERED, 1);
        return query.packet().append(batch, message.toArray(0, length));
    }

    private void forward(External query) {
        Consumer<byte @Nullable []> onResponse = answer -> defer(query, batch -> append(batch, query.packet(), answer));
        byte[] cached = forwarder.known(query.vni(), query.message(), query.isStream());
        if (cached != null) {
            counters.add(Counter.NAMES_FROM_CACHE, 1);
            onResponse.accept(cached);
            return;
        }
        counters.add(Counter.NAMES_ASKED_UPSTREAM, 1);
        if (!forwarder.forward(query.vni(), query.endpoint(), query.message(), query.isStream(), onResponse)) {
            inFlight.refusedIn(query.vni(), query.client());
            // Too many queries are pending. The error response is delivered after this packet batch, like any upstream
            // result.
            onResponse.accept(null);
        }
    }

    private int append(PacketBatch batch, ResponseWriter packet, byte @Nullable [] answer) {
        if (answer == null) {
            counters.add(Counter.NAMES_FAILED_UPSTREAM, 1);
        }
        return packet.append(batch, answer);
    }
}
