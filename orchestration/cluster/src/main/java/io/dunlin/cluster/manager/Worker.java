package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.identity.UntrustedPeerException;
import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.cluster.raft.DiskFiles;
import io.dunlin.cluster.rpc.Connector;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The worker component of a swarm node. Every node runs one, including managers. It polls the managers for its
 * assignments and persists them, so that it can restart while no manager is reachable. It also renews the node's
 * certificate when renewal is due, even if the certificate has already expired.
 */
public final class Worker implements Closeable {
    /** The timeout of a long poll. A manager responds after 20 s even if nothing has changed. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration ERROR_BACKOFF = Duration.ofMillis(500);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final Setup setup;
    private final WorkerFiles files;
    private final StoredAssignments stored;
    private final WorkerCredentials credentials;
    private final ManagerContact contact;
    private final KnownAddresses addresses;
    private final Connector connector;

    /** A random number that lets managers distinguish this process from a clone running with a copy of its files. */
    private final long incarnation;

    /** When this worker started, on the monotonic clock. Of two processes, the younger one is the clone. */
    private final long startedAt;

    private final Session session;
    private final Loop poller;

    /** Present if the node is temporary. */
    private final Optional<Readmission> readmission;

    private volatile Optional<Assignments> assignments;
    private volatile Optional<IOException> renewalFailure = Optional.empty();
    private volatile boolean hasHadScope;
    private final QueryResponder queries;
    // The assignments that were last delivered to the listener, and their version. Confined to the polling thread.
    private Optional<Assignments> delivered = Optional.empty();
    private long version = VersionedUpdate.NO_VERSION;

    /**
     * The configuration of a worker.
     *
     * @param directory the data directory, which is used only by this worker
     * @param book the manager addresses
     * @param commitTimeout how long to wait for a command to be committed
     * @param listener receives the node's assignments whenever they change; called on one of the worker's threads
     */
    public record Setup(
            Path directory, AddressBook book, Host host, Duration commitTimeout, Consumer<Assignments> listener) {}

    private Worker(
            Setup setup,
            WorkerFiles files,
            KnownAddresses addresses,
            WorkerCredentials credentials,
            Optional<Assignments> assignments,
            Optional<Readmission> readmission,
            boolean isOnProbation) {
        this.readmission = readmission;
        this.addresses = addresses;
        this.connector = new Connector(setup.host().tunnels());
        this.setup = setup;
        this.files = files;
        this.stored = new StoredAssignments(files);
        this.credentials = credentials;
        this.contact = new ManagerContact(setup.host(), isOnProbation);
        this.incarnation = setup.host().random().nextLong();
        this.startedAt = setup.host().nanoClock().getAsLong();
        this.assignments = assignments;
        this.hasHadScope = assignments.flatMap(each -> each.view().scope()).isPresent();
        this.session = new Session(
                () -> credentials.current().subject().node(),
                credentials::tls,
                () -> addresses.grouped(view()),
                () -> assignments().filter(Assignments::isLargeSwarm).isPresent(),
                connector,
                setup.host(),
                setup.commitTimeout());
        Supervisor supervisor = setup.host().supervisor();
        this.queries = new QueryResponder(task -> supervisor.spawn("dunlin-manager-query", task), session::sendReply);
        this.poller = supervisor.loop("dunlin-assignment-poller", Loop.OnFailure.RESTART, this::step);
    }

    /** Starts the worker of a node that has just joined. */
    public static Worker start(Setup setup, Member member) throws IOException {
        member.addManagersTo(setup.book());
        return start(setup, member.credentials());
    }

    /** Starts a new worker with existing credentials. */
    static Worker start(Setup setup, Credentials own) throws IOException {
        return start(setup, new WorkerFiles(setup.directory(), setup.host()), own, List.of(), Optional.empty());
    }

