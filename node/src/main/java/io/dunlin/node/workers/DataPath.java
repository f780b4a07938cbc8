package io.dunlin.node.workers;

import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.names.GatewayNames;
import io.dunlin.node.names.NodeNames;
import io.dunlin.node.path.EspContexts;
import io.dunlin.node.path.IcmpErrorLimit;
import io.dunlin.node.path.InboundPath;
import io.dunlin.node.path.OutboundPath;
import io.dunlin.node.path.PacketTrace;
import io.dunlin.node.path.ProbeStage;
import io.dunlin.node.path.ServiceFlows;
import io.dunlin.node.path.ServiceStage;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Poller;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.io.linux.UnusedPages;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One worker with all that is its own: a socket on the data-path port, both paths and their memory, counters. A node has one or several
 * side by side, which share the forwarding table and the flows of services, and nothing else; a flow between endpoints keeps to one of them.
 *
 * <p>Methods may be called from any thread, one at a time.
 */
public final class DataPath implements AutoCloseable {
    /** Receives that make a batch. More amortizes system calls better, fewer keep a round trip short. */
    private static final int SLOTS = 64;

    /** Reads of a device that make a batch where the kernel cuts messages: as many as one message takes. That is 8 % more small packets than with half as many. */
    private static final int SLOTS_OF_A_MESSAGE = PacketBatch.MAX_SEGMENTS;
    /** Packets of a batch, where the kernel has joined them, and segments it is cut into: those of 16 calls with UDP_SEGMENT. */
    private static final int BATCH = 16 * PacketBatch.MAX_SEGMENTS;
    /** Bytes of a slot: any IP packet. Untouched slots cost address space only. */
    private static final int ROOM = 65_535;

    /** Batches of one source before the others have their turn. The acknowledgements of all of them then go back in one message, and wake the other side once. */
    private static final int TURN = 2;

    /** Bytes that fill a batch: seven super-packets, which a device may take as one. That saves more than it costs in the L2 cache (docs/adr/0035). */
    static final int ENOUGH_BYTES = 400 << 10;

    private final int number;
    private final UdpBatchSocket underlay;
    private final AtomicReference<ForwardingTable> table;
    private final LongSupplier nanoClock;
    private final Worker worker;
    private final PacketBatch outboundBatch;
    private final PacketBatch inboundBatch = new PacketBatch(SLOTS, ROOM, BATCH, ENOUGH_BYTES);
    private final EspContexts esp = new EspContexts();
    private final OutboundPath outbound;
    private final Counters counters = new Counters();

    /** Worker's thread. */
    private @Nullable PacketTrace trace;

