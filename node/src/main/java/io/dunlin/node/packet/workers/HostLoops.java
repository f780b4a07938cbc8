package io.dunlin.node.packet.workers;

import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.RelayDrain;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.tcp.sockets.internal.PendingStreams;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Chooses the event loop for each kind of host socket, and starts it on first use. Thread-safe. */
public final class HostLoops implements AutoCloseable {
    private final NodeEnvironment env;
    private final DataPaths dataPaths;
    private final FilteredSockets filtered = new FilteredSockets();
    private final RelayDrain relays;

    // Guarded by this.
    private final Map<DataPath, WorkerLoop> workerLoops = new HashMap<>();
    private @Nullable HostSockets hostSockets;

    /** When the node began to close, or null if it has not. */
    private volatile @Nullable Long closingSince;

    public HostLoops(NodeEnvironment env, DataPaths dataPaths, Settings settings) {
        Duration timeout = settings.has(NodeSettings.DRAIN_TIMEOUT) ? settings.get(NodeSettings.DRAIN_TIMEOUT) : null;
        this.relays = new RelayDrain(env.name(), timeout, env.nanoClock(), env.errors());
        this.env = env;
        this.dataPaths = dataPaths;
    }

    /** Returns the portable loop, which serves the egress gateway and published UDP and SCTP ports. */
    public synchronized HostSockets hostSockets() throws IOException {
        if (hostSockets == null) {
            hostSockets = HostSockets.start(env.name(), dataPaths::callInNamespace, env.nanoClock(), env.errors());
            hostSockets.filterWith(filtered);
        }
        return hostSockets;
    }

    public RelayDrain relays() {
        return relays;
    }

    public FilteredSockets filtered() {
        return filtered;
    }

    /**
     * Returns the loop for published TCP ports. On Linux, it runs on the worker that sends the ingress endpoint's packets.
     *
     * @param ingress the name of the ingress endpoint
     */
    public synchronized EventLoop forTcpPorts(String ingress) throws IOException {
        DataPath path = Devices.pathOf(ingress, dataPaths.all());
        if (!path.isNative()) {
            return hostSockets();
        }
        WorkerLoop loop = workerLoops.get(path);
        if (loop == null) {
            loop = path.addLoop(env.errors());
            workerLoops.put(path, loop);
        }
        return loop;
    }

    /** Starts a loop of the same kind as {@link #forTcpPorts} on a thread of its own. The caller must close it. */
    public EventLoop startForWarmUp() throws IOException {
        return dataPaths.all().getFirst().isNative()
                ? WorkerLoop.standalone("warm-up", env.nanoClock(), env.errors())
                : HostSockets.start("warm-up", HostSockets.NamespaceRunner.CURRENT, env.nanoClock(), env.errors());
    }

    /**
     * Takes the first step of closing the node: waits for the relayed streams that need its networks.
     *
     * @param ofEndpoints the streams of the node's endpoints
     */
    public void drain(List<PendingStreams> ofEndpoints) {
        closingSince = env.nanoClock().getAsLong();
        relays.awaitInbound(started(), EventLoop::handlers, ofEndpoints);
    }

    /**
     * Waits for the streams to the outside when the JVM exits.
     *
     * @param fillRelays runs first, and waits until the node's own sockets have passed their data on
     */
    public void deliverBeforeExit(Runnable fillRelays) {
        long began = env.nanoClock().getAsLong();
        fillRelays.run();
        relays.awaitBeforeExit(started(), env.nanoClock().getAsLong() - began);
    }

    private synchronized List<EventLoop> started() {
        var all = new ArrayList<EventLoop>(workerLoops.values());
        if (hostSockets != null) {
            all.add(hostSockets);
        }
        return all;
    }

    /** Waits for the relays that are delivering a stream to the outside, and then closes all sockets. */
    @Override
    public synchronized void close() {
        Long since = closingSince;
        relays.awaitOutbound(started(), since == null ? 0 : env.nanoClock().getAsLong() - since);
        started().forEach(EventLoop::close);
        filtered.close();
    }
}
