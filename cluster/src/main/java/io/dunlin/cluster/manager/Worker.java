package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.identity.Untrusted;
import io.dunlin.cluster.manager.Joining.Member;
import io.dunlin.cluster.raft.DiskFiles;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's part in its swarm, managers included: it hears from any manager what was decided for it, and keeps that on disk, so that it starts without one. It renews its
 * certificate in time, and also late.
 */
public final class Worker implements Closeable {
    private static final String NEWS = "news";
    private static final String MANAGERS = "managers";
    private static final String LEVEL = "level";
    private static final byte[] NEWEST_LEVEL =
            new ByteWriter().small(ClusterState.NEWEST_LEVEL).toBytes();

    /** A manager answers after 20 s, also if nothing has changed. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Between two rounds over managers that are unreachable or have no leader. */
    private static final Duration RETRY = Duration.ofMillis(100);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final Setup setup;
    private final WorkerFiles files;
    private final WorkerCredentials credentials;
    private final ManagerContact contact;

    /** Tells managers this process from another one that runs with a copy of its files. */
    private final long life;

    private final Session session;
    private final Thread follower;
    private volatile Optional<Assignments> news;
    private volatile String renewalTrouble = "";
    private volatile UnaryOperator<byte[]> answers = _ -> new byte[0];
    private byte[] delivered = new byte[0]; // the news that the listener got last; confined to the follower

    /**
     * What a worker runs on.
     *
     * @param directory for its files, and no others
     * @param book where managers are
     * @param patience how long a change may take
     * @param listener hears what this node has to know, on a thread of the worker's, whenever it has changed
     */
    public record Setup(
            Path directory, AddressBook book, Host host, Duration patience, Consumer<Assignments> listener) {}

    private Worker(Setup setup, WorkerFiles files, WorkerCredentials credentials, Optional<Assignments> news) {
        this.setup = setup;
        this.files = files;
        this.credentials = credentials;
        this.contact = new ManagerContact(setup.host());
        this.life = setup.host().random().nextLong();
        this.news = news;
        this.session = new Session(node(), credentials::tls, this::managers, setup.host(), setup.patience());
        this.follower = Thread.ofVirtual().name("dunlin-follower").unstarted(this::follow);
    }

    /** Begins with what the node got when it joined. */
    public static Worker begin(Setup setup, Member member) throws IOException {
        member.tell(setup.book());
        return begin(setup, member.credentials());
    }

    /** Begins with a certificate that the node has already. */
    static Worker begin(Setup setup, Credentials own) throws IOException {
        var files = new WorkerFiles(setup.directory(), setup.host());
        // The credentials come last: their file is what marks the directory as a member's.
        files.write(LEVEL, NEWEST_LEVEL); // the node joined with it
        files.write(MANAGERS, setup.book().toBytes());
        var worker = new Worker(setup, files, WorkerCredentials.create(files, setup.host(), own), Optional.empty());
        worker.follower.start();
        return worker;
    }

    /** Whether a directory has the files of a node that joined a swarm. */
    public static boolean isThere(Path directory) throws IOException {
        try (var files = new DiskFiles(directory)) {
            return files.read(WorkerCredentials.FILE).isPresent();
        }
    }

    /** Begins again with what its files have, and tells that first: no manager is needed for it. */
    public static Worker resume(Setup setup) throws IOException {
        var files = new WorkerFiles(setup.directory(), setup.host());
        WorkerCredentials credentials = WorkerCredentials.load(files, setup.host());
        Optional<Assignments> kept = files.read(NEWS).flatMap(Worker::readNews);
        files.read(MANAGERS).ifPresent(bytes -> {
            try {
                setup.book().learn(new ByteReader(bytes));
            } catch (MalformedBytes e) {
                // Damaged, or of another version. If that leaves no address, trouble() says so and names the remedy.
            }
        });
        var worker = new Worker(setup, files, credentials, kept);
        kept.ifPresent(setup.listener());
        worker.follower.start();
        return worker;
    }

    private static Optional<Assignments> readNews(byte[] bytes) {
        try {
            return Optional.of(Assignments.read(bytes));
        } catch (MalformedBytes e) {
            return Optional.empty(); // Damaged, or of another version: the managers send it again.
        }
    }

