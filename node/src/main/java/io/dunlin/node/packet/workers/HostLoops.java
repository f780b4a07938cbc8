package io.dunlin.node.packet.workers;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Chooses the event loop for each kind of host socket, and starts it on first use. Thread-safe. */
public final class HostLoops implements AutoCloseable {
    private final String node;
    private final DataPaths dataPaths;
    private final LongSupplier nanoClock;
    private final ErrorLog errors;

    // Guarded by this.
    private final Map<DataPath, WorkerLoop> workerLoops = new HashMap<>();
    private @Nullable HostSockets hostSockets;

    public HostLoops(String node, DataPaths dataPaths, LongSupplier nanoClock, ErrorLog errors) {
        this.node = node;
        this.dataPaths = dataPaths;
        this.nanoClock = nanoClock;
        this.errors = errors;
    }

    /** Returns the portable loop, which serves the egress gateway and published UDP and SCTP ports. */
    public synchronized HostSockets hostSockets() throws IOException {
        if (hostSockets == null) {
            hostSockets = HostSockets.start(node, dataPaths::callInNamespace, nanoClock, errors);
        }
        return hostSockets;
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
            loop = path.addLoop(errors);
            workerLoops.put(path, loop);
        }
        return loop;
    }

    /** Starts a loop of the same kind as {@link #forTcpPorts} on a thread of its own. The caller must close it. */
    public EventLoop startForWarmUp() throws IOException {
        return dataPaths.all().getFirst().isNative()
                ? WorkerLoop.standalone("warm-up", nanoClock, errors)
                : HostSockets.start("warm-up", HostSockets.NamespaceRunner.CURRENT, nanoClock, errors);
    }

    @Override
    public synchronized void close() {
        workerLoops.values().forEach(WorkerLoop::close);
        if (hostSockets != null) {
            hostSockets.close();
        }
    }
}
