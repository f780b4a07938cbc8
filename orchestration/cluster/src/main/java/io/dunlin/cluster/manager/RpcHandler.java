package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.rpc.RpcServer;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.WorkerRequests;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Serves a manager's RPCs on one connection. The {@link Authorizer} checks each RPC before it runs. */
final class RpcHandler implements RpcServer.Handler {
    /** The maximum duration of a long poll, which is less than the idle timeout of a connection. */
    private static final Duration LONG_POLL_TIMEOUT = Duration.ofSeconds(20);

    private static final byte[] EMPTY = new byte[0];

    /**
     * The RPCs that are authorized a second time, just before the response is sent. These RPCs may block and return key
     * material, and the caller may have been removed or locked out in the meantime.
     */
    private static final Set<RpcMethod> AUTHORIZED_TWICE =
            Set.of(RpcMethod.RENEW, RpcMethod.SECRET, RpcMethod.ROOT_KEY);

    private final Components components;
    private final Authorizer authorizer;

    /** The components of a manager that serve RPCs. */
    record Components(
            ClusterStore store,
            Consensus consensus,
            Proposer proposer,
            Registrar registrar,
            ManagerCredentials identity,
            Watches watches,
            CloneDetector clones,
            LivenessCheck liveness,
            AgentQueries queries,
            SecretCipher secrets,
            AddressBook book,
            Clock clock) {}

    RpcHandler(Components components) {
        this.components = components;
        this.authorizer = new Authorizer(
                components.store,
                components.consensus,
                components.identity,
                components.registrar.roots(),
                components.clock);
    }

    @Override
    public Optional<RpcServer.Client> identify(Optional<X509Certificate> presented) {
        try {
            Subject subject = authorizer.subject(presented);
            String node = subject.node();
            return components.consensus.isMember(node) || !components.store.read(state -> state.wasRemoved(node))
                    ? Optional.of(new RpcServer.Client(node, subject.role() == Role.MANAGER))
                    : Optional.empty();
        } catch (IOException e) {
            // Treat the caller as unauthenticated. It can still join or renew its certificate; any other RPC is
            // rejected with the reason.
            return Optional.empty();
        }
    }

    @Override
    public byte[] handle(Optional<X509Certificate> presented, byte[] request) throws IOException {
        var in = new ByteReader(request);
        RpcMethod call = in.constant(RpcMethod.class);
        authorizer.authorize(call, presented, request);
        byte[] response = serve(call, presented, in);
        if (AUTHORIZED_TWICE.contains(call)) {
            authorizer.authorize(call, presented, request);
        }
        return response;
    }

    private byte[] serve(RpcMethod call, Optional<X509Certificate> presented, ByteReader in) throws IOException {
        return switch (call) {
            case JOIN -> components.registrar.join(in, false).toBytes();
            case JOIN_TEMPORARY -> components.registrar.join(in, true).toBytes();
            case DIAL_BACK -> DialBack.serve(components.registrar.roleOf(in.string()), in);
            case RENEW ->
                components
                        .registrar
                        .renew(presented.orElseThrow(), in.byteArray())
                        .toBytes();
            case MOVE_TO_TOKEN ->
                new ByteWriter()
                        .string(components.registrar.move(node(presented), in.string()))
                        .toBytes();
            case DECIDE -> {
                var out = new ByteWriter();
                Outcome.write(out, commit(presented, Request.read(in.byteArray())));
                yield out.toBytes();
            }
            case WATCH -> {
                components.registrar.recordCertificate(node(presented), presented.orElseThrow());
                byte[] assignments = watch(node(presented), Poll.read(in));
                // Check the key again, because a CA rotation may have started during the long poll. A removed node
                // still receives its final, empty update.
                authorizer.requireOwnKey(presented);
                yield assignments;
            }
            case FIND -> find(authorizer.scope(presented), in.string(), in.int64());
            case LIST_ATTACHABLE ->
                new ByteWriter()
                        .list(attachableNetworks(authorizer.scope(presented)), ByteWriter::string)
                        .toBytes();
            case NEED ->
                new ByteWriter()
                        .bool(isNeeded(new Peer(node(presented), in.int32())))
                        .toBytes();
            case MEET -> {
                components.book.merge(in);
                if (components.store.isStopped()) {
                    // The caller then reports this manager as unreachable.
                    throw new IOException("this manager is stopped");
                }
                yield components.book.toBytes();
            }
            case AGREE -> {
                String node = node(presented);
                in.list(ByteReader::byteArray).forEach(message -> components.consensus.receive(node, message));
                yield EMPTY;
            }
            case HEAR ->
                new ByteWriter()
                        .list(components.liveness.probeLocally(in.list(ByteReader::string)), ByteWriter::string)
                        .toBytes();
            case CARRY -> {
                components.queries.deliver(in.string(), in.byteArray());
                yield EMPTY;
            }
            case RETURN ->
                new ByteWriter()
                        .bool(components.queries.completeAnywhere(node(presented), in.int64(), in.byteArray()))
                        .toBytes();
            case RELAY_REPLY ->
                new ByteWriter()
                        .bool(components.queries.complete(in.string(), in.int64(), in.byteArray()))
                        .toBytes();
            case SECRET -> secret(node(presented), in.int64(), in.string());
            case ROOT_KEY ->
                new ByteWriter()
                        .string(components.registrar.nextRoot(in.string()))
                        .toBytes();
            case PING -> EMPTY;
        };
    }

    private String node(Optional<X509Certificate> presented) throws IOException {
        return authorizer.subject(presented).node();
    }

    // ------------------------------------------------------------------ RPC methods