    /**
     * Starts a new worker.
     *
     * @param given the addresses that the user has given, of which the first one has admitted the node
     */
    static Worker start(
            Setup setup,
            WorkerFiles files,
            Credentials own,
            List<InetSocketAddress> given,
            Optional<Readmission> readmission)
            throws IOException {
        // The credentials file is written last, because its presence marks the directory as belonging to a swarm
        // member.
        new StoredAssignments(files).create();
        KnownAddresses addresses = KnownAddresses.create(setup.book(), files, setup.host());
        addresses.addGiven(given);
        WorkerCredentials credentials = WorkerCredentials.create(files, setup.host(), own);
        var worker = new Worker(setup, files, addresses, credentials, Optional.empty(), readmission, false);
        given.stream().findFirst().ifPresent(worker.session::prefer);
        worker.poller.start();
        return worker;
    }

    /** Returns whether a directory contains the files of a node that has joined a swarm. */
    public static boolean exists(Path directory) throws IOException {
        try (var files = new DiskFiles(directory)) {
            return files.read(WorkerCredentials.FILE).isPresent();
        }
    }

    /**
     * Restarts a worker from its files, and passes the stored assignments to the listener. No manager needs to be
     * reachable.
     */
    public static Worker resume(Setup setup) throws IOException {
        var files = new WorkerFiles(setup.directory(), setup.host());
        WorkerCredentials credentials = WorkerCredentials.load(files, setup.host());
        Optional<Assignments> stored = new StoredAssignments(files).read();
        // A manager polls only itself, so nothing would expose its clone.
        boolean isManager = stored.filter(each -> each.view().raftId() != 0).isPresent();
        KnownAddresses addresses = KnownAddresses.load(setup.book(), files, setup.host());
        var worker = new Worker(setup, files, addresses, credentials, stored, Optional.empty(), !isManager);
        stored.ifPresent(setup.listener());
        worker.poller.start();
        return worker;
    }

    /**
     * Reconnects to the managers at the given addresses, after their addresses have changed. Each manager is identified
     * by its certificate, and this node keeps its identity.
     *
     * @throws UntrustedPeerException if all responding managers belong to another swarm
     * @throws RejectedException if the managers have removed this node, or do not know it
     * @throws IOException if no manager responds
     */
    public void findManagers(Collection<InetSocketAddress> given) throws IOException {
        IOException failure = new IOException("no manager address was given");
        boolean isFound = false;
        for (InetSocketAddress address : HostLookups.expand(given)) {
            try (Link link = connector.connect(address, credentials.tls(), CONNECT_TIMEOUT)) {
                String manager = Subject.of(link.certificate().orElseThrow()).node();
                if (link.isTunneled()) {
                    addresses.addGiven(List.of(address));
                } else if (!manager.equals(node())) {
                    addresses.correct(manager, address);
                }
                isFound = true;
                // Skip the test request if the certificate is due for renewal: an expired certificate would be
                // rejected, and it is about to be renewed.
                if (!credentials.current().isRenewalDue(setup.host().clock().instant())) {
                    var _ = link.call(watch(VersionedUpdate.NO_VERSION), CONNECT_TIMEOUT);
                }
            } catch (RejectedException e) {
                throw new RejectedException(e.code(), ManagerContact.explain(e));
            } catch (IOException e) { // This is also thrown for a manager that was found but has no leader yet.
                failure = failure instanceof UntrustedPeerException ? failure : e;
            }
        }
        if (!isFound) {
            throw failure;
        }
        addresses.addGiven(given.stream().filter(HostLookups::isName).toList());
        session.resetConnections(); // A call to an old address may still be waiting for its timeout.
    }

    /** Closes the connections to the managers after this host's address has changed. Later RPCs reconnect. */
    void resetConnections() throws IOException {
        session.resetConnections();
    }

    void setDetours(Supplier<List<InetSocketAddress>> members) {
        session.setDetours(members);
    }

    ManagerContact contact() {
        return contact;
    }

    QueryResponder queries() {
        return queries;
    }

    KnownAddresses addresses() {
        return addresses;
    }

    /** Returns whether this is a temporary node, which has no files. */
    boolean isTemporary() {
        return files.isInMemory();
    }

    /** Returns whether this node has a scoped token, or had one until it was removed. */
    boolean hasHadScope() {
        return hasHadScope;
    }

    /** Returns why this temporary node cannot join again, or empty if it is not out for good. */
    Optional<String> refusal() {
        return readmission.flatMap(Readmission::refusal);
    }

    /** Removes this temporary node from the swarm. It stops polling first, because it would otherwise join again. */
    void depart() throws IOException {
        poller.stop();
        var _ = change(new Command.RemoveTemporaryNode(node()));
    }

