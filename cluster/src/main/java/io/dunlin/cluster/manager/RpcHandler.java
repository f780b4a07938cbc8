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

/** Serves the RPCs that a manager gets on one connection. None runs before the {@link Authorizer} has allowed it. */
final class RpcHandler implements RpcServer.Callee {
    /** How long a node waits for news before it asks again: less than a connection may be silent. */
    private static final Duration WATCHED = Duration.ofSeconds(20);

    private static final byte[] NOTHING = new byte[0];

    /** Calls that wait and then return keys. A node that is removed or locked out meanwhile must not get those. */
    private static final Set<RpcMethod> AUTHORIZED_TWICE =
            Set.of(RpcMethod.RENEW, RpcMethod.SECRET, RpcMethod.ROOT_KEY);

    private final Office office;
    private final Authorizer authorizer;

    /** The parts of a manager that its answers need. */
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
            return Optional.empty(); // it may still join, or renew its certificate, and else hears why not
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
                authorizer.requireOwnKey(shown); // a rotation may have begun; a removed node still gets its empty view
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
                    throw new IOException("this manager is stopped"); // the caller then reports it as unreachable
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

    // ------------------------------------------------------------------ what it asks for

    /** @param since a node that has heard of more than this manager has to ask another one */
    private byte[] watch(String node, long since, byte[] known, long life, boolean wantsAllocations)
            throws IOException {
        if (since > 0
                && office.swarm.read(state ->
                        office.consensus.applied() >= since && state.node(node).isEmpty())) {
            throw new Refused("node " + node + " is no part of this swarm"); // it joined after a restored backup
        }
        if (office.swarm.read(_ -> office.lives.isCopy(node, life))) {
            throw new Refused("node " + node + " runs twice, and this one came later: its files are a copy. Stop it,"
                    + " remove its state directory, and join anew");
        }
        if (office.consensus.leader().isEmpty()) {
            throw new IOException("this manager follows no leader: others may know more");
        }
        CompletableFuture<Assignments> news = office.swarm.read(state -> office.consensus.applied() < since
                ? CompletableFuture.<Assignments>failedFuture(new IOException("this manager is behind"))
                : office.watches.next(state, node, known, wantsAllocations));
        byte[] now = new byte[0];
        try {
            now = news.get(WATCHED.toMillis(), TimeUnit.MILLISECONDS).toBytes(known);
        } catch (TimeoutException e) {
            news.cancel(false); // nothing new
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

    /** @param since the index of the node's news: a manager that is behind may not know of its task yet */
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
                    "network " + network + " not found: \"overlay-node network create\" makes it, on a manager");
        }
        return found.get().toBytes();
    }

    /** The state is looked at first: a manager that knows of the demotion knows who voted before it. */
    private boolean isNeeded(Peer peer) throws IOException {
        boolean isSeated = office.swarm.read(state -> state.node(peer.node())
                .filter(node -> node.seat() == peer.seat())
                .isPresent());
        return isSeated || office.consensus.needs(peer);
    }

    /**
     * Nodes send their own requests to any manager, and managers forward them to the leader. What only a manager may
     * request is never forwarded: the leader has to authenticate its sender, as its state is the only current one.
     */
    private Outcome decide(Optional<X509Certificate> shown, Request received) throws IOException {
        Subject subject = authorizer.subject(shown);
        boolean isForwarded = !received.asker().equals(subject.node());
        if (isForwarded) {
            authorizer.requireManager(shown);
        }
        // The sender's clock is ignored, because the state's time never goes back.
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
