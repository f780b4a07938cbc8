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

/** A swarm manager: it replicates the cluster state with Raft, admits nodes, and serves their RPCs. */
public final class Manager implements Agreement, Closeable {
    /**
     * The speed of MicroRaft's clock relative to real time. MicroRaft's timeouts are whole seconds and it detects a
     * failed leader after two, which is one real second at this speed.
     */
    private static final int SPEED = 2;

    private static final Duration BEHIND = Duration.ofSeconds(5);

    /** The minimum certificate validity, as in Docker. The clocks of hosts may differ by this much. */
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
     * The configuration of a manager.
     *
     * @param name the human-readable name of the node
     * @param directory the directory that holds only this manager's files
     * @param listen the address on which to listen for nodes and other managers
     * @param advertise the host at which other nodes reach this manager
     * @param book the addresses of the managers
     * @param patience how long a change may wait for its commit before it is refused
     */
    public record Setup(
            String name,
            Path directory,
            InetSocketAddress listen,
            String advertise,
            AddressBook book,
            Host host,
            Duration patience) {}

    private Manager(Setup setup, DiskFiles files, Credentials credentials, Roots roots, Seat raftIdentity)
            throws IOException, GeneralSecurityException {
        Host host = setup.host();
        this.setup = setup;
        this.files = files;
        this.roots = roots;
        this.identity = new Identity(files, credentials, roots, host.clock(), host.random());
        this.requests = new Requests(raftIdentity.self().node(), host.clock());
        this.calls = new RpcClient(identity::tls, host.nanoClock());
        this.peers = new PeerLinks(setup.book(), calls, host, identity::endorsement);
        var watches = new Watches(this::news);
        this.consensus = Consensus.start(
                raftIdentity,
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

    /** Announces the host's new address, and closes the connections from its old address. */
    void moved(String host) throws IOException {
        setup.book().put(node(), host, address().getPort(), setup.host().clock().millis());
        calls.reset();
    }

    /**
     * Initializes a swarm with this node as its only manager.
     *
     * @param pools the address pools from which networks get their subnets
     * @param dataPathPort the default UDP port of the nodes' data path
     * @throws Refused if the pools are invalid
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
            throw new IOException("cannot create the swarm's root CA", e);
        }
    }

    /**
     * Restores a swarm from a backup, with this node as its only manager. The former managers become workers if they
     * return.
     */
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
            Seat raftIdentity;
            try (var files = new DiskFiles(setup.directory())) {
                // Nodes ignore a manager whose log index is behind theirs, and the backup does not say how far they
                // have advanced, perhaps through earlier restores. No log grows by one entry per microsecond, so the
                // clock is ahead of every index.
                long index = Math.max(backup.index(), TimeUnit.MILLISECONDS.toMicros(now.toEpochMilli()));
                raftIdentity = ForceNewCluster.begin(files, state, self, index);
            }
            return begin(setup, Credentials.of(keys, certificate.getEncoded(), state.roots()), root, raftIdentity);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot start the manager", e);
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

    /** Starts the manager of a node that has just been admitted or promoted. */
    static Manager begin(Setup setup, Credentials credentials, RootAuthority root, Seat raftIdentity)
            throws IOException {
        var files = new DiskFiles(setup.directory());
        try {
            return new Manager(setup, files, credentials, Roots.keep(files, root), raftIdentity);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot start the manager", e);
        }
    }

    /** Returns whether a directory contains a manager's files. */
    public static boolean isThere(Path directory) throws IOException {
        try (var files = new DiskFiles(directory)) {
            return Consensus.seat(files).isPresent();
        }
    }

    /** Restarts a manager from its files. */
    public static Manager resume(Setup setup) throws IOException {
        var files = new DiskFiles(setup.directory());
        Seat raftIdentity = Consensus.seat(files)
                .orElseThrow(() -> new IOException(setup.directory() + " does not contain a manager's files"));
        try {
            return new Manager(setup, files, Identity.read(files), Roots.read(files), raftIdentity);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot start the manager", e);
        }
    }

    /** Returns the id of this manager's node. */
    public String node() {
        return consensus.seat().self().node();
    }

    /** Returns the {@linkplain NodeEntry#seat() Raft ID} under which this manager votes. */
    int seat() {
        return consensus.seat().self().seat();
    }

    @Override
    public Optional<String> leader() {
        return consensus.leader().map(Peer::node);
    }

    @Override
    public Collection<String> silent() {
        // Raft tells only the leader which members are unreachable, so a follower relies on its own RPCs to the others.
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

    /** Returns the Raft voters, and which of them are unreachable. */
    public Quorum quorum() {
        return consensus.quorum();
    }

    /**
     * Returns why this manager is stopped, or its most recent internal error; empty if it is healthy. Does not block.
     */
    public String trouble() {
        return decider.stopped()
                .or(consensus::internalError)
                .orElseGet(() -> gate.trouble().isEmpty() ? rotation.trouble() : gate.trouble());
    }

    @Override
    public boolean isStopped() {
        return consensus.stoppedBy().isPresent();
    }

    /** Returns the address on which this manager listens. */
    public InetSocketAddress address() {
        return gate.address();
    }

    /** Returns the node's certificate, its private key and the trusted root CAs. */
    Credentials credentials() {
        return identity.credentials();
    }

    /** Returns the current join token of a role. */
    public JoinToken token(Role role) throws IOException {
        int turns = read(state -> state.tokenTurns(role));
        try {
            return roots.token(role, turns);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Rotates the join token of a role, which invalidates the current one, and returns the new token. */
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

    /** Returns the names of the nodes that have no certificate from the new root CA yet. */
    public List<String> uncertified() throws IOException {
        return read(state -> state.uncertified().stream()
                .map(id -> state.node(id).map(NodeEntry::name).orElse(id))
                .toList());
    }

    /**
     * Sets the validity period of the node certificates that are issued from now on.
     *
     * @param life the validity period, from one hour to ten years
     */
    public void certificateLife(Duration life) throws IOException {
        if (life.compareTo(SHORTEST_LIFE) < 0 || life.compareTo(LONGEST_LIFE) > 0) {
            throw new IllegalArgumentException("invalid certificate validity of " + life.toMinutes() + " min: expected "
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

    /** Builds a node's assignments from its view. Runs on the manager's thread. */
    private Assignments news(NodeView view) {
        try {
            return new Assignments(consensus.applied(), view, gossipKeys(view));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot derive the gossip keys", e);
        }
    }

    /**
     * Returns the gossip keys for a node. A node that was just removed still gets its empty view, but with a random key
     * that no other node has.
     */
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
                throw new IOException("the change is committed, but this manager has not applied it yet: try again");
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