    /**
     * Finds the managers at new addresses. Whoever answers there proves with its certificate which manager of this swarm
     * it is, and this node keeps its identity.
     *
     * @throws io.dunlin.cluster.identity.Untrusted if no manager of this swarm answers, but another swarm's does
     * @throws Refused if the managers have removed this node, or do not know it
     * @throws IOException if nobody answers
     */
    public void findManagers(Collection<InetSocketAddress> addresses) throws IOException {
        IOException failure = new IOException("no manager is named");
        boolean isFound = false;
        for (InetSocketAddress address : addresses) {
            try (Link link = Link.connect(address, credentials.tls(), CONNECT_TIMEOUT)) {
                String manager = Subject.of(link.certificate().orElseThrow()).node();
                if (!manager.equals(node())) {
                    setup.book().correct(manager, address.getHostString(), address.getPort());
                }
                isFound = true;
                // An expired certificate would be refused here, and is renewed next.
                if (!credentials.current().isDue(setup.host().clock().instant())) {
                    var _ = link.call(watch(new byte[0]), CONNECT_TIMEOUT);
                }
            } catch (Refused e) {
                throw new Refused(ManagerContact.explain(e));
            } catch (IOException e) { // Also from a manager that was found, but has no leader yet.
                failure = failure instanceof Untrusted ? failure : e;
            }
        }
        if (!isFound) {
            throw failure;
        }
        keepManagers();
        session.moved(); // A call to an old address may still wait for its timeout.
    }

    /** The known addresses: first those of the current managers, then those of nodes that were or may have become one. */
    private List<List<InetSocketAddress>> managers() {
        List<InetSocketAddress> current = view().stream()
                .flatMap(view -> view.managers().stream())
                .flatMap(id -> setup.book().find(id).stream())
                .toList();
        return List.of(
                current,
                setup.book().all().stream()
                        .filter(each -> !current.contains(each))
                        .toList());
    }

    /** Drops the connections from the host's old address. */
    void moved() throws IOException {
        session.moved();
    }

    /** Whether the swarm has removed this node, for good. */
    boolean isRemoved() {
        return contact.isRemoved();
    }

    /** This node's id. */
    public String node() {
        return credentials.current().subject().node();
    }

    /** What this node has heard last; empty until it has heard from a manager for the first time. */
    public Optional<Assignments> news() {
        return news;
    }

    /** What this node knows of its swarm. */
    public Optional<NodeView> view() {
        return news.map(Assignments::view);
    }

