package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Rotates the root CA so that a former manager cannot follow (ADR 36). The new private key never enters the log.
 *
 * <ol>
 *   <li>The manager that was asked creates a root and commits its certificate ({@code ProposeRoot}). From then on a node
 *       id is accepted only with that node's own key.
 *   <li>Every manager fetches the private key from one that has it, stores it, and confirms ({@code HoldsRoot}).
 *   <li>Once a majority has the key, {@code RotateRoot} makes nodes trust both roots. It also replaces the key of the
 *       secrets and the join tokens.
 *   <li>Nodes renew their certificates, and managers confirm that they trust the new root. One that is offline does so
 *       when it returns.
 *   <li>After the last one the state drops the old root, and gossip switches to the keys of the new one.
 * </ol>
 *
 * <p>Each manager runs its part of this on one virtual thread. Thread-safe.
 */
final class RootRotation implements Closeable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** How long a rotation waits for all managers to store the new key, before it settles for a majority. */
    private static final Duration ALL_MANAGERS_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(15);

    private final String self;
    private final ClusterStore store;
    private final RootCaStore roots;
    private final ManagerCredentials identity;
    private final SecretCipher secrets;
    private final AddressBook book;
    private final RpcClient rpc;
    private final Host host;
    private final Thread thread;

    /** The root CA that this manager has created and not stored yet. */
    private volatile Optional<RootCa> created = Optional.empty();

    private volatile String problem = "";

    RootRotation(RpcHandler.Components components, RpcClient rpc, Host host) {
        this.self = components.consensus().identity().self().node();
        this.store = components.store();
        this.roots = components.registrar().roots();
        this.identity = components.identity();
        this.secrets = components.secrets();
        this.book = components.book();
        this.rpc = rpc;
        this.host = host;
        this.thread = Thread.ofVirtual().name("dunlin-root-rotation").start(this::run);
    }

    /** Starts a rotation, and returns once the nodes have been told to renew their certificates. */
    void rotate() throws IOException {
        if (store.read(ClusterState::level) < ClusterState.NODE_KEYS_LEVEL) {
            Manager.require(store.change(new Command.RaiseLevel(ClusterState.NODE_KEYS_LEVEL)));
        }
        if (!roots.nodeKeys().isEnforced()) {
            collectKeys();
        }
        try {
            RootCa next =
                    RootCa.create(store.read(ClusterState::swarm), host.clock().instant(), host.random());
            String certificate = next.certificatePem();
            created = Optional.of(next);
            Manager.require(store.change(new Command.ProposeRoot(certificate)));
            Predicate<ClusterState> isProposed = state -> state.nextRoot().equals(certificate);
            await(
                    ALL_MANAGERS_TIMEOUT,
                    isProposed.and(state -> state.managersWithoutNextRoot().isEmpty()));
            await(MAJORITY_TIMEOUT, isProposed.and(ClusterState::hasMajorityNextRoot));
            Manager.require(store.change(secrets.rotation(next)));
            var _ = store.find(state -> Optional.of(certificate).filter(state.roots()::contains));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot create the swarm's next root CA", e);
        }
    }

    /** Makes all nodes poll again, and waits until the keys that earlier versions issued to them have been recorded. */
    private void collectKeys() throws IOException {
        var _ = store.find(state -> Optional.of(state.level()).filter(level -> level >= ClusterState.NODE_KEYS_LEVEL));
        var _ = store.probe(
                store.read(state -> state.nodes().stream().map(NodeEntry::id).collect(Collectors.toSet())));
        int before;
        do {
            before = roots.nodeKeys().size();
            host.pause(RETRY_INTERVAL.plus(POLL_INTERVAL));
        } while (roots.nodeKeys().size() > before);
    }

    private void await(Duration timeout, Predicate<ClusterState> condition) throws IOException {
        long deadline = host.deadline(timeout);
        while (!store.read(condition::test) && !host.isExpired(deadline)) {
            host.pause(POLL_INTERVAL.dividedBy(5));
        }
    }

    /** Returns why this manager cannot make progress with a rotation; empty if it can. */
    String problem() {
        return problem;
    }

    private void run() {
        try {
            while (true) {
                host.pause(step() ? POLL_INTERVAL : RETRY_INTERVAL);
            }
        } catch (InterruptedIOException e) {
            problem = ""; // The manager was closed.
        }
    }

    private boolean step() {
        try {
            roots.store();
            identity.store();
            if (store.leader().isEmpty()) {
                findMissedCompletion();
            } else {
                new KeyBinder(store).bind(self, identity.key(), identity.key());
                dropAbandonedKey();
                followRotation();
            }
            problem = "";
            return true;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            problem = "this manager cannot update its root CA or its certificate: " + e.getMessage();
            return false;
        }
    }

    /** Discards the key of a proposal that a later one has replaced. This needs a linearizable read. */
    private void dropAbandonedKey() throws IOException {
        if (roots.isAheadOfState()) {
            new ReadBarrier(self, store, host).await();
            roots.dropUnproposedSuccessor();
        }
    }

    /**
     * A root CA whose key this manager has yet to confirm.
     *
     * @param isTrusted whether the rotation has started, as opposed to only having been proposed
     */
    private record PendingRoot(String root, boolean isTrusted) {}

    private Optional<PendingRoot> pendingRoot() throws IOException {
        return store.read(state -> state.managersWithoutNextRoot().contains(self)
                ? Optional.of(new PendingRoot(state.nextRoot(), state.roots().contains(state.nextRoot())))
                : Optional.empty());
    }

    private void followRotation() throws IOException, GeneralSecurityException {
        Optional<PendingRoot> pendingRoot = pendingRoot();
        if (pendingRoot.isEmpty()) {
            return;
        }
        String root = pendingRoot.get().root();
        if (roots.successor(root).isEmpty()) {
            Optional<RootCa> next = obtain(root);
            if (next.isEmpty() && pendingRoot.get().isTrusted()) {
                throw new IOException("no manager that has the key of the new root CA is reachable");
            }
            if (next.isEmpty()) {
                host.pause(RETRY_INTERVAL); // A proposal whose author has failed is harmless, and the next one replaces
                // it.
                return;
            }
            // While the log is replayed, an abandoned proposal must not displace the key of a later one.
            new ReadBarrier(self, store, host).await();
            if (!store.read(ClusterState::nextRoot).equals(root)) {
                return;
            }
            roots.addSuccessor(next.get());
        }
        roots.store();
        identity.store();
        Manager.require(
                store.change(new Command.HoldsRoot(self, root, pendingRoot.get().isTrusted())));
    }

    private Optional<RootCa> obtain(String root) throws IOException, GeneralSecurityException {
        Optional<RootCa> own = created;
        if (own.isPresent() && own.get().hasCertificate(root)) {
            return own;
        }
        byte[] request =
                new ByteWriter().constant(RpcMethod.ROOT_KEY).string(root).toBytes();
        for (InetSocketAddress manager : book.others(self)) {
            try {
                RootCa fetched =
                        RootCa.read(rpc.call(manager, request, CALL_TIMEOUT).string());
                if (fetched.hasCertificate(root)) {
                    return Optional.of(fetched);
                }
            } catch (IOException | MalformedBytes e) {
                // Another manager may have it. The caller reports it if none does.
            }
        }
        return Optional.empty();
    }

    /**
     * Detects a rotation that completed while this manager was offline. Its certificate is no longer trusted, so it
     * cannot learn this through Raft. It checks the other managers' certificates instead: they switch to the new root
     * CA only after the completion.
     */
    private void findMissedCompletion() throws IOException, GeneralSecurityException {
        Optional<RootCa> next = roots.active().successor();
        if (next.isEmpty()) {
            return;
        }
        for (InetSocketAddress manager : book.others(self)) {
            if (servesUnder(manager, next.get())) {
                roots.complete(next.get());
                identity.trust(List.of(next.get().certificatePem()));
                rpc.reset();
                return;
            }
        }
        host.pause(RETRY_INTERVAL);
    }

    private boolean servesUnder(InetSocketAddress manager, RootCa root) {
        try (Link link = Link.connect(manager, identity.tls(), RETRY_INTERVAL)) {
            return link.certificate().filter(root::hasSigned).isPresent();
        } catch (IOException e) {
            return false; // Unreachable managers are reported as a lost quorum.
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            var _ = thread.join(CALL_TIMEOUT); // The thread must not write to a directory that is about to be cleared.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
