package io.dunlin.lb;

import io.dunlin.common.threads.OverlapCheck;
import io.dunlin.vxlan.internal.UnreachableAnswer;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The load balancing stage of the data path. It redirects packets from a service's virtual IP (VIP) to a backend using
 * destination NAT, and reverses the translation for replies:
 * <pre>
 *   client:p → VIP:80         becomes   client:p → backend:8080     {@link #outbound}
 *   backend:8080 → client:p   becomes   VIP:80 → client:p           {@link #inbound}
 * </pre>
 * The backend is selected on the first packet of a flow and stored in the {@link FlowTable}. All translation happens on
 * the client's node. If the client and the backend are on the same node, both directions pass through
 * {@link #outbound}. An ICMP error is translated according to the original packet embedded in it. An IP fragment is
 * translated in the same way as the first fragment of its datagram.
 *
 * <p>If a client uses one source port for two ways to the same port of a backend, through two services or through a
 * VIP and directly, the later flow gets another source port. Its address is not changed.
 *
 * <p>Not thread-safe: each worker has its own instance, and shared state is in the flow table and the service table.
 * Overlapping calls throw {@link java.util.ConcurrentModificationException} on a best-effort basis. Allocation-free.
 */
public final class Balancer {
    /**
     * The sequence number of a RST with which a backend's node refuses a SYN because the client uses its port through another node. The
     * flow then gets another source port, and the client repeats its SYN. TCP ignores the sequence number of such a RST.
     *
     * @since 0.8.0
     */
    public static final int PORT_IN_USE = 0x504F_5254;

    private static final int NONE = FlowShard.NONE;

    private final FlowTable flows;
    private final AtomicReference<ServiceTable> services;
    private final Counters counters;
    private final LongPredicate mayAnswer;

    private final OverlapCheck guard = new OverlapCheck("Balancer");
    private final FiveTuple packet = new FiveTuple();
    private final FiveTuple to = new FiveTuple();
    private final IcmpErrorTranslator icmpErrors;
    private final FlowKey key;
    private final SteadyFlows steady;
    private final FlowPrefetcher prefetcher;
    private final Fragments fragments;
    private final BackendChoice choice;
    private final PortChoice ports;
    private final DirectFlows direct;
    private @Nullable Redispatcher redispatcher;

    /** The result of processing a packet. */
    public enum Verdict {
        /** The packet does not belong to a service and is unchanged. */
        PASSED,
        /** The packet's addresses or ports were rewritten; forward it to its new destination. */
        REWRITTEN,
        /** The packet was replaced by a TCP RST or an ICMP error; return it to the sender. */
        ANSWERED,
        /**
         * The packet was dropped, or is an IP fragment that is {@linkplain #isHeld buffered} until the first fragment
         * of its datagram arrives.
         */
        DROPPED
    }

    /**
     * Creates the load balancer for one worker thread.
     *
     * @param flows the flow table shared by all workers
     * @param services the current service table, published with release semantics and read with acquire semantics for
     *     each packet
     * @param counters the worker's counters
     * @param mayAnswer the ICMP error rate limiter, which returns whether an error may be sent at the given time
     */
    public Balancer(
            FlowTable flows, AtomicReference<ServiceTable> services, Counters counters, LongPredicate mayAnswer) {
        this.flows = Objects.requireNonNull(flows, "flows");
        this.services = Objects.requireNonNull(services, "services");
        this.counters = Objects.requireNonNull(counters, "counters");
        this.mayAnswer = Objects.requireNonNull(mayAnswer, "mayAnswer");
        icmpErrors = new IcmpErrorTranslator(flows, services);
        key = flows.newKey();
        steady = new SteadyFlows(flows, services, key, packet, to);
        fragments = new Fragments(flows.fragments(), counters);
        prefetcher = new FlowPrefetcher(flows, services);
        choice = new BackendChoice(flows);
        ports = new PortChoice(flows);
        direct = new DirectFlows(flows, services, steady, key, packet, to);
    }

    /**
     * Makes this balancer send a SYN that fails to another backend. Call this on each balancer of a flow table,
     * before its first packet, and run the result whenever it is due. Further calls return the same object.
     *
     * @param slots the number of slots of the batches that are passed to {@link Redispatcher#run}
     */
    public Redispatcher enableRedispatch(int slots) {
        if (redispatcher == null) {
            redispatcher = new Redispatcher(flows, services, counters, guard, slots);
        }
        return redispatcher;
    }

    /**
     * Returns whether the flow table has grown large enough for prefetching to pay off. Until then,
     * {@link #expectOutbound} and {@link #expectInbound} do nothing.
     */
    public boolean isLarge() {
        return flows.isLarge();
    }

    /**
     * Queues a prefetch of the flow table entry for a packet that will soon be passed, unchanged, to {@link #outbound}.
     * Calling this method for a whole batch before processing the batch overlaps the cache misses. This is only a
     * performance hint.
     */
    public void expectOutbound(PacketBatch batch, int index, int vni) {
        prefetcher.expectOutbound(batch, index, vni);
    }

    /**
     * Queues a prefetch of the flow table entry for a packet that will soon be passed, unchanged, to {@link #inbound}.
     */
    public void expectInbound(PacketBatch batch, int index, int vni) {
        prefetcher.expectInbound(batch, index, vni);
    }

    /**
     * Returns whether the last packet was an IP fragment that arrived before the first fragment of its datagram. Such a
     * fragment is buffered instead of being dropped, and must not be sent yet. When the first fragment arrives, the
     * buffered fragments are appended to its batch, to be validated and load-balanced like any other packet.
     */
    public boolean isHeld() {
        return fragments.isHeld();
    }

    /**
     * Processes a packet or GSO packet sent by a local endpoint. The packet must have passed {@code IpCheck}, and its
     * source address must belong to the endpoint.
     *
     * @param vni the network in which the packet is sent
     * @param nowNanos the current monotonic time
     */
    public Verdict outbound(PacketBatch batch, int index, int vni, long nowNanos) {
        guard.enter();
        try {
            return fromEndpoint(batch, index, vni, nowNanos);
        } finally {
            guard.exit();
        }
    }

    private Verdict fromEndpoint(PacketBatch batch, int index, int vni, long nowNanos) {
        prefetcher.run();
        fragments.begin();
        FiveTuple.Kind kind = packet.read(batch, index);
        Addresses from = packet.addresses;
        VirtualService service = services.getAcquire().virtualServiceAt(vni, from.destinationHigh, from.destinationLow);
        if (service == null) {
            Verdict asReply = fromBackend(batch, index, kind, vni, nowNanos);
            return asReply == Verdict.PASSED ? toDirect(batch, index, kind, vni, nowNanos) : asReply;
        }
        return switch (kind) {
            case FLOW -> toService(batch, index, service, vni, nowNanos);
            case ERROR ->
                icmpErrors.errorToService(batch, index, packet, service, vni)
                        ? Verdict.REWRITTEN
                        : drop(batch, index, DropReason.SERVICE_ICMP);
            case FRAGMENT -> fragments.translateNonInitial(batch, index, vni, packet.addresses, to.addresses, nowNanos);
            case OTHER -> unreachable(batch, index, nowNanos);
        };
    }

    /**
     * Processes a packet, which may be a GRO packet, that is addressed to a local endpoint. This includes ICMP errors
     * that this node generated. The packet must have passed {@code IpCheck}. Calling this method after GRO has
     * coalesced the segments saves one flow lookup per segment.
     *
     * @param vni the network in which the packet arrived
     * @param nowNanos the current monotonic time
     */
    public Verdict inbound(PacketBatch batch, int index, int vni, long nowNanos) {
        guard.enter();
        try {
            prefetcher.run();
            fragments.begin();
            return flows.isUsed()
                    ? fromBackend(batch, index, packet.read(batch, index), vni, nowNanos)
                    : Verdict.PASSED;
        } finally {
            guard.exit();
        }
    }

    private Verdict toService(PacketBatch batch, int index, VirtualService service, int vni, long nowNanos) {
        Addresses from = packet.addresses;
        boolean tcp = packet.protocol == IpProtocol.TCP;
        boolean mayStartFlow = !tcp || packet.isInitialSyn(batch.memory());
        key.set(vni, packet.protocol, from.sourceHigh, from.sourceLow, packet.sourcePort);
        if (isSuspended(vni, true, nowNanos)) {
            return drop(batch, index, DropReason.SERVICE_UNAVAILABLE);
        }
        if (!steady.toBackend(batch, index, service, nowNanos)
                && !findFlow(batch, index, service, mayStartFlow, nowNanos)) {
            if (translateHairpinReply(batch, index, service, vni, nowNanos)) {
                return rewrite(batch, index, vni, nowNanos);
            }
            key.set(vni, packet.protocol, from.sourceHigh, from.sourceLow, packet.sourcePort);
            if (isSuspended(vni, true, nowNanos)) {
                return drop(batch, index, DropReason.SERVICE_UNAVAILABLE);
            }
            if (!mayStartFlow || !openFlow(batch, index, service, nowNanos)) {
                DropReason reason = mayStartFlow ? DropReason.SERVICE_UNAVAILABLE : DropReason.SERVICE_NO_FLOW;
                return tcp ? reset(batch, index, reason) : unreachable(batch, index, nowNanos);
            }
        }
        return rewrite(batch, index, vni, nowNanos);
    }

    /**
     * Looks up the packet's flow and stores the translated addresses in {@link #to}. Returns false if there is no flow
     * or it has expired.
     */
    private boolean findFlow(
            PacketBatch batch, int index, VirtualService service, boolean mayStartFlow, long nowNanos) {
        FlowShard shard = flows.shard(key);
        shard.lock();
        try {
            int record = shard.findByService(key, service.id(), packet.destinationPort);
            if (record == NONE) {
                return false;
            }
            // Read the service table while holding the shard lock, so that the snapshot cannot predate the flow's
            // creation.
            ServiceTable table = services.getAcquire();
            if (hasEnded(shard, record, service, mayStartFlow, table, nowNanos)) {
                FlowTable.remove(shard, record, table);
                return false;
            }
            advanceByClient(batch, index, shard, record, service, nowNanos, table);
            to.toBackend(packet, shard.records(), FlowShard.offset(record));
            return true;
        } finally {
            shard.unlock();
        }
    }

    private boolean hasEnded(
            FlowShard shard,
            int record,
            VirtualService service,
            boolean mayStartFlow,
            ServiceTable table,
            long nowNanos) {
        Memory records = shard.records();
        int at = FlowShard.offset(record);
        int state = FlowRecord.state(records, at);
        boolean isUnansweredSyn = mayStartFlow && key.protocol == IpProtocol.TCP && state == FlowState.OPENING;
        return flows.hasExpired(service, shard, at, nowNanos)
                // The client is reusing the source port of a closed connection.
                || mayStartFlow && state == FlowState.CLOSED
                || hasLostBackend(service, FlowRecord.member(records, at), isUnansweredSyn, table, nowNanos);
    }

    /** Returns whether a flow must leave its backend. A draining backend keeps only the connections that it has answered. */
    private static boolean hasLostBackend(
            VirtualService service, int id, boolean isUnanswered, ServiceTable table, long nowNanos) {
        if (service.isKnownHealthy(id)) {
            return false;
        }
        Member member = table.member(id);
        return member == null || (isUnanswered ? !member.isHealthy() : member.isLost(nowNanos));
    }

    /** Selects a backend and creates a flow for the packet. Returns false if no backend is available. */
    private boolean openFlow(PacketBatch batch, int index, VirtualService service, long nowNanos) {
        int target = packet.destinationPort;
        if (packet.protocol == IpProtocol.TCP || packet.protocol == IpProtocol.UDP) {
            target = service.target(packet.protocol, packet.destinationPort);
        }
        if (target == VirtualService.NO_PORT) {
            return false;
        }
        FlowShard shard = flows.shard(key);
        shard.lock();
        try {
            ServiceTable table = services.getAcquire();
            int record = shard.findByService(key, service.id(), packet.destinationPort);
            if (record == NONE) { // If the flow exists, another worker created it after the first lookup.
                boolean mayTry = isRedispatchable(batch, index, service)
                        && shard.handshakes().hasRoomFor(key.vni);
                Member member = choice.first(service, key, target, mayTry, nowNanos);
                int sourcePort = member == null ? PortChoice.NONE : ports.first(key, member, target, table, nowNanos);
                if (member == null || sourcePort == PortChoice.NONE) {
                    return false;
                }
                record = flows.insert(
                        shard,
                        key,
                        service.id(),
                        packet.destinationPort,
                        member,
                        target,
                        sourcePort,
                        FlowClock.ticks(nowNanos),
                        table);
                if (record == NONE) {
                    return false;
                }
            }
            advanceByClient(batch, index, shard, record, service, nowNanos, table);
            to.toBackend(packet, shard.records(), FlowShard.offset(record));
            return true;
        } finally {
            shard.unlock();
        }
    }

    /** Returns whether the packet is a SYN that another backend would get if its own failed. */
    private boolean isRedispatchable(PacketBatch batch, int index, VirtualService service) {
        return packet.protocol == IpProtocol.TCP
                && packet.isInitialSyn(batch.memory())
                && redispatcher != null
                && service.mayRedispatch()
                && Redispatcher.isRepeatable(batch, index);
    }

    /** Drops the packet if it is a backend's answer to a SYN that the client must not see, and returns whether it was. */
    private boolean hideAnswer(PacketBatch batch, int index, FlowShard shard, long nowNanos) {
        boolean isHidden = redispatcher != null
                && packet.protocol == IpProtocol.TCP
                && redispatcher.hides(batch.memory(), packet, key, shard, nowNanos);
        if (isHidden) {
            batch.drop(index, DropReason.SERVICE_REDISPATCHED);
        }
        return isHidden;
    }

    private void advanceByClient(
            PacketBatch batch,
            int index,
            FlowShard shard,
            int record,
            VirtualService service,
            long nowNanos,
            ServiceTable table) {
        int ticks = FlowClock.ticks(nowNanos);
        if (key.protocol == IpProtocol.TCP) {
            TcpFlow.onClientSegment(batch, index, packet.transport, shard, record, service, ticks, table);
            if (redispatcher != null && isRedispatchable(batch, index, service)) {
                redispatcher.onSyn(batch, index, key, shard, record, table, nowNanos);
            }
        } else {
            // Traffic in only one direction does not establish a flow.
            FlowRecord.setLastSeen(shard.records(), FlowShard.offset(record), ticks);
        }
    }

    /**
     * Returns whether the packet is a reply in a hairpin flow, in which a backend connects to itself through the VIP.
     * If so, stores the translated addresses in {@link #to}. Such a reply is addressed to the VIP, because the
     * request's source address was rewritten to the VIP.
     */
    private boolean translateHairpinReply(
            PacketBatch batch, int index, VirtualService service, int vni, long nowNanos) {
        Addresses from = packet.addresses;
        key.set(vni, packet.protocol, from.sourceHigh, from.sourceLow, packet.destinationPort);
        FlowShard shard = flows.shard(key);
        shard.lock();
        try {
            if (hideAnswer(batch, index, shard, nowNanos)) {
                return true;
            }
            int record = shard.findByBackend(key, from.sourceHigh, from.sourceLow, packet.sourcePort, true);
            if (record == NONE || FlowRecord.service(shard.records(), FlowShard.offset(record)) != service.id()) {
                return false;
            }
            advanceByBackend(batch, index, shard, record, service, nowNanos, services.getAcquire());
            to.addresses.source(from.destinationHigh, from.destinationLow);
            to.addresses.destination(from.sourceHigh, from.sourceLow);
            to.sourcePort = FlowRecord.vipPort(shard.records(), FlowShard.offset(record));
            to.destinationPort = FlowRecord.clientPort(shard.records(), FlowShard.offset(record));
            return true;
        } finally {
            shard.unlock();
        }
    }

    /** Processes a client's packet that bypasses the VIPs, and changes its source port if another flow has that. */
    private Verdict toDirect(PacketBatch batch, int index, FiveTuple.Kind kind, int vni, long nowNanos) {
        if (kind != FiveTuple.Kind.FLOW) {
            boolean isRewritten = kind == FiveTuple.Kind.ERROR
                    && flows.hasDirectFlows()
                    && icmpErrors.errorToService(batch, index, packet, DirectFlows.SERVICE, vni);
            return isRewritten ? Verdict.REWRITTEN : Verdict.PASSED;
        }
        if (!direct.mayClash(batch)) {
            return Verdict.PASSED;
        }
        return switch (direct.toBackend(batch, index, vni, nowNanos)) {
            case UNCHANGED -> Verdict.PASSED;
            case TRANSLATED -> {
                AddressRewrite.rewrite(batch, index, packet, to); // Later fragments have no port, and pass unchanged.
                yield batch.isDropped(index) ? Verdict.DROPPED : Verdict.REWRITTEN;
            }
            case NO_PORT ->
                packet.protocol == IpProtocol.TCP
                        ? reset(batch, index, DropReason.SERVICE_UNAVAILABLE)
                        : Verdict.PASSED;
        };
    }

    private Verdict fromBackend(PacketBatch batch, int index, FiveTuple.Kind kind, int vni, long nowNanos) {
        if (!flows.isUsed()) {
            return Verdict.PASSED;
        }
        return switch (kind) {
            case FLOW -> toClient(batch, index, vni, nowNanos);
            case ERROR -> icmpErrors.errorToClient(batch, index, packet, vni) ? Verdict.REWRITTEN : Verdict.PASSED;
            case FRAGMENT ->
                mayBeFromBackend()
                        ? fragments.translateNonInitial(batch, index, vni, packet.addresses, to.addresses, nowNanos)
                        : Verdict.PASSED;
            case OTHER -> pass(batch, index, vni, nowNanos);
        };
    }

    private Verdict toClient(PacketBatch batch, int index, int vni, long nowNanos) {
        boolean wasSuspended = isSuspended(vni, false, nowNanos);
        if (!wasSuspended && mayBeReply(batch) && translateReply(batch, index, vni, nowNanos)) {
            return rewrite(batch, index, vni, nowNanos);
        }
        return wasSuspended || isSuspended(vni, false, nowNanos)
                ? drop(batch, index, DropReason.SERVICE_UNAVAILABLE)
                : pass(batch, index, vni, nowNanos);
    }

    /**
     * Returns whether the packet's flow is outside the table during a restart. Ask both before a lookup and after it has failed,
     * because another thread may resume or suspend the flow in between.
     */
    private boolean isSuspended(int vni, boolean isFromClient, long nowNanos) {
        SuspendedFlows suspended = flows.suspended();
        if (!suspended.isActive(nowNanos)) {
            return false;
        }
        Addresses of = packet.addresses;
        return suspended.holds(
                isFromClient
                        ? key.set(vni, packet.protocol, of.sourceHigh, of.sourceLow, packet.sourcePort)
                        : key.set(vni, packet.protocol, of.destinationHigh, of.destinationLow, packet.destinationPort));
    }

    /**
     * Returns false for most traffic that no service has balanced, which then needs no lookup. A SYN that was sent to another
     * backend can be answered before any flow has used that backend.
     */
    private boolean mayBeReply(PacketBatch batch) {
        return mayBeFromBackend()
                || packet.protocol == IpProtocol.TCP
                        && (TcpHeader.flags(batch.memory(), packet.transport)
                                        & (TcpHeader.FLAG_SYN | TcpHeader.FLAG_RST))
                                != 0;
    }

    private boolean mayBeFromBackend() {
        return flows.mayBeBackend(packet.addresses.sourceHigh, packet.addresses.sourceLow);
    }

    /**
     * Passes a packet through without address translation. If the packet is a first fragment, the datagram's remaining
     * fragments are passed through too. This is needed because not all traffic from a backend belongs to a
     * load-balanced flow.
     */
    private Verdict pass(PacketBatch batch, int index, int vni, long nowNanos) {
        if (mayBeFromBackend()) {
            fragments.recordFirst(batch, index, vni, packet.addresses, packet.addresses, nowNanos);
        }
        return Verdict.PASSED;
    }

    private boolean translateReply(PacketBatch batch, int index, int vni, long nowNanos) {
        Addresses from = packet.addresses;
        key.set(vni, packet.protocol, from.destinationHigh, from.destinationLow, packet.destinationPort);
        SteadyFlows.Lookup reply = steady.toClient(batch, index, nowNanos);
        if (reply != SteadyFlows.Lookup.NEEDS_LOCK) {
            return reply == SteadyFlows.Lookup.TRANSLATED;
        }
        FlowShard shard = flows.shard(key);
        shard.lock();
        try {
            if (hideAnswer(batch, index, shard, nowNanos)) {
                return true;
            }
            int record = shard.findByBackend(key, from.sourceHigh, from.sourceLow, packet.sourcePort, false);
            if (record == NONE) {
                return false;
            }
            // Read the service table while holding the shard lock, so that the snapshot cannot predate the flow's
            // creation.
            ServiceTable table = services.getAcquire();
            int at = FlowShard.offset(record);
            VirtualService service = table.virtualService(FlowRecord.service(shard.records(), at));
            boolean ipv4 = key.isIpv4();
            if (service == null || !service.canReply(ipv4)) {
                return false;
            }
            TcpFlow.Segment segment = packet.protocol == IpProtocol.TCP
                    ? TcpFlow.classify(batch, index, packet.transport, shard.records(), at)
                    : TcpFlow.Segment.OWN;
            if (segment == TcpFlow.Segment.OWN) {
                advanceByBackend(batch, index, shard, record, service, nowNanos, table);
            } else if (segment == TcpFlow.Segment.CLASH && ports.change(shard, record, table, nowNanos)) {
                // The client responds with a RST, which now misses the other connection, and repeats its SYN.
                TcpSegments.refusalToChallenge(batch, index, packet);
            } else {
                return false;
            }
            to.toClient(packet, service, ipv4, shard.records(), at);
            return true;
        } finally {
            shard.unlock();
        }
    }

    private void advanceByBackend(
            PacketBatch batch,
            int index,
            FlowShard shard,
            int record,
            VirtualService service,
            long nowNanos,
            ServiceTable table) {
        int ticks = FlowClock.ticks(nowNanos);
        int id = FlowRecord.member(shard.records(), FlowShard.offset(record));
        Member doubted = service.isKnownHealthy(id) ? null : table.member(id);
        if (doubted != null && !doubted.isHealthy()) {
            doubted.history().heard(nowNanos);
        }
        if (key.protocol == IpProtocol.TCP) {
            TcpFlow.onBackendSegment(batch, index, packet.transport, shard, record, service, ticks, table);
        } else {
            FlowTable.advance(shard, record, FlowState.ESTABLISHED, ticks, table);
        }
    }

    private Verdict rewrite(PacketBatch batch, int index, int vni, long nowNanos) {
        if (batch.isDropped(index)) {
            return Verdict.DROPPED;
        }
        fragments.recordFirst(batch, index, vni, packet.addresses, to.addresses, nowNanos);
        AddressRewrite.rewrite(batch, index, packet, to);
        return batch.isDropped(index) ? Verdict.DROPPED : Verdict.REWRITTEN;
    }

    private Verdict reset(PacketBatch batch, int index, DropReason reason) {
        if (TcpSegments.answerWithReset(batch, index, packet, to)) {
            counters.drop(reason); // Count the original packet as dropped, because the RST has overwritten it.
            return Verdict.ANSWERED;
        }
        return drop(batch, index, reason);
    }

    private Verdict unreachable(PacketBatch batch, int index, long nowNanos) {
        if (mayAnswer.test(nowNanos) && UnreachableAnswer.answer(batch, index)) {
            counters.drop(DropReason.SERVICE_UNAVAILABLE);
            return Verdict.ANSWERED;
        }
        return drop(batch, index, DropReason.SERVICE_UNAVAILABLE);
    }

    private static Verdict drop(PacketBatch batch, int index, DropReason reason) {
        batch.drop(index, reason);
        return Verdict.DROPPED;
    }
}