    /**
     * A node's long poll for its assignments.
     *
     * @param since the Raft log index of the node's current assignments. If this manager has not applied that index
     *     yet, the node must try another manager.
     * @param version their {@linkplain VersionedUpdate version}
     */
    private record Poll(long since, long incarnation, long version, long uptimeNanos) {
        /** Skips the three unused fields. */
        static Poll read(ByteReader in) {
            long since = in.int64();
            var _ = in.byteArray();
            long incarnation = in.int64();
            var _ = in.bool();
            long version = in.int64();
            var _ = in.bool();
            return new Poll(since, incarnation, version, in.int64());
        }
    }

    private byte[] watch(String node, Poll poll) throws IOException {
        long since = poll.since();
        if (since > 0
                && components.store.read(state -> components.consensus.applied() >= since
                        && state.node(node).isEmpty())) {
            // The managers were restored from a backup taken before this node joined.
            throw RejectedException.unknownNode(node);
        }
        if (components.store.read(
                state -> components.clones.isClone(state, node, poll.incarnation(), poll.uptimeNanos()))) {
            throw new RejectedException(
                    RejectionCode.CLONE,
                    "node " + node + " is running twice, and this process is the clone: it started later"
                            + ", from a copy of the node's state. Stop it, remove its state directory, and join again");
        }
        if (components.consensus.leader().isEmpty()) {
            throw new IOException("this manager has no leader, so its state may be stale");
        }
        Optional<VersionedUpdate> update =
                await(since, state -> components.watches.nextUpdate(state, node, poll.version()));
        return new ByteWriter()
                .byteArray(update.map(VersionedUpdate::toBytes).orElse(EMPTY))
                .bytes(components.book.toBytes())
                .list(components.store.read(_ -> components.watches.queries(node)), ByteWriter::byteArray)
                .int64(update.map(VersionedUpdate::version).orElse(poll.version()))
                .toBytes();
    }

    /** Starts a long poll and waits for its result. Returns empty if nothing changes in time. */
    private <T> Optional<T> await(long since, Function<ClusterState, CompletableFuture<T>> start) throws IOException {
        CompletableFuture<T> result = components.store.read(state -> components.consensus.applied() < since
                ? CompletableFuture.<T>failedFuture(new IOException("this manager's replica is out of date"))
                : start.apply(state));
        try {
            return Optional.of(result.get(LONG_POLL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            result.cancel(false);
            return Optional.empty();
        } catch (ExecutionException | CancellationException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /**
     * Returns the content of a secret for a node.
     *
     * @param since the Raft log index of the node's current assignments. A manager that has not applied that index may
     *     not know about the task that uses the secret.
     */
    private byte[] secret(String node, long since, String name) throws IOException {
        requireApplied(since);
        return new ByteWriter()
                .byteArray(components.secrets.decryptForNode(node, name))
                .toBytes();
    }

    private List<String> attachableNetworks(Optional<Scope> scope) throws IOException {
        return components.store.read(state -> state.networks().stream()
                .filter(NetworkEntry::isAttachable)
                .map(NetworkEntry::name)
                .filter(name -> scope.isEmpty() || scope.get().allowsNetwork(name))
                .sorted()
                .toList());
    }

    /** Makes the caller try another manager if this one has not applied a log entry that the caller has seen. */
    private void requireApplied(long index) throws IOException {
        if (components.store.read(_ -> components.consensus.applied() < index)) {
            throw new IOException("this manager's replica is out of date");
        }
    }

    private byte[] find(Optional<Scope> scope, String network, long since) throws IOException {
        requireApplied(since);
        Optional<NetworkEntry> found = components.store.read(state -> state.network(network));
        if (scope.isPresent()
                && !scope.get().allowsNetwork(found.map(NetworkEntry::name).orElse(network))) {
            // The answer is the same whether or not the network exists.
            throw new RejectedException(scope.get().outsideNetwork(network));
        }
        if (found.isEmpty()) {
            throw new RejectedException(
                    RejectionCode.UNKNOWN_NETWORK,
                    "network " + network + " not found: create it on a manager with \"overlay-node network create\"");
        }
        return found.get().toBytes();
    }

    /**
     * Returns whether the Raft group still needs the given peer. The cluster state must be read before the Raft
     * membership. This order ensures that the membership is at least as recent as any demotion seen in the state.
     */
    private boolean isNeeded(Peer peer) throws IOException {
        boolean hasRaftId = components.store.read(state -> state.node(peer.node())
                .filter(node -> node.raftId() == peer.raftId())
                .isPresent());
        return hasRaftId || components.consensus.needs(peer);
    }

    /**
     * Commits a request. Nodes send their own requests to any manager, which forwards them to the leader. A request
     * that needs the manager role is never forwarded: the leader must authenticate its sender, because only the
     * leader's state is current.
     */
    private Outcome commit(Optional<X509Certificate> presented, Request received) throws IOException {
        Subject subject = authorizer.subject(presented);
        boolean isForwarded = !received.sender().equals(subject.node());
        if (isForwarded) {
            authorizer.requireManager(presented);
        }
        // Use this manager's clock instead of the sender's. Time in the cluster state only moves forward, so a
        // timestamp from a fast clock could not be undone.
        Request request = isForwarded ? received : received.at(components.clock.millis());
        if (!WorkerRequests.isOwn(request)
                && (subject.role() == Role.MANAGER
                        || components.store.read(state -> state.isManager(subject.node())))) {
            return components.proposer.commitLocally(request);
        }
        Optional<Outcome> rejection = WorkerRequests.checkForm(request);
        if (rejection.isPresent()) {
            return rejection.get();
        }
        return isForwarded ? components.proposer.commitLocally(request) : components.proposer.commit(request);
    }
}
