package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootAuthority;
import io.dunlin.cluster.identity.Seal;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.DiskFiles;
import io.dunlin.cluster.raft.ForceNewCluster;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.raft.Quorum;
import io.dunlin.cluster.raft.Seat;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcServer;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.IpamConfig;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** A manager of a swarm: it decides with the others, lets nodes in, and answers them. */
public final class Manager implements Agreement, Closeable {
    /**
     * How many of MicroRaft's seconds pass in one. It counts in whole ones, and a leader that is gone is missed after two: that is a second here.
     */
    private static final int SPEED = 2;

    private static final Duration BEHIND = Duration.ofSeconds(5);

    /** As Docker's: clocks of hosts may differ by as much. */
    private static final Duration SHORTEST_LIFE = Duration.ofHours(1);

    private static final Duration LONGEST_LIFE = Duration.ofDays(3650);
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Setup setup;
    private final Identity identity;
    private final Roots roots;
    private final DiskFiles files;
    private final PeerLinks peers;
    private final RpcClient calls;
    private final Consensus consensus;
    private final Proposer decider;
    private final Requests requests;
    private final RpcServer gate;
    private final ManagerDiscovery meetings;
    private final LivenessCheck signs;
    private final AgentQueries errands;
    private final Vault vault;
    private final RootRotation rotation;
    private volatile boolean hasCaughtUp;

    /**
     * What a manager runs on.
     *
     * @param name of its node, for people
     * @param directory for its files, and no others
     * @param listen where it listens for nodes and other managers
     * @param advertise the host that others reach it at
     * @param book where managers are
     * @param patience how long a change may wait for a decision before it is refused
     */
    public record Setup(
            String name,
            Path directory,
            InetSocketAddress listen,
            String advertise,
            AddressBook book,
            Host host,
            Duration patience) {}

    private Manager(Setup setup, DiskFiles files, Credentials credentials, Roots roots, Seat seat)
            throws IOException, GeneralSecurityException {
        Host host = setup.host();
        this.setup = setup;
        this.files = files;
        this.roots = roots;
        this.identity = new Identity(files, credentials, roots, host.clock(), host.random());
        this.requests = new Requests(seat.self().node(), host.clock());
        this.calls = new RpcClient(identity::tls, host.nanoClock());
        this.peers = new PeerLinks(setup.book(), calls, host, identity::endorsement);
        var watches = new Watches(this::news);
        this.consensus = Consensus.start(
                seat,
                new Consensus.Surroundings(
                        host.steady(SPEED),
                        host.random(),
                        new ManagerThread(setup.name(), SPEED),
                        peers,
                        files,
                        (state, concerned) -> {
                            roots.update(state);
                            identity.trust(state.roots());
                            watches.changed(state, concerned);
                        }));
        this.decider = new Proposer(consensus, setup.book(), calls, host, setup.patience());
        this.signs = new LivenessCheck(consensus, watches, setup.book(), calls, host);
        this.errands = new AgentQueries(consensus, watches, setup.book(), calls, host);
        this.vault = new Vault(this, roots::secretsSeals, host.random());
        var office = new RpcHandler.Office(
                this,
                consensus,
                decider,
                new Registrar(roots, consensus, this, setup.book(), host),
                identity,
                watches,
                new CloneDetector(),
                signs,
                errands,
                vault,
                setup.book(),
                host.clock());
        try {
            this.gate = RpcServer.open(setup.listen(), identity::tls, () -> new RpcHandler(office));
        } catch (IOException e) {
            consensus.end();
            peers.close();
            files.close();
            throw e;
        }
        moved(setup.advertise());
        this.meetings = new ManagerDiscovery(node(), setup.book(), calls, this, host);
        this.rotation = new RootRotation(office, calls, host);
    }

    /** Announces the host's new address, and drops the connections from its old one. */
    void moved(String host) throws IOException {
        setup.book().put(node(), host, address().getPort(), setup.host().clock().millis());
        calls.reset();
    }

