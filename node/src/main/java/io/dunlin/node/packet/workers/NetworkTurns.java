package io.dunlin.node.packet.workers;

import io.dunlin.node.edge.shares.Contention;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.internal.Poller;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Divides a worker's time among networks rather than devices. In each duty cycle, a network's ready devices run until they
 * have used one time slice, and the others go first in the next cycle. A network's packet therefore waits for one slice of each
 * other network, however many devices those keep busy. Under {@link Contention}, the slices are short, and busy networks run
 * only after the packets of the others have been sent.
 *
 * <p>Consecutive devices of any networks may leave their packets in one batch, which is sent before another source runs and at the
 * end of the cycle. A network that fills the batch pays for sending it. Confined to the worker's thread.
 */
final class NetworkTurns {
    /** A network that takes this long in an average cycle is busy, in nanoseconds. */
    static final long BUSY_NANOS = 40_000;

    /** The number of cycles over which that average is taken, roughly. */
    private static final int AVERAGED_CYCLES = 8;

    /** Runs a duty without throwing. */
    interface Runner {
        void run(Poller.Duty duty, long nowNanos);
    }

    private static final class Network {
        private final int vni;
        private final Queue<Device> waiting = new ArrayDeque<>();
        private int devices;
        private boolean isBacklogged;
        private long cycle;
        private long spentNanos;

        /** A moving average of the time spent in the earlier cycles in which the network ran. */
        private long averageNanos;

        Network(int vni) {
            this.vni = vni;
        }
    }

    private static final class Device implements Poller.Duty {
        private final Network network;
        private final Poller.Duty duty;
        private boolean isWaiting;

        Device(Network network, Poller.Duty duty) {
            this.network = network;
            this.duty = duty;
        }

        @Override
        public int run(long nowNanos) throws IOException {
            return duty.run(nowNanos);
        }
    }

    private final LongSupplier nanoClock;
    private final Runner runner;
    private final LongConsumer sendGathered;
    private final Contention contention;
    private final Starvation starvation;
    private final Map<Integer, Network> networks = new HashMap<>();
    private final IdentityHashMap<Pollable, Device> devices = new IdentityHashMap<>();

    /** The networks that have waiting devices. Those are still ready, so the worker does not sleep meanwhile. */
    private final List<Network> backlog = new ArrayList<>();

    private long cycle;
    private long sliceNanos;

    /** Creates the turns of a worker. {@code sendGathered} takes the time, and sends the devices' batch without throwing. */
    NetworkTurns(LongSupplier nanoClock, Runner runner, LongConsumer sendGathered) {
        this.nanoClock = nanoClock;
        this.runner = runner;
        this.sendGathered = sendGathered;
        this.contention = new Contention(nanoClock.getAsLong());
        this.starvation = new Starvation(nanoClock.getAsLong());
    }

    /** Adds a network's device, and returns the duty that the poller must report for it. */
    Poller.Duty add(Pollable source, int vni, Poller.Duty duty) {
        var device = new Device(networks.computeIfAbsent(vni, Network::new), duty);
        devices.put(source, device);
        device.network.devices++;
        return device;
    }

    /** Removes a source. Does nothing if it is not a network's device. */
    void remove(Pollable source) {
        Device device = devices.remove(source);
        if (device != null) {
            device.network.waiting.remove(device);
            if (--device.network.devices == 0) {
                networks.remove(device.network.vni);
            }
        }
    }

    /** Runs the duties of one cycle. Sources without a network always run. */
    void run(Poller poller, int ready, long nowNanos) {
        boolean isAlone = ready == 1 && backlog.isEmpty(); // Nothing competes then, so nothing is timed.
        if (isAlone) {
            runner.run(poller.ready(0), nowNanos);
        } else {
            runInTurns(poller, ready, nowNanos);
        }
        sendGathered.accept(nowNanos);
    }

    private void runInTurns(Poller poller, int ready, long nowNanos) {
        cycle++;
        boolean isContended = contention.isRecent(nowNanos);
        sliceNanos = contention.turnNanos(nowNanos);
        for (int i = 0; i < ready; i++) {
            Poller.Duty duty = poller.ready(i);
            if (duty instanceof Device device) {
                offer(device, isContended, nowNanos);
            } else {
                sendGathered.accept(nowNanos);
                runner.run(duty, nowNanos);
            }
        }
        if (!backlog.isEmpty()) {
            sendGathered.accept(nowNanos);
        }
        for (int i = backlog.size() - 1; i >= 0; i--) {
            Network network = backlog.get(i);
            while (!network.waiting.isEmpty() && hasTime(network)) {
                runTimed(network.waiting.remove(), nowNanos);
            }
            if (network.waiting.isEmpty()) {
                network.isBacklogged = false;
                backlog.remove(i);
            }
        }
    }

    /** Returns whether the worker should {@linkplain Starvation give up the processor} after this cycle. */
    boolean shouldYield(long nowNanos) {
        return !backlog.isEmpty() && starvation.shouldYield(nowNanos) && contention.isRecent(nowNanos);
    }

    private void offer(Device device, boolean isContended, long nowNanos) {
        Network network = device.network;
        if (!network.isBacklogged) {
            if (hasTime(network) && !(isContended && network.averageNanos >= BUSY_NANOS)) {
                runTimed(device, nowNanos);
                return;
            }
            backlog.add(network);
            network.isBacklogged = true;
        }
        if (!device.isWaiting) {
            network.waiting.add(device);
            device.isWaiting = true;
        }
    }

    private boolean hasTime(Network network) {
        if (network.cycle != cycle) {
            network.cycle = cycle;
            network.averageNanos +=
                    (Math.min(network.spentNanos, Contention.LONG_TURN_NANOS) - network.averageNanos) / AVERAGED_CYCLES;
            network.spentNanos = 0;
        }
        return network.spentNanos < sliceNanos;
    }

    private void runTimed(Device device, long nowNanos) {
        device.isWaiting = false;
        long began = nanoClock.getAsLong();
        runner.run(device, nowNanos);
        long ended = nanoClock.getAsLong();
        device.network.spentNanos += ended - began;
        contention.onTurn(device.network.vni, ended);
        starvation.onTurn(began, ended);
    }
}
