package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.rpc.RpcServer;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.WorkerRequests;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Serves a manager's RPCs on one connection. The {@link Authorizer} checks each RPC before it runs. */
final class RpcHandler implements RpcServer.Callee {
    /** The maximum duration of a long poll, which is less than the idle timeout of a connection. */
    private static final Duration WATCHED = Duration.ofSeconds(20);

    private static final byte[] NOTHING = new byte[0];

    /**
     * The RPCs that block and then return keys. They are authorized again afterwards, because the node may have been
     * removed or locked out in the meantime.
     */
    private static final Set<RpcMethod> AUTHORIZED_TWICE =
            Set.of(RpcMethod.RENEW, RpcMethod.SECRET, RpcMethod.ROOT_KEY);

    private final Office office;
    private final Authorizer authorizer;

    /** The components of a manager that serve RPCs. */
    record Office(
            Agreement swarm,
            Consensus consensus,
            Proposer decider,
            Registrar registrar,
            Identity identity,
            Watches watches,
            CloneDetector lives,
            LivenessCheck signs,
            AgentQueries errands,
            Vault vault,
            AddressBook book,
            Clock clock) {}

    RpcHandler(Office office) {
        this.office = office;
        this.authorizer =
                new Authorizer(office.swarm, office.consensus, office.identity, office.registrar.roots(), office.clock);
    }

    @Override
    public Optional<RpcServer.Client> identify(Optional<X509Certificate> shown) {
        try {
            Subject subject = authorizer.subject(shown);
            String node = subject.node();
            return office.consensus.isMember(node) || !office.swarm.read(state -> state.wasRemoved(node))
                    ? Optional.of(new RpcServer.Client(node, subject.role() == Role.MANAGER))
                    : Optional.empty();
        } catch (IOException e) {
            // The caller may still join or renew its certificate; any other RPC is refused with the reason.
            return Optional.empty();
        }
    }

    @Override
    public byte[] answer(Optional<X509Certificate> shown, byte[] question) throws IOException {
        var in = new ByteReader(question);
        RpcMethod call = in.constant(RpcMethod.class);
        authorizer.authorize(call, shown, question);
        byte[] answer = serve(call, shown, in);
        if (AUTHORIZED_TWICE.contains(call)) {
            authorizer.authorize(call, shown, question);
        }
        return answer;
    }

    private byte[] serve(RpcMethod call, Optional<X509Certificate> shown, ByteReader in) throws IOException {
        return switch (call) {
            case JOIN -> office.registrar.join(in).toBytes();
            case RENEW -> office.registrar.renew(shown.orElseThrow(), in.raw()).toBytes();
            case DECIDE -> {
                var out = new ByteWriter();
                Outcome.write(out, decide(shown, Request.read(in.raw())));
                yield out.toBytes();
            }
            case WATCH -> {
                office.registrar.seen(node(shown), shown.orElseThrow());
                byte[] news = watch(node(shown), in.number(), in.raw(), in.number(), !in.isAtEnd() && in.flag());
                // A rotation may have started during the poll. A removed node still gets its empty view.
                authorizer.requireOwnKey(shown);
                yield news;
            }
            case FIND -> find(in.text());
            case NEED ->
                new ByteWriter()
                        .flag(isNeeded(new Peer(node(shown), in.small())))
                        .toBytes();
            case MEET -> {
                office.book.learn(in);
                if (office.swarm.isStopped()) {
                    // The caller then reports this manager as unreachable.
                    throw new IOException("this manager is stopped");
                }
                yield office.book.toBytes();
            }
            case AGREE -> {
                String node = node(shown);
                in.all(ByteReader::raw).forEach(message -> office.consensus.receive(node, message));
                yield NOTHING;
            }
            case HEAR ->
                new ByteWriter()
                        .all(office.signs.here(in.all(ByteReader::text)), ByteWriter::text)
                        .toBytes();
            case CARRY -> {
                office.errands.carry(in.text(), in.raw());
                yield NOTHING;
            }
            case RETURN ->
                new ByteWriter().flag(office.errands.take(node(shown), in)).toBytes();
            case SECRET -> secret(node(shown), in.number(), in.text());
            case ROOT_KEY ->
                new ByteWriter().text(office.registrar.nextRoot(in.text())).toBytes();
            case PING -> NOTHING;
        };
    }

