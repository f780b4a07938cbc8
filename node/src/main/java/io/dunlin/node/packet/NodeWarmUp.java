package io.dunlin.node.packet;

import io.dunlin.node.edge.mesh.MeshWarmUp;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.packet.workers.HostLoops;
import io.dunlin.node.packet.workers.WarmUp;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.ShutdownSequence;
import java.io.IOException;

/** Runs the code of the data path and of published ports until it is JIT-compiled, or the node is busy or closed. */
public record NodeWarmUp(
        NodeEnvironment env,
        ShutdownSequence shutdown,
        DataPaths dataPaths,
        HostLoops hostLoops,
        Guards guards,
        NodeEncryption encryption) {
    /**
     * The number of received packets at which the JIT warm-up stops, because real traffic triggers compilation anyway.
     * The threshold is high enough to ignore background traffic such as neighbor discovery.
     */
    private static final int BUSY_PACKETS = 1000;

    public boolean dataPath() throws IOException {
        Platform.Loop loop =
                env.platform().openLoop(env.dataPath(), env.config().offloads());
        if (loop == null) {
            return false;
        }
        try (var warmUp = new WarmUp(loop, dataPaths.paths(), guards)) {
            return warmUp.run(this::isBusy, encryption.engineInUse());
        }
    }

    public boolean ports() throws IOException {
        return dataPaths.callOnNewThread("dunlin-port-warm-up", () -> {
            try (var loop = hostLoops.startForWarmUp();
                    var warmUp = new MeshWarmUp(loop, env.nanoClock(), env.entropy())) {
                return warmUp.run(this::isBusy);
            }
        });
    }

    private boolean isBusy() {
        return shutdown.isClosed() || dataPaths.received() > BUSY_PACKETS;
    }
}
