package io.dunlin.node.background;

import io.dunlin.gossip.log.PrintableLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The body of a long-lived thread that has no supervisor, in the swarm, the runners and the Docker driver. It starts
 * again if the JVM fails it. A node shares its heap with an application,
 * so any allocation can throw {@link OutOfMemoryError}, including one in a catch block that logs. The failure is
 * therefore reported only after a pause, and the loop restarts once there is enough memory for the report.
 *
 * <p>Other exceptions are the loop's own business: they end the thread, as does an interrupt during the pause.
 */
public final class RestartingLoop implements Runnable {
    private static final PrintableLog LOG = PrintableLog.of(RestartingLoop.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Runnable loop;
    private final Consumer<Throwable> report;

    static {
        LockSupport.parkNanos(0); // Resolving this class on first use would need memory.
    }

    private RestartingLoop(Runnable loop, Consumer<Throwable> report) {
        this.loop = loop;
        this.report = report;
    }

    /** Wraps a loop whose failures are logged, each distinct one once. */
    public static Runnable of(Runnable loop) {
        var logged = new LogOnce();
        return new RestartingLoop(loop, failure -> {
            if (logged.isNew(failure.toString())) {
                LOG.warn("thread {} continues after {}", Thread.currentThread().getName(), failure.toString());
            }
        });
    }

    @Override
    public void run() {
        Throwable failure;
        do {
            try {
                loop.run();
                return;
            } catch (VirtualMachineError e) {
                failure = e;
            } catch (RuntimeException | Error e) {
                if (!(e.getCause() instanceof VirtualMachineError)) {
                    throw e;
                }
                failure = e; // A worker task or a native call wraps what it has caught.
            }
        } while (recover(failure));
    }

    /** Waits until the failure has been reported. Returns false if the thread was told to stop. */
    private boolean recover(Throwable failure) {
        while (true) {
            try {
                LockSupport.parkNanos(PAUSE_NANOS);
                if (Thread.currentThread().isInterrupted()) {
                    return false;
                }
                report.accept(failure);
                return true;
            } catch (VirtualMachineError _) {
                // The heap is still full, and the first failure is reported when it no longer is.
            }
        }
    }
}