    /**
     * Begins a swarm, with this manager alone.
     *
     * @param pools where its networks get subnets from
     * @param dataPathPort the UDP port of nodes that choose none
     * @throws Refused if the pools cannot be
     */
    public static Manager found(Setup setup, IpamConfig pools, int dataPathPort) throws IOException {
        try {
            Host host = setup.host();
            Instant now = host.clock().instant();
            String swarm = Identifiers.next(host.random());
            RootAuthority root = RootAuthority.create(swarm, now, host.random());
            KeyPair keys = Keys.make(host.random());
            byte[] request = Keys.request(keys);
            String node = RootAuthority.node(request);
            X509Certificate certificate = root.sign(
                    request, new Subject(swarm, node, Role.MANAGER), now, RootAuthority.OF_NODE, host.random());
            var credentials = Credentials.of(keys, certificate.getEncoded(), List.of(root.certificatePem()));
            var self = new Peer(node, 1);
            Manager manager = begin(setup, credentials, root, new Seat(swarm, self, self));
            var entry = NodeEntry.of(node, setup.name(), Role.MANAGER, ClusterState.NEWEST_LEVEL, now.toEpochMilli());
            Outcome outcome =
                    manager.change(new Command.Found(swarm, entry, root.certificatePem(), pools, dataPathPort));
            if (outcome instanceof Outcome.Refused refused) {
                manager.close();
                throw new Refused(refused.text());
            }
            return manager;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot make the swarm's root", e);
        }
    }

    /** Begins again with a swarm of which nobody is left but a backup. The nodes that were its managers are workers, if they come back. */
    static Manager restore(Setup setup, Backup backup) throws IOException {
        try {
            Host host = setup.host();
            Instant now = host.clock().instant();
            RootAuthority root = backup.root();
            ClusterState state = backup.state();
            KeyPair keys = Keys.make(host.random());
            byte[] request = Keys.request(keys);
            String node = RootAuthority.node(request);
            require(state.restore(
                    NodeEntry.of(node, setup.name(), Role.MANAGER, ClusterState.NEWEST_LEVEL, now.toEpochMilli())));
            Peer self = state.node(node).map(Peer::of).orElseThrow();
            var subject = new Subject(state.swarm(), node, Role.MANAGER);
            X509Certificate certificate = root.sign(request, subject, now, RootAuthority.OF_NODE, host.random());
            Seat seat;
            try (var files = new DiskFiles(setup.directory())) {
                // Nodes ignore a manager whose index is behind theirs, and the backup does not say how far they have
                // come, perhaps through earlier restores. No log grows by an entry each microsecond, so the clock is
                // ahead of all.
                long index = Math.max(backup.index(), TimeUnit.MILLISECONDS.toMicros(now.toEpochMilli()));
                seat = ForceNewCluster.begin(files, state, self, index);
            }
            return begin(setup, Credentials.of(keys, certificate.getEncoded(), state.roots()), root, seat);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot begin to manage", e);
        }
    }