    /**
     * Starts the worker.
     *
     * @param number its own among the node's, from 0 on
     * @param underlay becomes its own, and is closed with it
     * @param poller becomes its own, and is closed with it
     * @param table published with release, read with acquire once per batch
     * @param services what all of the node's have in common
     */
    DataPath(
            String node,
            int number,
            UdpBatchSocket underlay,
            Poller poller,
            AtomicReference<ForwardingTable> table,
            ServiceFlows services,
            NodeNames names,
            ProbeStage.Prober prober,
            LongSupplier nanoClock,
            ErrorLog errors)
            throws IOException {
        this.number = number;
        this.underlay = underlay;
        this.table = table;
        this.nanoClock = nanoClock;
        boolean isLinux = underlay instanceof LinuxUdpSocket;
        this.outboundBatch = new PacketBatch(isLinux ? SLOTS_OF_A_MESSAGE : SLOTS, ROOM, BATCH, ENOUGH_BYTES);
        if (isLinux) {
            UnusedPages.release(outboundBatch.memory());
            UnusedPages.release(inboundBatch.memory());
        }
        var icmpErrors = new IcmpErrorLimit();
        var stage = new ServiceStage(services, counters, icmpErrors);
        GatewayNames gatewayNames = names.forWorker(counters, this::answerLater);
        this.outbound = new OutboundPath(
                outboundBatch, number, underlay, esp, stage, counters, icmpErrors, prober.mtus(), gatewayNames);
        var probes = new ProbeStage(IpAddress.of(underlay.localAddress().getAddress()), prober);
        var inbound = new InboundPath(inboundBatch, number, underlay, esp, stage, counters, icmpErrors, probes);
        var alarms = new ArrayList<Worker.Alarm>(List.of(new HeldPacketsAlarm()));
        if (number == 0) {
            alarms.add(new SweepAlarm(services, outbound, BATCH, table, nanoClock.getAsLong()));
        }
        this.worker = new Worker(number == 0 ? node : node + "-" + number, poller, nanoClock, alarms, errors);
        worker.start();
        try {
            worker.add("underlay socket", underlay, turn(inboundBatch, now -> {
                try {
                    return inbound.run(table.getAcquire(), trace, now);
                } catch (IOException e) {
                    // The worker gives up on the socket, so this failure never repeats.
                    errors.raise("data path", "its socket failed (" + e.getMessage() + "): restart the node");
                    throw e;
                }
            }));
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Has a source go on while it fills batches, up to {@link #TURN} of them. */
    private Poller.Duty turn(PacketBatch batch, Poller.Duty path) {
        return now -> {
            int received = 0;
            int batches = 0;
            do {
                received += path.run(now);
                forgetFinishedTrace();
            } while (batch.isFull() && ++batches < TURN);
            return received;
        };
    }

    private void answerLater(GatewayNames.Late answer) {
        worker.post(() -> outbound.sendLate(answer, table.getAcquire()));
    }

    /** Asks other nodes whether the data path gets through. Does not wait. */
    void ask(IpAddress own, List<ProbeStage.Question> questions) {
        worker.post(() -> outbound.ask(own, questions));
    }

    /** Runs something short on the worker's thread, in the network namespace that the node was started in. */
    <T> T inside(Callable<T> code) throws IOException {
        return worker.call(code);
    }

    /** As {@link UdpBatchSocket#kind}. */
    String socketKind() {
        return underlay.kind();
    }

    public Counters counters() {
        return counters;
    }

    /** Takes packets from the device's queue for this worker from now on. */
    void serve(PacketDevice device, String endpoint, int vni) throws IOException {
        PacketDevice queue = device.queue(number);
        worker.add(
                "endpoint \"" + endpoint + "\"",
                queue,
                turn(outboundBatch, now -> outbound.run(queue, vni, table.getAcquire(), trace, now)));
    }

    /** Lets go of it. When this returns, no batch is under way that began before. */
    void release(PacketDevice device) throws IOException {
        worker.remove(device.queue(number));
    }

    /**
     * When this returns, packets are sealed and opened by these associations, no prepared key of another is left here, and what waited for one of
     * them has been sent.
     */
    void adopt(SecurityAssociations associations, AeadEngine engine) throws IOException {
        worker.call(() -> {
            esp.adopt(associations, engine);
            outbound.sendHeld(nanoClock.getAsLong());
            return true;
        });
    }

    /** Services have changed: flows may have to end. Any thread. */
    void sweep() {
        worker.wake();
    }

    /** Writes down the next packets' ways; null: no more. */
    void trace(PacketTrace.@Nullable Lines lines) throws IOException {
        worker.call(() -> {
            trace = lines == null ? null : new PacketTrace(lines, BATCH);
            return true;
        });
    }

    /** Worker's thread. */
    private void forgetFinishedTrace() {
        if (trace != null && trace.isDone()) {
            trace = null;
        }
    }

    /** When packets have waited for an association long enough. */
    private final class HeldPacketsAlarm implements Worker.Alarm {
        @Override
        public boolean isSet() {
            return !esp.held().isEmpty();
        }

        @Override
        public long dueNanos() {
            return esp.held().dueNanos();
        }

        @Override
        public void ring(long nowNanos) {
            outbound.sendHeld(nowNanos);
        }
    }

    /** Ends the worker, then closes its socket and frees its memory. Idempotent. */
    @Override
    public void close() {
        worker.close();
        esp.close();
        inboundBatch.close();
        outboundBatch.close();
        underlay.close();
    }
}
