package io.dunlin.cli;

import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.lifecycle.NodeHost;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * Stops the daemon of {@code overlay-node run} when a signal arrives, even during startup. The JVM then exits with
 * status 128 plus the signal number.
 * <ol>
 *   <li>The service manager is told that the node is stopping.
 *   <li>The host's tasks are drained and stopped. With live restore, only SIGINT does this, so that a service manager
 *       can tell a stop from a restart by the signal that it sends.
 *   <li>The node closes its sockets. It leaves the cluster, unless workloads wait for its restart.
 * </ol>
 */
final class NodeShutdown {
    private static final int SIGINT_EXIT_CODE = 128 + 2;

    private final NodeHost host;
    private final SystemdNotifier notifier;
    private final Consumer<String> progress;
    private final Consumer<String> onError;
    private final Thread hook = new Thread(this::run, "shutdown");
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean keepsTasks;

    NodeShutdown(NodeHost host, SystemdNotifier notifier, Consumer<String> progress, Consumer<String> onError) {
        this.host = host;
        this.notifier = notifier;
        this.progress = progress;
        this.onError = onError;
    }

    /** Starts to handle signals. */
    void install(boolean hasLiveRestore) {
        keepsTasks = hasLiveRestore;
        if (hasLiveRestore && !Signals.handle("INT", this::exitWithoutTasks)) {
            onError.accept(
                    "cannot install a SIGINT handler, so SIGINT will leave the tasks running: use \"overlay-node swarm stop-tasks\" first");
        }
        Runtime.getRuntime().addShutdownHook(hook);
        host.onFatal(this::exitAfter);
    }

    /** Exits, because nothing probes a daemon's liveness. The hook waits for the failed thread, so another one does it. */
    private void exitAfter(Problem fatal) {
        onError.accept(fatal.subject() + ": " + fatal.detail());
        new Thread(() -> System.exit(ExitCode.FAILED), "exit").start();
    }

    private void exitWithoutTasks() {
        keepsTasks = false;
        System.exit(SIGINT_EXIT_CODE);
    }

    private void run() {
        notifier.stopping();
        try {
            close();
            progress.accept("node " + host.name() + " stopped");
        } catch (IOException e) {
            onError.accept(OneLine.of(e));
        }
        stopped.countDown();
    }

    private void close() throws IOException {
        if (keepsTasks) {
            host.expectRestart();
        } else {
            notifier.extendTimeoutDuring(host::stopTasks);
        }
        host.closeKeepingTasks();
    }

    /** Stops the daemon on the calling thread, unless a signal has interrupted the start and is doing that already. */
    void afterFailedStart() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            return;
        }
        close();
    }

    /** Blocks until a signal has stopped the daemon. */
    void await() throws InterruptedException {
        stopped.await();
    }
}