    private String node(Optional<X509Certificate> shown) throws IOException {
        return authorizer.subject(shown).node();
    }

    // ------------------------------------------------------------------ RPC methods

    /**
     * Serves a node's long poll for its assignments.
     *
     * @param since the log index of the node's current assignments; if this manager is behind it, the node must try
     *     another manager
     */
    private byte[] watch(String node, long since, byte[] known, long life, boolean wantsAllocations)
            throws IOException {
        if (since > 0
                && office.swarm.read(state ->
                        office.consensus.applied() >= since && state.node(node).isEmpty())) {
            // The node joined after the backup that was restored.
            throw new Refused("node " + node + " is no part of this swarm");
        }
        if (office.swarm.read(_ -> office.lives.isCopy(node, life))) {
            throw new Refused(
                    "node " + node + " is running twice, and this process is the clone: its files are a copy. Stop it,"
                            + " remove its state directory, and join again");
        }
        if (office.consensus.leader().isEmpty()) {
            throw new IOException("this manager has no leader, so its state may be stale");
        }
        CompletableFuture<Assignments> news = office.swarm.read(state -> office.consensus.applied() < since
                ? CompletableFuture.<Assignments>failedFuture(new IOException("this manager is behind"))
                : office.watches.next(state, node, known, wantsAllocations));
        byte[] now = new byte[0];
        try {
            now = news.get(WATCHED.toMillis(), TimeUnit.MILLISECONDS).toBytes(known);
        } catch (TimeoutException e) {
            news.cancel(false); // Nothing has changed.
        } catch (ExecutionException | CancellationException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        return new ByteWriter()
                .raw(now)
                .bytes(office.book.toBytes())
                .all(office.swarm.read(_ -> office.watches.errands(node)), ByteWriter::raw)
                .toBytes();
    }

    /**
     * Returns the content of a secret for a node.
     *
     * @param since the log index of the node's current assignments; a manager that is behind it may not know of the
     *     task yet
     */
    private byte[] secret(String node, long since, String name) throws IOException {
        if (office.swarm.read(_ -> office.consensus.applied() < since)) {
            throw new IOException("this manager is behind");
        }
        return new ByteWriter().raw(office.vault.open(node, name)).toBytes();
    }

    private byte[] find(String network) throws IOException {
        Optional<NetworkEntry> found = office.swarm.read(state -> state.network(network));
        if (found.isEmpty()) {
            throw new Refused(
                    "network " + network + " not found: create it on a manager with \"overlay-node network create\"");
        }
        return found.get().toBytes();
    }

    /**
     * Returns whether Raft still needs a peer. The state is read first, because a manager that knows of the demotion
     * also knows the voters before it.
     */
    private boolean isNeeded(Peer peer) throws IOException {
        boolean isSeated = office.swarm.read(state -> state.node(peer.node())
                .filter(node -> node.seat() == peer.seat())
                .isPresent());
        return isSeated || office.consensus.needs(peer);
    }

    /**
     * Commits a request. Nodes send their own requests to any manager, which forwards them to the leader. A request
     * that needs the manager role is never forwarded: the leader must authenticate its sender, because only the
     * leader's state is current.
     */
    private Outcome decide(Optional<X509Certificate> shown, Request received) throws IOException {
        Subject subject = authorizer.subject(shown);
        boolean isForwarded = !received.asker().equals(subject.node());
        if (isForwarded) {
            authorizer.requireManager(shown);
        }
        // The sender's clock is ignored, because the time in the state can never be set back.
        Request request = isForwarded ? received : received.at(office.clock.millis());
        if (!WorkerRequests.isOwn(request)
                && (subject.role() == Role.MANAGER || office.swarm.read(state -> state.isManager(subject.node())))) {
            return office.decider.decideHere(request);
        }
        Optional<Outcome> refusal = WorkerRequests.checkForm(request);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        return isForwarded ? office.decider.decideHere(request) : office.decider.decide(request);
    }
}
