package io.dunlin.node.packet.workers;

import io.dunlin.lb.Redispatcher;
import io.dunlin.node.packet.path.OutboundPath;
import io.dunlin.vxlan.ForwardingTable;
import java.util.concurrent.atomic.AtomicReference;

/** Runs a worker's {@link Redispatcher} when it is due. */
record RedispatchAlarm(Redispatcher redispatcher, OutboundPath outbound, AtomicReference<ForwardingTable> routes)
        implements Worker.Alarm {
    @Override
    public boolean isSet() {
        return redispatcher.isPending();
    }

    @Override
    public long dueNanos() {
        return redispatcher.dueNanos();
    }

    @Override
    public void fire(long nowNanos) {
        outbound.redispatch(redispatcher, routes.getAcquire(), nowNanos);
    }
}
