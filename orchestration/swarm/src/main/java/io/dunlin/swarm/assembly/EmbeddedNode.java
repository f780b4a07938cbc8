package io.dunlin.swarm.assembly;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Resources;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.TaskRunner;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Bundles an overlay node with its network reconciler and its swarm agent, so that an application can start and close
 * them together. Thread-safe.
 */
public final class EmbeddedNode implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(EmbeddedNode.class);

    private final OverlayNode node;
    private final SwarmAgent.Settings settings;
    private final NetworkReconciler reconciler;
    private final SwarmAgent agent;

    private final Resources resources;

    public interface AgentFactory {
        SwarmAgent start(OverlayNode node, NetworkReconciler reconciler, SwarmAgent.Settings settings);
    }

    /**
     * Starts the swarm agent, and takes ownership of the node and the membership.
     *
     * @param membership the node's connection to its swarm, which is closed after the node
     */
    public EmbeddedNode(Closeable membership, OverlayNode node, AgentFactory agents, SwarmAgent.Settings settings) {
        var reconcileLoop = new ReconcileLoop(node.supervisor());
        var queuedLog = new QueuedLog(settings.log());
        Consumer<String> reconcilerLog = settings.log() instanceof DefaultListener ? settings.log() : queuedLog;
        this.node = node;
        this.settings = settings;
        this.reconciler = NetworkReconciler.shared(node, reconcileLoop, reconcilerLog);
        this.agent = agents.start(node, reconciler, settings);
        this.resources = new Resources(queuedLog, membership, node::close, reconcileLoop::close, agent::close);
        if (settings.publishesPorts()) {
            node.health()
                    .include(() -> reconcileLoop.waiting().stream()
                            .map(each -> new Problem(Problem.WAITING, each.what(), each.why()))
                            .toList());
        }
    }

    /** Starts the {@linkplain NodeExtension node extensions} that the task runners require. */
    public synchronized void startExtensions(Path directory) throws IOException {
        for (TaskRunner runner : settings.runners()) {
            if (runner instanceof NodeExtension extension) {
                resources.add(extension.startOn(node, reconciler, agent.networks(), directory, settings.log()));
            }
        }
    }

    public OverlayNode node() {
        return node;
    }

    public SwarmAgent agent() {
        return agent;
    }

    public Swarm swarm() {
        return agent.swarm();
    }

    /**
     * Returns the named network for use by the application, joining the network first if necessary. The network stays
     * open until the application closes it.
     */
    public OverlayNetwork network(String name) {
        return reconciler.claim(name);
    }

    /** Stops the tasks and closes all resources, even if one of the steps fails. Idempotent. */
    @Override
    public void close() throws IOException {
        closeAfter(agent::stopTasks);
    }

    /** Closes all resources, but leaves the tasks running for the next node on this host to adopt. Idempotent. */
    public void closeWithoutStoppingTasks() throws IOException {
        node.peers().expectRestart();
        closeAfter(agent::releaseTasks);
    }

    /** Like {@link #close}, for a node that has left its swarm. Also deletes the logs of its tasks. */
    public void closeAfterLeaving() throws IOException {
        closeAfter(agent::removeTasks);
    }

    private synchronized void closeAfter(Closeable tasks) throws IOException {
        if (resources.isClosed()) {
            return;
        }
        try {
            tasks.close();
        } catch (InterruptedIOException e) {
            LOG.warn(settings.log(), String.valueOf(e.getMessage()));
        } finally {
            resources.close();
        }
    }
}
