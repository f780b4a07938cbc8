package io.dunlin.lb;

import io.dunlin.common.threads.OverlapCheck;
import io.dunlin.lb.Handshake.Attempt;
import io.dunlin.lb.Handshake.Outcome;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Sends a SYN to another backend if its backend refuses it or does not answer (docs/adr/0073):
 * <ol>
 *   <li>The {@link Balancer} forwards a client's SYN, and this class keeps a copy.
 *   <li>If a RST arrives, it is hidden from the client. Then, or if the backend takes longer than usual, {@link #run}
 *       sends the copy to the next backend. The earlier attempts stay valid.
 *   <li>The flow moves to the first backend that accepts. One that accepts later is reset.
 *   <li>The backends that failed are then avoided on that port, except for one connection in each second.
 *   <li>If all attempts fail, the client gets a RST, unless a silent backend may still answer after a pause or an outage.
 * </ol>
 *
 * <p>Confined to the thread of its balancer. The handshakes are shared through the flow table, so any worker may receive
 * an answer. Allocates only while the table grows.
 */
public final class Redispatcher {
    /**
     * The urgent pointer of a RST that refuses a SYN because of who sent it, such as by an access rule. Such a RST is
     * passed to the client, and says nothing about the backend. TCP ignores this field unless the URG flag is set.
     */
    public static final int FINAL_REFUSAL = 13;

    /**
     * The urgent pointer of each copy of a SYN. It lets the nodes of several backends count the connection once.
     *
     * @since 0.8.0
     */
    public static final int COPIED_SYN = 14;

    /** How long answers are awaited after the last SYN, unless the client still waits and the table has room. */
    private static final long LIFETIME_NANOS = 5_000_000_000L;

    private final FlowTable flows;
    private final AtomicReference<ServiceTable> services;
    private final Counters counters;
    private final OverlapCheck guard;
    private final BackendChoice choice;
    private final PortChoice ports;
    private final FlowKey answered;
    private final FiveTuple tuple = new FiveTuple();
    private int[] vni;

    /** One bit for each shard in which this worker has a deadline. */
    private long shards;

    private long dueNanos;

    Redispatcher(
            FlowTable flows, AtomicReference<ServiceTable> services, Counters counters, OverlapCheck guard, int slots) {
        this.flows = flows;
        this.services = services;
        this.counters = counters;
        this.guard = guard;
        this.choice = new BackendChoice(flows);
        this.ports = new PortChoice(flows);
        this.answered = flows.newKey();
        this.vni = new int[slots];
    }

    /** Returns whether {@link #run} must be called at {@link #dueNanos()}. Each packet of the balancer may change both. */
    public boolean isPending() {
        return shards != 0;
    }

    /** Returns the next deadline on the balancer's clock, if one {@linkplain #isPending is pending}. */
    public long dueNanos() {
        return dueNanos;
    }

    /**
     * Generates the SYNs and RSTs that are due, as far as they fit.
     *
     * @param batch an empty batch. The caller must send its packets, which are already translated, in the networks
     *     given by {@link #vni(int)}
     * @throws IllegalArgumentException if the batch is full
     */
    public void run(PacketBatch batch, long nowNanos) {
        if (batch.isFull()) {
            throw new IllegalArgumentException("the batch is full: clear it before each call");
        }
        guard.enter();
        try {
            advanceAll(batch, nowNanos);
        } finally {
            guard.exit();
        }
    }

    private void advanceAll(PacketBatch batch, long nowNanos) {
        if (vni.length < batch.slots()) {
            vni = Arrays.copyOf(vni, batch.slots());
        }
        long due = shards;
        shards = 0;
        for (; due != 0; due &= due - 1) {
            FlowShard shard = flows.shard(Long.numberOfTrailingZeros(due));
            shard.lock();
            try {
                for (int i = shard.handshakes().size() - 1; i >= 0; i--) {
                    Handshake handshake = shard.handshakes().get(i);
                    if (!advance(batch, shard, handshake, nowNanos)) {
                        shard.handshakes().remove(handshake);
                    }
                }
            } finally {
                shard.unlock();
            }
        }
    }

    /** Returns the network of a packet that the last call of {@link #run} generated. */
    public int vni(int index) {
        return vni[index];
    }

    /** A SYN with data (TCP Fast Open) is never copied, because two backends might both process the request. */
    static boolean isRepeatable(PacketBatch batch, int index) {
        int tcp = batch.transport(index);
        return TcpSegments.endOf(batch, index, tcp) == TcpHeader.sequence(batch.memory(), tcp) + 1;
    }

    /** Keeps a copy of the SYN of a half-open flow. The caller must hold the shard's lock. */
    void onSyn(PacketBatch batch, int index, FlowKey key, FlowShard shard, int record, ServiceTable table, long now) {
        Memory records = shard.records();
        int at = FlowShard.offset(record);
        Member member = table.member(FlowRecord.member(records, at));
        VirtualService service = table.virtualService(FlowRecord.service(records, at));
        if (member == null || service == null || FlowRecord.state(records, at) != FlowState.OPENING) {
            return;
        }
        Handshake known = shard.handshakes().find(key, member.serviceId(), FlowRecord.vipPort(records, at));
        Handshake handshake = known != null ? known : shard.handshakes().claim(key.vni, now);
        if (handshake == null) {
            counters.add(Counter.SYNS_UNTRACKED, 1);
            return;
        }
        IpAddress backend = member.address(key.isIpv4());
        int sourcePort = FlowRecord.sourcePort(records, at);
        Attempt tried = known == null ? null : known.attemptAt(backend.high(), backend.low());
        boolean isRetransmission = known != null
                && !known.isAccepted
                && known.nextSequence == FlowRecord.toBackend(records, at)
                && (tried != null || !known.isAtLimit());
        if (isRetransmission) {
            // The balancer forwards the SYN to the flow's backend. One that has refused may be listening by now.
            for (int i = 0; i < handshake.attempts(); i++) {
                Attempt attempt = handshake.attempt(i);
                attempt.isOwed |= attempt.member.id() != member.id() && mayServe(attempt.member, table, now);
            }
        } else {
            handshake.begin(records, at);
        }
        if (!isRetransmission || tried == null) {
            handshake.add(member, sourcePort, service.service().strategy(), now);
        } else {
            tried.sourcePort = sourcePort;
        }
        handshake.headerLength = TcpHeader.headerLength(batch.memory(), batch.transport(index));
        batch.memory().get(batch.transport(index), handshake.header, 0, handshake.headerLength);
        handshake.expiresAt = now + LIFETIME_NANOS;
        schedule(handshake, isRetransmission ? now : handshake.attempt(0).slowAt);
    }

    /**
     * Examines a TCP segment that may answer a client's SYN. If the client is to see it, moves the flow to its sender.
     * The caller must hold the shard's lock.
     *
     * @return whether the segment must be hidden from the client
     */
    boolean hides(Memory memory, FiveTuple segment, FlowKey client, FlowShard shard, long now) {
        int flags = TcpHeader.flags(memory, segment.transport);
        if ((flags & (TcpHeader.FLAG_SYN | TcpHeader.FLAG_RST)) == 0 || (flags & TcpHeader.FLAG_ACK) == 0) {
            return false;
        }
        Handshake handshake =
                shard.handshakes().findAnswered(client, segment, TcpHeader.acknowledgment(memory, segment.transport));
        if (handshake == null) {
            return false;
        }
        Attempt attempt = handshake.attemptAt(segment.addresses.sourceHigh, segment.addresses.sourceLow);
        if (attempt == null || attempt.outcome == Outcome.CHOSEN) {
            return false;
        }
        attempt.nextSequence = TcpHeader.sequence(memory, segment.transport) + 1;
        boolean isPassed = (flags & TcpHeader.FLAG_RST) == 0
                ? onAccepted(shard, handshake, attempt, now)
                : onRefused(shard, handshake, attempt, memory.u16(segment.transport + TcpHeader.URGENT_POINTER), now);
        if (!isPassed) {
            schedule(handshake, now);
        }
        return !isPassed;
    }

    private boolean onAccepted(FlowShard shard, Handshake handshake, Attempt attempt, long now) {
        if (attempt.isUnanswered()) {
            attempt.member.history().accepted(handshake.backendPort, attempt.sentAt, now);
        }
        if (attempt.outcome == Outcome.LATE || !moveFlow(shard, handshake, attempt, now)) {
            attempt.outcome = Outcome.LATE;
            attempt.isOwed = true;
            return false;
        }
        handshake.accept(attempt, now);
        if (!handshake.has(Outcome.PENDING) && !handshake.has(Outcome.SILENT)) {
            shard.handshakes().remove(handshake);
        }
        return true;
    }

    private boolean onRefused(FlowShard shard, Handshake handshake, Attempt attempt, int urgentPointer, long now) {
        attempt.isOwed = false;
        if (urgentPointer != FINAL_REFUSAL) {
            handshake.fail(attempt, Outcome.REFUSED, now);
            return false;
        }
        attempt.outcome = Outcome.REFUSED;
        boolean isPassed = moveFlow(shard, handshake, attempt, now);
        if (isPassed) {
            shard.handshakes().remove(handshake);
        }
        return isPassed;
    }

    /** Returns the record of the handshake's flow, or {@link FlowShard#NONE} if the client no longer waits for it. */
    private static int waitingFlow(FlowShard shard, Handshake handshake) {
        int record = shard.findByService(handshake.key, handshake.service, handshake.vipPort);
        boolean waits = !handshake.isAccepted
                && record != FlowShard.NONE
                && FlowRecord.state(shard.records(), FlowShard.offset(record)) == FlowState.OPENING
                && FlowRecord.toBackend(shard.records(), FlowShard.offset(record)) == handshake.nextSequence;
        return waits ? record : FlowShard.NONE;
    }

    /** Returns false if the client no longer waits, or cannot use this backend. */
    private boolean moveFlow(FlowShard shard, Handshake handshake, Attempt attempt, long now) {
        Member member = attempt.member;
        int record = waitingFlow(shard, handshake);
        ServiceTable table = services.getAcquire();
        if (record == FlowShard.NONE || isLost(member, table, now)) {
            return false;
        }
        if (FlowRecord.member(shard.records(), FlowShard.offset(record)) == member.id()) {
            return true;
        }
        FlowKey key = handshake.key;
        IpAddress backend = member.address(key.isIpv4());
        answered.set(key, attempt.sourcePort);
        if (!ports.isFree(answered, backend.high(), backend.low(), handshake.backendPort, table, now)) {
            return false;
        }
        FlowTable.remove(shard, record, table);
        int ticks = FlowClock.ticks(now);
        record = flows.insert(
                shard,
                key,
                handshake.service,
                handshake.vipPort,
                member,
                handshake.backendPort,
                attempt.sourcePort,
                ticks,
                table);
        if (record != FlowShard.NONE) {
            FlowRecord.setToBackend(shard.records(), FlowShard.offset(record), handshake.nextSequence);
        }
        return record != FlowShard.NONE;
    }

    private static boolean isLost(Member member, ServiceTable table, long now) {
        Member current = table.member(member.id());
        return current == null || current.isLost(now);
    }

    private static boolean mayServe(Member member, ServiceTable table, long now) {
        Member current = table.member(member.id());
        return current != null && current.mayServe(now);
    }

    /** Does what is due for a handshake, and returns whether it continues. */
    private boolean advance(PacketBatch batch, FlowShard shard, Handshake handshake, long now) {
        if (batch.isFull()) {
            schedule(handshake, now);
            return true;
        }
        ServiceTable table = services.getAcquire();
        VirtualService service = table.virtualService(handshake.service);
        if (service == null || !service.hasVip(handshake.key.isIpv4())) {
            return false;
        }
        int record = waitingFlow(shard, handshake);
        if (now - handshake.expiresAt >= 0) {
            if (record == FlowShard.NONE || shard.handshakes().isCrowdedBy(handshake.key.vni)) {
                return false;
            }
            // A backend that resumes answers every copy of the SYN. If its attempt were forgotten, the client would
            // reset the first answer, and after a retransmission accept the next one.
            handshake.expiresAt = now + LIFETIME_NANOS;
        }
        expireAttempts(handshake, table, now);
        if (record != FlowShard.NONE
                && !tryNext(service, handshake, table, now)
                && !awaitSilent(shard, handshake, table, now)) {
            refuse(batch, service, handshake);
            FlowTable.advance(shard, record, FlowState.CLOSED, FlowClock.ticks(now), table);
            return false;
        }
        sendOwed(batch, service, handshake, now);
        schedule(handshake, handshake.expiresAt);
        return handshake.isAccepted || record != FlowShard.NONE;
    }

    private void expireAttempts(Handshake handshake, ServiceTable table, long now) {
        for (int i = 0; i < handshake.attempts(); i++) {
            Attempt attempt = handshake.attempt(i);
            if (attempt.outcome != Outcome.PENDING) {
                continue;
            }
            if (now - attempt.overdueAt >= 0 || isLost(attempt.member, table, now)) {
                handshake.fail(attempt, Outcome.SILENT, now);
            } else {
                schedule(handshake, attempt.overdueAt);
            }
        }
    }

    /** Adds an attempt if the last one has failed or is slow. Returns false if all have failed. */
    private boolean tryNext(VirtualService service, Handshake handshake, ServiceTable table, long now) {
        Attempt last = handshake.attempt(handshake.attempts() - 1);
        if (last.outcome == Outcome.PENDING && now - last.slowAt < 0) {
            schedule(handshake, last.slowAt);
            return true;
        }
        Member next = handshake.isAtLimit() ? null : choice.next(service, handshake, now);
        int sourcePort =
                next == null ? PortChoice.NONE : ports.first(handshake.key, next, handshake.backendPort, table, now);
        // A removed service still lists its backends.
        if (next != null && sourcePort != PortChoice.NONE && !isLost(next, table, now)) {
            Attempt added = handshake.add(next, sourcePort, service.service().strategy(), now);
            added.isOwed = true;
            handshake.expiresAt = now + LIFETIME_NANOS;
            counters.add(Counter.SYNS_REDISPATCHED, 1);
            schedule(handshake, added.slowAt);
        }
        return handshake.has(Outcome.PENDING);
    }

    /**
     * Lets the client wait for a silent backend, which may only be paused, and returns false if there is none. The flow
     * moves there, so that the answer reaches the client even after the handshake has been forgotten.
     */
    private boolean awaitSilent(FlowShard shard, Handshake handshake, ServiceTable table, long now) {
        Attempt silent = null;
        for (int i = handshake.attempts() - 1; i >= 0; i--) {
            Attempt attempt = handshake.attempt(i);
            if (attempt.outcome == Outcome.SILENT && mayServe(attempt.member, table, now)) {
                silent = attempt;
            }
            if (!handshake.isAtLimit()) {
                attempt.member.history().forgive(handshake.backendPort); // None is worse than the others.
            }
        }
        if (silent != null) {
            var _ = moveFlow(shard, handshake, silent, now);
        }
        return silent != null;
    }

    private void refuse(PacketBatch batch, VirtualService service, Handshake handshake) {
        FlowKey key = handshake.key;
        tuple.addresses.source(service.vipHigh(key.isIpv4()), service.vipLow(key.isIpv4()));
        tuple.addresses.destination(key.clientHigh, key.clientLow);
        tuple.sourcePort = handshake.vipPort;
        tuple.destinationPort = key.clientPort;
        vni[TcpSegments.appendReset(batch, tuple, 0, handshake.nextSequence)] = key.vni;
    }

    private void sendOwed(PacketBatch batch, VirtualService service, Handshake handshake, long now) {
        FlowKey key = handshake.key;
        for (int i = 0; i < handshake.attempts(); i++) {
            Attempt attempt = handshake.attempt(i);
            if (!attempt.isOwed) {
                continue;
            }
            if (batch.isFull()) {
                schedule(handshake, now);
                return;
            }
            attempt.isOwed = false;
            IpAddress backend = attempt.member.address(key.isIpv4());
            tuple.addresses.source(key.clientHigh, key.clientLow);
            if (key.isClient(backend.high(), backend.low())) {
                tuple.addresses.source(service.vipHigh(key.isIpv4()), service.vipLow(key.isIpv4()));
            }
            tuple.addresses.destination(backend.high(), backend.low());
            tuple.sourcePort = attempt.sourcePort;
            tuple.destinationPort = handshake.backendPort;
            int index = attempt.outcome == Outcome.LATE
                    ? TcpSegments.appendReset(batch, tuple, handshake.nextSequence, attempt.nextSequence)
                    : TcpSegments.appendCopy(batch, tuple, handshake.header, handshake.headerLength);
            vni[index] = key.vni;
        }
    }

    private void schedule(Handshake handshake, long deadline) {
        if (shards == 0 || deadline - dueNanos < 0) {
            dueNanos = deadline;
        }
        shards |= 1L << FlowTable.shardNumber(handshake.key);
    }
}