    /** Returns this node's ID. */
    public String node() {
        return credentials.current().subject().node();
    }

    Credentials credentials() {
        return credentials.current();
    }

    /** Returns this node's latest assignments; empty until the first ones arrive. */
    public Optional<Assignments> assignments() {
        return assignments;
    }

    /** Returns this node's view of the swarm; empty until the first assignments arrive. */
    public Optional<NodeView> view() {
        return assignments.map(Assignments::view);
    }

    /**
     * Returns the worker's current errors, or an empty string if it is healthy. The errors cover unreachable managers,
     * a removed or unknown node, and a failed certificate renewal.
     */
    public String problem() {
        String lost = contact.problem();
        String renewalError = renewalFailure
                .map(e -> "cannot renew this node's certificate: " + e.getMessage())
                .orElse("");
        return lost.isEmpty() ? renewalError : lost;
    }

    WorkerFiles files() {
        return files;
    }

    /**
     * Commits a command, retrying until it has an outcome.
     *
     * @throws RejectedException if the managers do not accept it from this node, or have no quorum
     * @throws IOException if no manager is reachable; the command may or may not have taken effect
     */
    public Outcome change(Command command) throws IOException {
        if (contact.isClone()) {
            throw new RejectedException(
                    RejectionCode.CLONE, contact.problem()); // The managers would apply it to the original.
        }
        return session.change(command);
    }

    /**
     * Looks up a network, whether or not this node has joined it.
     *
     * @param name the network's name or ID
     * @throws RejectedException if the network does not exist
     */
    public NetworkEntry network(String name) throws IOException {
        long since = assignments().map(Assignments::index).orElse(0L);
        byte[] request = new ByteWriter()
                .constant(RpcMethod.FIND)
                .string(name)
                .int64(since)
                .toBytes();
        return NetworkEntry.read(session.call(request, setup.commitTimeout()));
    }

    List<String> attachableNetworks() throws IOException {
        byte[] request = new ByteWriter().constant(RpcMethod.LIST_ATTACHABLE).toBytes();
        return session.call(request, setup.commitTimeout()).list(ByteReader::string);
    }

    /** Implements {@link Membership#moveTo}. */
    String moveTo(JoinToken token) throws IOException {
        byte[] request = new ByteWriter()
                .constant(RpcMethod.MOVE_TO_TOKEN)
                .string(token.format())
                .toBytes();
        return session.callOnce(request, setup.commitTimeout()).string();
    }

    /** Fetches the content of a secret that a task on this node uses. */
    byte[] secret(String name) throws IOException {
        long since = assignments().map(Assignments::index).orElse(0L);
        byte[] request = new ByteWriter()
                .constant(RpcMethod.SECRET)
                .int64(since)
                .string(name)
                .toBytes();
        return session.call(request, setup.commitTimeout()).byteArray();
    }

    /** Returns whether the other managers may still need this node's vote under the given Raft ID. */
    boolean isNeeded(int raftId) throws IOException {
        byte[] request = new ByteWriter().constant(RpcMethod.NEED).int32(raftId).toBytes();
        return session.call(request, setup.commitTimeout()).bool();
    }

    /**
     * Renews the certificate. A promoted node also receives the data that it needs to {@linkplain Member#startManager start a
     * manager}.
     */
    public Member renew() throws IOException {
        Credentials before = credentials.current();
        Member renewed = credentials.renew(connector, session.candidates());
        if (before.isFromOldRoot()
                || !before.roots().equals(credentials.current().roots())) {
            // Reconnect, because a root CA rotation does not complete until the managers have seen the new certificate.
            session.resetConnections();
        }
        return renewed;
    }

    // ------------------------------------------------------------------ polling the managers

