package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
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
 * Rotates the root CA in a way that locks out former managers (ADR 36). The new private key never enters the Raft log.
 * <ol>
 *   <li>The manager that receives the request creates a new root CA and commits its certificate ({@code ProposeRoot}).
 *       From then on, a node ID is accepted only with that node's own key.
 *   <li>Every manager fetches the private key from a manager that has it, stores it, and confirms that it has done so
 *       ({@code HoldsRoot}).
 *   <li>Once a majority has the key, {@code RotateRoot} makes nodes trust both root CAs. It also replaces the
 *       encryption key for secrets and the join tokens.
 *   <li>Nodes renew their certificates, and managers confirm that they trust the new root CA. Offline nodes do so when
 *       they return.
 *   <li>After the last node has done so, the old root CA is removed from the cluster state, and gossip switches to keys
 *       derived from the new root CA.
 * </ol>
 *
 * <p>Each manager runs its part of the rotation on one thread. Thread-safe.
 */
final class RootRotation implements Closeable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** How long a CA rotation waits for all managers to store the new key before it proceeds with only a majority. */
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
    private final RoundTimer timer;
    private final Loop loop;

    /** The new root CA that this manager has generated but not yet persisted. */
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
        this.timer = new RoundTimer(host);
        store.stateListeners().addObserver(timer::wake);
        this.loop = host.supervisor()
                .loop("dunlin-root-rotation", Loop.OnFailure.RESTART, new Rounds(this::runRound, this::awaitRound));
        loop.start();
    }

    /** Starts a rotation, and returns once the nodes have been told to renew their certificates. */
    void rotate() throws IOException {
        // Keys are recorded only in a swarm that has been raised, so the proposal below would raise it too late.
        Manager.require(store.raiseLevel());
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

    /**
     * Triggers a poll from every node, and waits until the public keys that do not match their node's ID are recorded.
     * A node can have such a key if its certificate was renewed below format level 6.
     */
    private void collectKeys() throws IOException {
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

    /** Returns the error that is blocking the CA rotation on this manager, or an empty string if there is none. */
    String problem() {
        return problem;
    }

    private void awaitRound() throws InterruptedIOException {
        boolean hasSucceeded = problem.isEmpty();
        timer.await(hasSucceeded ? POLL_INTERVAL : RETRY_INTERVAL, hasSucceeded && hasConverged());
    }

    /** Returns whether only a change of the state or of the leader can give this manager more to do. */
    private boolean hasConverged() {
        try {
            return store.leader().isPresent()
                    && !roots.isAheadOfState()
                    && pendingRoot().isEmpty();
        } catch (IOException | RuntimeException _) {
            return false; // The next round runs into the same failure and reports it.
        }
    }

    private void runRound() {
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
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            problem = "this manager cannot update its root CA or its certificate: " + e.getMessage();
        }
    }

    /**
     * Discards the private key of a proposed root CA if a later proposal has superseded it. A linearizable read is
     * needed to be sure that the proposal was superseded.
     */
    private void dropAbandonedKey() throws IOException {
        if (roots.isAheadOfState()) {
            new ReadBarrier(self, store, host).await();
            roots.dropUnproposedSuccessor();
        }
    }

    /**
     * A new root CA that is waiting for this manager to confirm possession of its private key.
     *
     * @param isTrusted true if the rotation has started, false if it has only been proposed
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
                // The proposing manager may have failed. That is harmless: the next proposal supersedes this one.
                host.pause(RETRY_INTERVAL);
                return;
            }
            // Catch up first, so that an abandoned proposal seen during Raft log replay does not overwrite the key of a
            // later proposal.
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
            } catch (IOException | MalformedBytesException e) {
                // Try the next manager. The caller reports an error if no manager has the key.
            }
        }
        return Optional.empty();
    }

    /**
     * Detects a CA rotation that completed while this manager was offline. This manager's certificate is no longer
     * trusted, so it cannot learn of the completion through Raft. Instead, it checks the other managers' certificates,
     * which are issued by the new root CA only after the rotation has completed.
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
        loop.stop();
        timer.close();
        try {
            // Wait for the thread, so that it does not write to a data directory that is about to be deleted.
            var _ = loop.thread().join(CALL_TIMEOUT);
            problem = "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
