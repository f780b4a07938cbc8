package io.dunlin.node.state.services;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.local.PrivateFile;
import io.dunlin.node.state.services.PolicyFile.Network;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's gossiped policies in a {@linkplain PolicyFile file}, so that a restart does not open its backends.
 * Thread-safe.
 * <ol>
 *   <li>{@link #load} reads the file before the node starts.
 *   <li>{@link #restore} gives a network its policies before it has endpoints.
 *   <li>{@link #save} records a change in memory, so it may be called under the node's lock.
 *   <li>A background thread writes the file, and retries until it succeeds. Meanwhile, {@link LossMarkers} tell a later
 *       run which policies the file lacks.
 * </ol>
 *
 * <p>Leaving a network keeps its policies, because a node also leaves its networks when it shuts down.
 */
public final class PolicyStore {
    private static final PrintableLog LOG = PrintableLog.of(PolicyStore.class);

    /** Beyond this number of networks, the detached one whose policies changed longest ago is forgotten. */
    static final int MAX_NETWORKS = 1024;

    private static final int MAX_FILE_BYTES = 256 << 20;
    private static final long RETRY_MILLIS = 1000;

    private final @Nullable Path file;
    private final @Nullable LossMarkers markers;
    private final String cluster;
    private final Supervisor supervisor;

    /** Serializes writes. It is acquired before this object's monitor, which is never held during I/O. */
    private final Object writeLock = new Object();

    /** The file's content. Guarded by the write lock. */
    private Map<Network, Map<String, PolicyRevision>> written = Map.of();

    // Guarded by this.
    private final SequencedMap<Network, Map<String, PolicyRevision>> networks = new LinkedHashMap<>();
    private final Set<Network> attached = new HashSet<>();
    private long changes;
    private long writtenChanges;
    private boolean hasWriter;
    private boolean isClosed;
    private @Nullable String failure;

    private PolicyStore(@Nullable Path file, String cluster, Supervisor supervisor) throws IOException {
        this.supervisor = supervisor;
        this.markers = file == null ? null : LossMarkers.load(file);
        this.file = file;
        this.cluster = cluster;
    }

    /**
     * Reads the file, if it exists.
     *
     * @param file the file, or null to store nothing
     * @param cluster identifies the node's cluster; the stored policies of other clusters are kept, but not applied
     * @throws IOException if the file exists but cannot be used, because starting without its rules would open services
     */
    public static PolicyStore load(@Nullable Path file, String cluster, Supervisor supervisor) throws IOException {
        var store = new PolicyStore(file, cluster, supervisor);
        if (file == null || isAbsent(file)) {
            return store;
        }
        try {
            Optional<byte[]> content = new PrivateFile(file, MAX_FILE_BYTES).read();
            if (content.isPresent()) {
                store.networks.putAll(PolicyFile.decode(content.get()));
                store.written = Map.copyOf(store.networks);
            }
            return store;
        } catch (IOException e) {
            throw new IOException(
                    "cannot read the access rules in " + file + ": " + e.getMessage()
                            + "; repair the file, or delete it to start without rules until another node sends them",
                    e);
        }
    }

    private static boolean isAbsent(Path file) throws IOException {
        try {
            var _ = Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
            return false;
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "cannot tell whether " + file + " has access rules, because this user may not enter its"
                            + " directory: change the permissions, or choose another state directory",
                    e);
        } catch (IOException e) {
            if (e instanceof NoSuchFileException || Files.isRegularFile(nearestExisting(file))) {
                return true;
            }
            throw e;
        }
    }

    private static Path nearestExisting(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null || Files.exists(path) ? path : nearestExisting(parent);
    }

    /** Gives a newly attached network its stored policies. The caller must hold the node's lock. */
    public void restore(String network, GossipedPolicies policies) {
        var key = new Network(cluster, network);
        Map<String, PolicyRevision> stored;
        synchronized (this) {
            attached.add(key);
            stored = networks.getOrDefault(key, Map.of());
        }
        policies.restore(stored);
    }

    /** Returns the time of a service's latest revision that could not be stored, in any run, or -1. Lock-free. */
    public long unstoredTime(String network, String service) {
        return markers == null ? -1 : markers.timeOf(new Network(cluster, network), service);
    }

    /** Notes that the node has left a network. */
    public synchronized void detached(String network) {
        attached.remove(new Network(cluster, network));
    }

    /** Schedules a write of a network's policies. The caller must hold the node's lock. */
    public synchronized void save(String network, GossipedPolicies policies) {
        if (markers == null || isClosed) {
            return;
        }
        var key = new Network(cluster, network);
        Map<String, PolicyRevision> revisions = policies.revisions();
        if (!networks.containsKey(key)
                && markers.isEmpty()
                && revisions.values().stream().allMatch(each -> each.policy().isOpen())) {
            return;
        }
        networks.putLast(key, revisions);
        if (networks.size() > MAX_NETWORKS) {
            networks.keySet().stream()
                    .filter(each -> !attached.contains(each))
                    .findFirst()
                    .ifPresent(networks::remove);
        }
        changes++;
        if (!hasWriter) {
            supervisor.complete("dunlin-policy-writer", this::writeUntilCurrent);
            hasWriter = true;
        }
    }

    private void writeUntilCurrent() {
        do {
            flush();
        } while (awaitNextWrite());
    }

    @SuppressWarnings("WaitNotInLoop") // a spurious wakeup only retries earlier
    private synchronized boolean awaitNextWrite() {
        if (failure != null && !isClosed) {
            try {
                wait(RETRY_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                hasWriter = false;
                return false;
            }
        }
        hasWriter = !isClosed && writtenChanges != changes;
        return hasWriter;
    }

    /** Writes the pending changes. A failure shows in {@link #failure}. Must not be called under the node's lock. */
    public void flush() {
        synchronized (writeLock) {
            long target;
            Map<Network, Map<String, PolicyRevision>> snapshot;
            synchronized (this) {
                if (file == null || markers == null || isClosed || writtenChanges == changes) {
                    return;
                }
                target = changes;
                snapshot = new LinkedHashMap<>(networks);
            }
            boolean wasInterrupted = Thread.interrupted(); // A pending interrupt would close the file's channel.
            try {
                write(file, PolicyFile.encode(snapshot));
                written = snapshot;
                markers.clear(snapshot);
                succeeded(target);
            } catch (IOException | UnsupportedOperationException e) {
                failed(e, mark(markers, snapshot));
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /**
     * Writes the file as it is, to prove that a change can be stored. Must not be called under the node's lock.
     *
     * @throws IllegalStateException if there is no file, or it cannot be written
     */
    public void requireWritable() {
        if (file == null) {
            throw new IllegalStateException(
                    "this node has no state directory, so it would forget the access rules when it"
                            + " restarts: run the command on a node that has one, start this JVM with the option state=DIR, or give it"
                            + " its own rules with the option allow-from");
        }
        synchronized (writeLock) {
            Map<Network, Map<String, PolicyRevision>> snapshot;
            synchronized (this) {
                if (isClosed) {
                    throw new IllegalStateException("the node is closed");
                }
                snapshot = new LinkedHashMap<>(networks);
            }
            try {
                write(file, PolicyFile.encode(snapshot));
            } catch (IOException | UnsupportedOperationException e) {
                throw new IllegalStateException(
                        "cannot store the access rules in " + file + " (" + e
                                + "), so they have not been changed: make the"
                                + " directory writable, free disk space, or run the command on another node",
                        e);
            }
        }
    }

    private static void write(Path file, byte[] content) throws IOException {
        if (content.length > MAX_FILE_BYTES) {
            throw new IOException("the rules exceed the maximum of " + MAX_FILE_BYTES + " bytes");
        }
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            PrivateFiles.createDirectories(directory);
        }
        new PrivateFile(file, MAX_FILE_BYTES).write(content);
    }

    private synchronized void succeeded(long target) {
        writtenChanges = target;
        failure = null;
    }

    /** Marks the revisions that the file lacks, and returns what a restart would do to them. */
    private String mark(LossMarkers markers, Map<Network, Map<String, PolicyRevision>> snapshot) {
        try {
            markers.mark(snapshot, written);
            return "after a restart, the changed services would stay closed until another node sends their rules";
        } catch (IOException | UnsupportedOperationException e) {
            return "a restart would lose their latest changes (" + e + ")";
        }
    }

    private void failed(Exception cause, String afterRestart) {
        String message = "cannot store the access rules in " + file + " (" + cause + "): they are enforced, but "
                + afterRestart + "; make the directory writable, or free disk space";
        boolean isFirst;
        synchronized (this) {
            isFirst = failure == null;
            failure = message;
        }
        if (isFirst) {
            LOG.warn("{}", message);
        }
    }

    /** Returns why the file is out of date, if the last write failed. */
    public synchronized Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Writes the pending changes, and stops writing. Must not be called under the node's lock. */
    public void close() {
        synchronized (writeLock) {
            flush();
            synchronized (this) {
                isClosed = true;
                notifyAll();
            }
        }
    }
}