    private boolean step() throws InterruptedIOException {
        // If a clone kept polling, a manager that has not exposed it would blame the original after its next restart.
        if (contact.isClone() || refusal().isPresent()) {
            return false;
        }
        try {
            joinAgainIfDue();
            boolean isCertified = renewIfDue();
            poll(isCertified && contact.isEstablished());
            announceLevel();
            contact.established();
            if (isCertified) {
                return true;
            }
        } catch (RejectedException e) {
            onRejected(e);
        } catch (IOException e) {
            contact.failed(e);
            setup.host().pause(session.retryDelay()); // The current assignments stay in effect until new ones arrive.
            return true;
        } catch (RuntimeException e) {
            contact.failed(e); // The assignments are unreadable, or a listener has thrown an exception.
        } catch (OutOfMemoryError e) {
            contact.failed(e); // The node must not claim to be in contact while it has no memory or thread for a poll.
            throw e;
        }
        setup.host().pause(ERROR_BACKOFF);
        return true;
    }

    private void onRejected(RejectedException rejection) {
        contact.onRejected(rejection);
        readmission.ifPresent(each -> each.onRejected(rejection));
        // Once the certificate has expired, only its renewal reveals that the node has been removed.
        if (renewalFailure.orElse(null) instanceof RejectedException ofRenewal) {
            readmission.ifPresent(each -> each.onRejected(ofRenewal));
        }
    }

    private void joinAgainIfDue() throws IOException {
        Optional<Credentials> granted =
                readmission.isPresent() ? readmission.get().joinIfDue(session) : Optional.empty();
        if (granted.isPresent()) {
            credentials.adopt(granted.get());
            contact.onReadmitted();
            session.resetConnections();
        }
    }

    /**
     * Renews the certificate if it is due. Returns false if the renewal failed; the node keeps polling its managers
     * anyway.
     */
    private boolean renewIfDue() {
        Credentials own = credentials.current();
        try {
            if (own.isRenewalDue(setup.host().clock().instant()) || own.isFromOldRoot()) {
                var _ = renew();
            }
            renewalFailure = Optional.empty();
            return true;
        } catch (IOException e) {
            renewalFailure = Optional.of(e);
            return false;
        }
    }

    /** Encodes a poll. Its three constant fields are unused, but managers read the others by their position. */
    private byte[] watch(long knownVersion) {
        return new ByteWriter()
                .constant(RpcMethod.WATCH)
                .int64(assignments.map(Assignments::index).orElse(0L))
                .byteArray(new byte[0])
                .int64(incarnation)
                .bool(true)
                .int64(knownVersion)
                .bool(true)
                .int64(setup.host().nanoClock().getAsLong() - startedAt)
                .toBytes();
    }

    /**
     * Polls a manager once for new assignments.
     *
     * @param mayWait whether to long-poll for a change; if false, the manager responds immediately with the full
     *     assignments
     */
    private void poll(boolean mayWait) throws IOException {
        long knownVersion = mayWait ? version : VersionedUpdate.NO_VERSION;
        ByteReader answer = session.callOnce(watch(knownVersion), POLL_TIMEOUT);
        byte[] update = answer.byteArray();
        addresses.merge(answer);
        answer.list(ByteReader::byteArray).forEach(queries::accept);
        version = VersionedUpdate.NO_VERSION; // If the update cannot be adopted, the next one must be complete.
        if (update.length > 0) {
            adopt(VersionedUpdate.apply(update, assignments));
        }
        version = answer.int64();
        if (!isTemporary()) {
            addresses.members().update(session.members());
        }
    }

    private void adopt(Assignments now) throws IOException {
        if (readmission.isPresent() && !readmission.get().accepts(now.view())) {
            var _ = change(new Command.RemoveTemporaryNode(node()));
            throw RejectedException.removed(node());
        }
        if (delivered.filter(now::isSameAs).isEmpty()) {
            stored.replace(assignments, now);
            assignments = Optional.of(now);
            if (now.view().scope().isPresent()) {
                hasHadScope = true;
            }
            credentials.trust(now.view().roots());
            setup.listener().accept(now);
            delivered = assignments;
        }
    }

    /**
     * Tells the managers the highest state format level that this node supports. The level is sent once after each
     * upgrade or downgrade.
     */
    private void announceLevel() throws IOException {
        if (!stored.isLevelAnnounced()
                && change(new Command.SetLevel(node(), ClusterState.NEWEST_LEVEL)) instanceof Outcome.Done) {
            stored.onLevelAnnounced();
        }
    }

    @Override
    public void close() throws IOException {
        poller.stop();
        session.close();
        files.close();
    }
}
