package io.dunlin.node.network.endpoints;

import io.dunlin.common.threads.Uninterruptibly;
import io.dunlin.vxlan.io.MemoryDevice;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Closes the devices of detached endpoints. The kernel waits for an RCU barrier of some 20 ms whenever it deletes a
 * device, but concurrent deletions share one (docs/adr/0100). The wait would block a virtual thread's carrier, so it
 * takes place on platform threads.
 */
public final class DeviceTeardown {
    private static final int MAX_THREADS = 32;

    private DeviceTeardown() {}

    /** Returns when all devices are closed, even if the calling thread is interrupted. */
    public static void run(List<Attachment> detached) {
        long slow = detached.stream()
                .filter(endpoint -> !endpoint.isKept() && !(endpoint.device() instanceof MemoryDevice))
                .count();
        run(detached.stream().<Runnable>map(endpoint -> endpoint::closeDevice).toList(), slow);
    }

    /** Runs the actions, of which {@code slow} need a thread of their own. */
    static void run(List<Runnable> closings, long slow) {
        Queue<Runnable> pending = new ConcurrentLinkedQueue<>(closings);
        var threads = new ArrayList<Thread>();
        try {
            while (threads.size() < Math.min(slow, MAX_THREADS)) {
                threads.add(Thread.ofPlatform()
                        .name("dunlin-device-teardown")
                        .daemon()
                        .start(() -> drain(pending)));
            }
        } catch (OutOfMemoryError _) {
            // No further thread can start. The caller closes the rest, and must not fail once all devices are closed.
        } finally {
            threads.forEach(Uninterruptibly::join);
            drain(pending);
        }
    }

    private static void drain(Queue<Runnable> pending) {
        for (Runnable next = pending.poll(); next != null; next = pending.poll()) {
            next.run();
        }
    }
}