    /**
     * Says what is wrong: the node reaches no manager, the managers have removed it or do not know it, its certificate
     * cannot be renewed, or its files cannot be written. Empty if all is well.
     */
    public String trouble() {
        String lost = contact.trouble();
        return Stream.of(lost.isEmpty() ? renewalTrouble : lost, files.trouble())
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /**
     * Asks for a change, until it is answered.
     *
     * @throws io.dunlin.cluster.rpc.Refused if managers do not take it from this node, or cannot decide
     * @throws IOException if no manager is reached: whether it was done is open
     */
    public Outcome change(Command command) throws IOException {
        return session.change(command);
    }

    /**
     * Finds a network, whether this node takes part in it or not.
     *
     * @param name or its id
     * @throws io.dunlin.cluster.rpc.Refused if there is none
     */
    public NetworkEntry network(String name) throws IOException {
        byte[] question = new ByteWriter().constant(RpcMethod.FIND).text(name).toBytes();
        return NetworkEntry.read(session.ask(question, setup.patience()));
    }

    /** Asks for the content of a secret that a task of this node gets. */
    byte[] secret(String name) throws IOException {
        long since = news().map(Assignments::index).orElse(0L);
        byte[] question = new ByteWriter()
                .constant(RpcMethod.SECRET)
                .number(since)
                .text(name)
                .toBytes();
        return session.ask(question, setup.patience()).raw();
    }

    /** Whether other managers may still need the vote that this node had from a seat. */
    boolean isNeeded(int seat) throws IOException {
        byte[] question = new ByteWriter().constant(RpcMethod.NEED).small(seat).toBytes();
        return session.ask(question, setup.patience()).flag();
    }

    /** Gets another certificate, and for one that was promoted what it needs to {@linkplain Member#manage manage}. */
    public Member renew() throws IOException {
        Credentials before = credentials.current();
        Member renewed = credentials.renew(session.candidates());
        if (before.isOfEarlierRoot()
                || !before.roots().equals(credentials.current().roots())) {
            session.moved(); // a CA rotation waits until the new certificate is used on a connection
        }
        return renewed;
    }

    // ------------------------------------------------------------------ what was decided

    private void follow() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                boolean isCertified = renewIfDue();
                hear(isCertified && contact.isEstablished());
                announceLevel();
                contact.established();
                if (!isCertified) {
                    pause(PAUSE);
                }
            } catch (Refused e) {
                contact.refused(e);
                pause(PAUSE);
            } catch (IOException e) {
                contact.failed(e);
                pause(RETRY); // what this node knows holds until it hears more
            } catch (RuntimeException | OutOfMemoryError e) { // an unreadable or huge view, or a failing listener
                contact.failed(e);
                pause(PAUSE);
            }
        }
    }

    /** Returns false if the certificate needs a renewal that failed. The node follows its managers all the same. */
    private boolean renewIfDue() {
        Credentials own = credentials.current();
        try {
            if (own.isDue(setup.host().clock().instant()) || own.isOfEarlierRoot()) {
                var _ = renew();
            }
            renewalTrouble = "";
            return true;
        } catch (IOException e) {
            renewalTrouble = "cannot renew this node's certificate: " + e.getMessage();
            return false;
        }
    }

    private void pause(Duration time) {
        try {
            setup.host().pause(time);
        } catch (IOException e) {
            // closed
        }
    }

    private byte[] watch(byte[] knownDigest) {
        return new ByteWriter()
                .constant(RpcMethod.WATCH)
                .number(news.map(Assignments::index).orElse(0L))
                .raw(knownDigest)
                .number(life)
                .flag(true) // asks for allocations; managers of 0.2.0 ignore it
                .toBytes();
    }

    /** @param mayWait whether to wait for a change; otherwise the manager answers at once, with the whole view */
    private void hear(boolean mayWait) throws IOException {
        byte[] known = news.filter(_ -> mayWait).map(Assignments::digest).orElse(new byte[0]);
        ByteReader answer = session.askOnce(watch(known), PATIENCE);
        byte[] told = answer.raw();
        setup.book().learn(answer);
        keepManagers();
        if (!answer.isAtEnd()) { // managers of before ask nothing
            answer.all(ByteReader::raw).forEach(this::answer);
        }
        if (told.length > 0) {
            adopt(Assignments.read(told, news));
        }
    }

    private void adopt(Assignments now) throws IOException {
        byte[] bytes = now.toBytes();
        if (!Arrays.equals(bytes, delivered)) {
            files.writeEventually(NEWS, bytes);
            news = Optional.of(now);
            credentials.trust(now.view().roots());
            setup.listener().accept(now);
            delivered = bytes;
        }
    }

    /** See {@link SwarmPart#answer}. */
    void answer(UnaryOperator<byte[]> other) {
        answers = other;
    }

    /** Answers a question of a manager, which is one of those that the node knows. */
    private void answer(byte[] errand) {
        Thread.ofVirtual().name("dunlin-errand").start(() -> {
            try {
                var in = new ByteReader(errand);
                long number = in.number();
                byte[] answer = new ByteWriter()
                        .constant(RpcMethod.RETURN)
                        .number(number)
                        .raw(answers.apply(in.raw()))
                        .toBytes();
                session.tell(answer);
            } catch (IOException | RuntimeException e) {
                // whoever asked does so again, or gives up
            }
        });
    }

    /** Tells managers once that this node's program knows another format level than the one that joined. */
    private void announceLevel() throws IOException {
        if (!Arrays.equals(files.read(LEVEL).orElse(new byte[0]), NEWEST_LEVEL)
                && change(new Command.SetLevel(node(), ClusterState.NEWEST_LEVEL)) instanceof Outcome.Done) {
            files.writeEventually(LEVEL, NEWEST_LEVEL);
        }
    }

    private void keepManagers() {
        files.writeEventually(MANAGERS, setup.book().toBytes());
    }

    @Override
    public void close() throws IOException {
        follower.interrupt();
        session.close();
        files.close();
    }
}
