package io.dunlin.cluster.manager;

import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.cluster.raft.CorruptLogException;
import io.dunlin.cluster.state.NodeView;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the local manager when the node is promoted, and stops it when the node is demoted. If the manager's files are
 * corrupt, the node runs as a worker until the files are repaired or the node gets a new Raft ID. Reconciliation is
 * confined to one thread; any thread may call the getters.
 */
final class RoleReconciler implements Closeable {
    /** The interval at which corrupt files are checked again, because an operator may have restored them. */
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Duration REPAIR_SHOWN_FOR = Duration.ofMinutes(5);

    private final Supplier<Manager.Setup> setup;
    private final Worker worker;
    private final LastRaftId lastRaftId;
    private final Host host;
    private volatile @Nullable Manager manager; // written while holding this
    private boolean isClosed; // guarded by this
    private volatile @Nullable Corruption corruption;
    private volatile @Nullable Repair repair;
    private int recordedRaftId;

    /**
     * Corruption that was detected in the manager's files.
     *
     * @param raftId the Raft ID that the corrupt files belong to; 0 if it is unknown
     */
    private record Corruption(CorruptLogException finding, int raftId, long recheckAt) {}

    private record Repair(String text, long shownUntil) {}

    /**
     * Creates the reconciler, optionally with a manager that is already running.
     *
     * @param setup supplies the configuration each time a manager is started, because the host's address may change
     * @param worker the worker of the same node
     */
    RoleReconciler(Supplier<Manager.Setup> setup, Worker worker, LastRaftId lastRaftId, @Nullable Manager manager) {
        this.setup = setup;
        this.worker = worker;
        this.lastRaftId = lastRaftId;
        this.host = setup.get().host();
        this.manager = manager;
    }

    Optional<Manager> manager() {
        return Optional.ofNullable(manager);
    }

    Optional<CorruptLogException> corruption() {
        return Optional.ofNullable(corruption).map(Corruption::finding);
    }

    /**
     * Returns a status message about the manager's files. The message describes either a corrupt file and how to
     * recover, or a recent repair. Returns an empty string if there is nothing to report.
     */
    String problem() {
        Optional<CorruptLogException> finding = corruption();
        Optional<NodeView> view = worker.view();
        if (finding.isPresent() && view.isPresent()) {
            return "this node cannot start its manager: "
                    + ManagerDirectory.describe(directory(), finding.get(), view.get());
        }
        Repair done = repair;
        return done == null || host.isExpired(done.shownUntil()) ? "" : done.text();
    }

    private Path directory() {
        return setup.get().directory();
    }

    /** Starts the manager from the node's files, if they exist and are intact. */
    void resume() throws IOException {
        try {
            ManagerDirectory.Checked checked = ManagerDirectory.check(setup.get(), worker.assignments());
            if (!checked.repair().isEmpty()) {
                repair = new Repair(checked.repair(), host.deadline(REPAIR_SHOWN_FOR));
            }
            if (checked.hasManager()) {
                install(Manager.resume(setup.get()));
            } else {
                requireUnused(raftIdInView());
                corruption = null;
            }
        } catch (CorruptLogException e) {
            recordCorruption(e);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            // A state that is too large for the heap must not keep the node from running its workloads.
            if (e.getCause() instanceof BindException) {
                throw e; // The port or address is wrong, and the files are intact.
            }
            recordCorruption(new CorruptLogException("", "cannot be loaded: " + e));
        }
    }

    private int raftIdInView() {
        return worker.view().map(NodeView::raftId).orElse(0);
    }

    private void requireUnused(int raftId) throws IOException {
        if (raftId > 0 && raftId == lastRaftId.read()) {
            throw new CorruptLogException("", "has lost its files");
        }
    }

    private void recordCorruption(CorruptLogException finding) throws IOException {
        Corruption before = corruption;
        int raftId =
                before != null && before.raftId() > 0 ? before.raftId() : Math.max(lastRaftId.read(), raftIdInView());
        corruption = new Corruption(finding, raftId, host.deadline(before == null ? Duration.ZERO : RECHECK_INTERVAL));
    }

    /** Starts or stops this node's manager to match the role assigned in the node's view of the cluster state. */
    void reconcile(NodeView view) throws IOException {
        Manager current = manager;
        if (current != null && view.raftId() != current.raftId() && isOutdated(current, view)) {
            stopManager();
            clearRaftId();
            MembershipFiles.ofManager(directory()).delete();
            // Once a manager knows the leader, its Raft vote file is on disk, so its Raft ID can be recorded as used.
        } else if (current != null && current.leader().isPresent()) {
            recordRaftId(current.raftId());
        }
        Corruption known = corruption;
        if (known != null) {
            recover(known, view);
        }
        if (manager == null && corruption == null && view.raftId() > 0) {
            promote(view);
        }
    }

    /** Returns whether {@link #reconcile} has nothing left to do for this view. */
    synchronized boolean hasConverged(NodeView view) {
        Manager current = manager;
        if (corruption != null) {
            return false;
        }
        return current == null
                ? view.raftId() == 0
                : current.raftId() == view.raftId() && current.raftId() == recordedRaftId;
    }

    private void recover(Corruption known, NodeView view) throws IOException {
        if (view.raftId() == 0 || known.raftId() > 0 && view.raftId() > known.raftId()) {
            // The corrupt files can be deleted, because no other manager relies on the votes and log entries of the old
            // Raft ID.
            MembershipFiles.ofManager(directory()).delete();
            corruption = null;
        } else if (host.isExpired(known.recheckAt())) {
            recordCorruption(known.finding());
            resume();
            if (corruption()
                            .filter(each -> each.file().equals(ManagerDirectory.ROOT))
                            .isPresent()
                    && view.managers().size() > 1) {
                promote(view); // Fetch the root CA's key from the other managers, and keep the Raft log.
            }
        }
    }

    private void promote(NodeView view) throws IOException {
        try {
            if (corruption == null) {
                requireUnused(view.raftId());
            }
            Member member = worker.renew();
            if (member.isManager()) {
                install(member.startManager(setup.get()));
            }
        } catch (CorruptLogException e) {
            recordCorruption(e);
        }
    }

    /**
     * Returns whether the running manager must be stopped because its Raft ID is obsolete. A Raft ID newer than the one
     * in {@code view} is not obsolete, because the worker's view may be stale. A demoted manager keeps running as long
     * as the other managers need its vote.
     */
    private boolean isOutdated(Manager local, NodeView view) throws IOException {
        return local.raftId() < view.raftId() || view.raftId() == 0 && !worker.isNeeded(local.raftId());
    }

    private synchronized void recordRaftId(int raftId) throws IOException {
        if (!isClosed && raftId != recordedRaftId) {
            lastRaftId.write(raftId);
            recordedRaftId = raftId;
        }
    }

    private synchronized void clearRaftId() throws IOException {
        if (!isClosed) {
            lastRaftId.remove();
            recordedRaftId = 0;
        }
    }

    private synchronized void install(Manager started) throws IOException {
        if (isClosed) {
            started.close();
        } else {
            manager = started;
            corruption = null;
        }
    }

    /** Stops the manager and keeps its files. */
    synchronized void stopManager() throws IOException {
        Manager ended = manager;
        manager = null;
        if (ended != null) {
            ended.close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        stopManager();
    }
}