    /** Takes a backup of the whole swarm. */
    public Backup backup() throws IOException {
        String pem;
        try {
            pem = roots.inUse().toPem();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        return read(state -> new Backup(pem, consensus.applied(), state.toBytes()));
    }

    /** Starts one that was let in as a manager. */
    static Manager begin(Setup setup, Credentials credentials, RootAuthority root, Seat seat) throws IOException {
        var files = new DiskFiles(setup.directory());
        try {
            return new Manager(setup, files, credentials, Roots.keep(files, root), seat);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot begin to manage", e);
        }
    }

    /** Whether a directory has a manager's files. */
    public static boolean isThere(Path directory) throws IOException {
        try (var files = new DiskFiles(directory)) {
            return Consensus.seat(files).isPresent();
        }
    }

    /** Starts one again, with what its files have. */
    public static Manager resume(Setup setup) throws IOException {
        var files = new DiskFiles(setup.directory());
        Seat seat = Consensus.seat(files).orElseThrow(() -> new IOException(setup.directory() + " is no manager's"));
        try {
            return new Manager(setup, files, Identity.read(files), Roots.read(files), seat);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot manage", e);
        }
    }

    /** This manager's node. */
    public String node() {
        return consensus.seat().self().node();
    }

    /** The {@linkplain NodeEntry#seat() seat} that it votes from. */
    int seat() {
        return consensus.seat().self().seat();
    }

    @Override
    public Optional<String> leader() {
        return consensus.leader().map(Peer::node);
    }

    @Override
    public Collection<String> silent() {
        // Raft tells only the leader who is missing, so a follower relies on its own calls to the others.
        return Stream.concat(quorum().silent().stream().map(Peer::node), meetings.unreachable().stream())
                .distinct()
                .toList();
    }

    @Override
    public Set<String> heard(Set<String> nodes) throws IOException {
        return signs.anywhere(node(), nodes);
    }

    @Override
    public byte[] ask(String node, byte[] question, Duration limit) throws IOException {
        return errands.ask(node(), node, question, limit);
    }

    @Override
    public String seal(String name, byte[] secret) throws IOException {
        return vault.seal(name, secret);
    }

    /** The managers that vote, and those that are missing. */
    public Quorum quorum() {
        return consensus.quorum();
    }

    /** Says why this manager is stopped, or which internal error it recently had; empty if all is well. Does not block. */
    public String trouble() {
        return decider.stopped()
                .or(consensus::internalError)
                .orElseGet(() -> gate.trouble().isEmpty() ? rotation.trouble() : gate.trouble());
    }

    @Override
    public boolean isStopped() {
        return consensus.stoppedBy().isPresent();
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return gate.address();
    }

    /** Returns the node's certificate with its key, and the roots that it trusts. */
    Credentials credentials() {
        return identity.credentials();
    }

    /** What nodes of a role join with now. */
    public JoinToken token(Role role) throws IOException {
        int turns = read(state -> state.tokenTurns(role));
        try {
            return roots.token(role, turns);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Makes the token of a role worthless that nodes joined with so far, and returns the next. */
    public JoinToken turnToken(Role role) throws IOException {
        int turns = read(state -> state.tokenTurns(role));
        require(new Command.TurnToken(role));
        var _ = find(state -> state.tokenTurns(role) > turns ? Optional.of(role) : Optional.empty());
        return token(role);
    }

    /** Starts a {@linkplain RootRotation rotation of the root CA}. Earlier join tokens stop working at once. */
    public void replaceRoot() throws IOException {
        rotation.rotate();
    }

    /** Names the nodes that have no certificate yet of the root that replaces the one in use. */
    public List<String> uncertified() throws IOException {
        return read(state -> state.uncertified().stream()
                .map(id -> state.node(id).map(NodeEntry::name).orElse(id))
                .toList());
    }

    /**
     * Says for how long the certificates hold that nodes get from now on.
     *
     * @param life an hour to ten years
     */
    public void certificateLife(Duration life) throws IOException {
        if (life.compareTo(SHORTEST_LIFE) < 0 || life.compareTo(LONGEST_LIFE) > 0) {
            throw new IllegalArgumentException("certificates that hold for " + life.toMinutes() + " min: allowed are "
                    + SHORTEST_LIFE.toMinutes() + " min to " + LONGEST_LIFE.toDays() + " days");
        }
        require(new Command.SetCertificateLife(life.toSeconds()));
    }

    private void require(Command command) throws IOException {
        int level = command.leastLevel();
        if (read(ClusterState::level) < level) {
            require(change(new Command.RaiseLevel(level)));
        }
        require(change(command));
    }

    static void require(Outcome outcome) throws Refused {
        if (outcome instanceof Outcome.Refused refused) {
            throw new Refused(refused.text());
        }
    }

    /** Adds to a view what the node needs beside it. Runs on the thread that the state belongs to. */
    private Assignments news(NodeView view) {
        try {
            return new Assignments(consensus.applied(), view, gossipKeys(view));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has it", e);
        }
    }

    /** A node that was just removed still gets its empty view, but with a key that nobody else has. */
    private List<byte[]> gossipKeys(NodeView view) throws GeneralSecurityException {
        return view.name().isEmpty() ? List.of(Seal.newKey(setup.host().random())) : roots.gossipKeys(view.removals());
    }

    @Override
    public <T> T read(Function<ClusterState, T> question) throws IOException {
        return consensus.readNow(question);
    }

    @Override
    public void catchUp() throws IOException {
        long end = setup.host().end(BEHIND);
        while (!hasCaughtUp && !isStopped()) {
            hasCaughtUp = read(_ -> consensus.hasCaughtUp()) || setup.host().isOver(end);
            if (!hasCaughtUp) {
                setup.host().pause(PAUSE);
            }
        }
    }

    @Override
    public <T> T find(Function<ClusterState, Optional<T>> question) throws IOException {
        long end = setup.host().end(BEHIND);
        while (true) {
            Optional<T> found = read(question);
            if (found.isPresent()) {
                return found.get();
            }
            if (setup.host().isOver(end)) {
                throw new IOException("it is decided, and this manager has not heard of it yet: ask again");
            }
            setup.host().pause(PAUSE);
        }
    }

    @Override
    public Outcome change(Command command) throws IOException {
        Request request = requests.next(command);
        try {
            return decider.decide(request);
        } finally {
            requests.end(request);
        }
    }

    @Override
    public void close() throws IOException {
        rotation.close();
        meetings.close();
        gate.close();
        consensus.end();
        peers.close();
        calls.close();
        files.close();
    }
}
