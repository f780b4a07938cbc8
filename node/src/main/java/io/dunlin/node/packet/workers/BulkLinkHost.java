package io.dunlin.node.packet.workers;

import io.dunlin.node.packet.bulk.BulkLinks;
import io.dunlin.node.packet.bulk.Invitation;
import io.dunlin.node.packet.path.OutboundPath;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.transit.Transit;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.io.internal.TcpChannels;
import io.dunlin.vxlan.io.linux.internal.TcpDescriptors;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Connects {@link BulkLinks} to the duty cycle and the paths of a worker. */
record BulkLinkHost(
        Worker worker,
        Poller.Duty receive,
        OutboundPath outbound,
        Transit transit,
        StandIns standIns,
        boolean isNative,
        LongSupplier nanoClock)
        implements BulkLinks.Host {
    @Override
    public void post(Runnable task) {
        worker.post(task);
    }

    @Override
    public StreamSockets openSockets() throws IOException {
        return isNative ? new TcpDescriptors() : new TcpChannels(nanoClock);
    }

    @Override
    public void watch(Pollable source) throws IOException {
        worker.register("bulk links", source, receive);
    }

    @Override
    public @Nullable IpAddress addressOf(IpAddress vtep) {
        boolean isDirect = transit.paths().indirectTo(vtep.high(), vtep.low()) == null && !standIns.isUnmapped(vtep);
        return isDirect ? standIns.addressOf(vtep) : null;
    }

    @Override
    public void send(IpAddress vtep, Invitation invitation) {
        outbound.sendInvitation(vtep, invitation);
    }

    /** The timer of the links, which is set only while there are any. */
    record Ticks(BulkLinks links) implements Worker.Alarm {
        @Override
        public boolean isSet() {
            return !links.isEmpty();
        }

        @Override
        public long dueNanos() {
            return links.nextTickNanos();
        }

        @Override
        public void fire(long nowNanos) {
            links.tick(nowNanos);
        }
    }
}
