package io.dunlin.node.packet.workers;

import io.dunlin.lb.FlowSweep;
import io.dunlin.node.packet.path.OutboundPath;
import io.dunlin.node.packet.path.ServiceFlows;
import io.dunlin.vxlan.ForwardingTable;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Schedules the sweep of the load balancer's flow table: every second, and immediately after services change. The sweep
 * runs incrementally, so that packets never wait for a full scan of the table. Only one worker of a node runs it.
 */
final class SweepAlarm implements Worker.Alarm {
    private final ServiceFlows shared;
    private final FlowSweep sweep;
    private final OutboundPath outbound;
    private final AtomicReference<ForwardingTable> routes;

    /**
     * The time when the alarm last fired, in nanoseconds. It is used as the deadline when a sweep is due immediately.
     */
    private long lastFiredNanos;

    SweepAlarm(
            ServiceFlows shared,
            OutboundPath outbound,
            int batchCapacity,
            AtomicReference<ForwardingTable> routes,
            long nowNanos) {
        this.shared = shared;
        this.sweep = new FlowSweep(shared.flows(), shared.table(), batchCapacity);
        this.outbound = outbound;
        this.routes = routes;
        this.lastFiredNanos = nowNanos;
    }

    @Override
    public boolean isSet() {
        return !shared.networks().isEmpty();
    }

    @Override
    public long dueNanos() {
        return sweep.dueNanos(lastFiredNanos);
    }

    @Override
    public void fire(long nowNanos) {
        lastFiredNanos = nowNanos;
        outbound.sendResets(sweep, routes.getAcquire(), nowNanos);
    }
}
