package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.consensus.Consensus;
import io.dunlin.cluster.consensus.Peer;
import io.dunlin.cluster.identity.Certificates;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.identity.Untrusted;
import io.dunlin.cluster.link.Calls;
import io.dunlin.cluster.link.Gate;
import io.dunlin.cluster.link.Link;
import io.dunlin.cluster.link.Refused;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Answers the calls that a manager gets on one connection. */
final class Caller implements Gate.Callee {
    /** The largest frame of a worker: a request with all that a person writes into it. */
    private static final int MOST_BYTES_OF_WORKERS = 1 << 20;

    /** How long a node waits for news before it asks again: less than a connection may be silent. */
    private static final Duration WATCHED = Duration.ofSeconds(20);

    private static final byte[] NOTHING = new byte[0];

    private final Office office;
    private Optional<Subject> known = Optional.empty();

    /** The parts of a manager that its answers need. */
    record Office(
            Agreement swarm,
            Consensus consensus,
            Decider decider,
            Registrar registrar,
            Identity identity,
            Watches watches,
            Lives lives,
            SignsOfLife signs,
            Errands errands,
            Vault vault,
            AddressBook book,
            Clock clock) {}

    Caller(Office office) {
        this.office = office;
    }

    @Override
    public int limit(Optional<X509Certificate> shown) {
        try {
            return who(shown).role() == Role.MANAGER ? Link.MOST_BYTES : MOST_BYTES_OF_WORKERS;
        } catch (IOException e) {
            return 0; // it may still join, or renew its certificate, and else hears why not
        }
    }

    @Override
    public byte[] answer(Optional<X509Certificate> shown, byte[] question) throws IOException {
        var in = new ByteReader(question);
        return switch (in.constant(Calls.class)) {
            case JOIN -> office.registrar.join(in).toBytes();
            case RENEW -> office.registrar.renew(check(shown, true), in.raw()).toBytes();
            case DECIDE -> {
                var out = new ByteWriter();
                Outcome.write(out, decide(member(shown), Request.read(in.raw())));
                yield out.toBytes();
            }
            case WATCH -> {
                String node = member(shown).node();
                office.registrar.seen(node, shown.orElseThrow());
                yield watch(node, in.number(), in.raw(), in.number());
            }
            case FIND -> {
                var _ = member(shown);
                yield find(in.text());
            }
            case NEED ->
                new ByteWriter()
                        .flag(isNeeded(new Peer(member(shown).node(), in.small())))
                        .toBytes();
            case MEET -> {
                requireManager(member(shown));
                office.book.learn(in);
                yield office.book.toBytes();
            }
            case AGREE -> {
                String node = who(shown).node();
                in.all(ByteReader::raw).forEach(message -> office.consensus.receive(node, message));
                yield NOTHING;
            }
            case HEAR -> {
                requireManager(member(shown));
                yield new ByteWriter()
                        .all(office.signs.here(in.all(ByteReader::text)), ByteWriter::text)
                        .toBytes();
            }
            case CARRY -> {
                requireManager(member(shown));
                office.errands.carry(in.text(), in.raw());
                yield NOTHING;
            }
            case RETURN ->
                new ByteWriter()
                        .flag(office.errands.take(member(shown).node(), in))
                        .toBytes();
            case SECRET -> secret(member(shown).node(), in.number(), in.text());
            case PING -> NOTHING;
        };
    }

    // ------------------------------------------------------------------ who it is

    /** Connections outlive a node's removal. */
    private Subject member(Optional<X509Certificate> shown) throws IOException {
        Subject subject = who(shown);
        requireNotRemoved(subject.node());
        return subject;
    }

    private void requireNotRemoved(String node) throws IOException {
        if (office.swarm.read(state -> state.wasRemoved(node))) {
            throw Refused.removed(node);
        }
    }

    /** Asks the state, not the certificate, which is renewed some time after a promotion or demotion. */
    private void requireManager(Subject subject) throws IOException {
        boolean isManager = office.swarm.read(state -> state.node(subject.node())
                .filter(node -> node.role() == Role.MANAGER)
                .isPresent());
        if (!isManager) { // or this manager has not heard yet that it is one: it asks again
            throw new IOException("node " + subject.node() + " is no manager");
        }
    }

    private Subject who(Optional<X509Certificate> shown) throws IOException {
        if (known.isEmpty()) {
            known = Optional.of(check(shown, false));
        }
        return known.get();
    }

    private Subject check(Optional<X509Certificate> shown, boolean mayBeExpired) throws IOException {
        if (shown.isEmpty()) {
            throw new Refused("only nodes of this swarm may ask for that, and this one shows no certificate");
        }
        try {
            Subject subject =
                    Certificates.check(shown.get(), office.identity.roots(), mayBeExpired, office.clock.instant());
            requireNotRemoved(subject.node());
            return subject;
        } catch (Untrusted e) {
            throw new Refused(String.valueOf(e.getMessage()));
        }
    }

    // ------------------------------------------------------------------ what it asks for

    /** @param since a node that has heard of more than this manager has to ask another one */
    private byte[] watch(String node, long since, byte[] known, long life) throws IOException {
        if (office.swarm.read(_ -> office.lives.isCopy(node, life))) {
            throw new Refused("node " + node + " runs twice, and this one came later: its files are a copy. Stop it,"
                    + " remove its state directory, and join anew");
        }
        if (office.consensus.leader().isEmpty()) {
            throw new IOException("this manager follows no leader: others may know more");
        }
        CompletableFuture<News> news = office.swarm.read(state -> office.consensus.applied() < since
                ? CompletableFuture.<News>failedFuture(new IOException("this manager is behind"))
                : office.watches.next(state, node, known));
        byte[] now = new byte[0];
        try {
            now = news.get(WATCHED.toMillis(), TimeUnit.MILLISECONDS).toBytes();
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

    /** Nodes ask for themselves; managers pass on what others asked them for. What each may change, the state knows. */
    private Outcome decide(Subject subject, Request request) throws IOException {
        if (request.asker().equals(subject.node())) {
            // A worker's clock is no part of it: the state's time never goes back
            return office.decider.decide(request.at(office.clock.millis()));
        }
        requireManager(subject);
        return office.decider.decideHere(request);
    }
}
