package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.consensus.DiskFiles;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.link.Calls;
import io.dunlin.cluster.link.Refused;
import io.dunlin.cluster.manager.Joining.Member;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/**
 * A node's part in its swarm, managers included: it hears from any manager what was decided for it, and keeps that on disk, so that it starts without one. It renews its
 * certificate in time, and also late.
 */
public final class Worker implements Closeable {
    private static final String CREDENTIALS = "credentials.pem";
    private static final String NEWS = "news";
    private static final String MANAGERS = "managers";
    private static final String LEVEL = "level";
    private static final byte[] NEWEST_LEVEL =
            new ByteWriter().small(ClusterState.NEWEST_LEVEL).toBytes();

    /** A manager answers after 20 s, also if nothing has changed. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Setup setup;
    private final DiskFiles files;

    /** Tells managers this process from another one that runs with a copy of its files. */
    private final long life;

    private final Session session;
    private final Thread follower;
    private volatile Credentials own;
    private volatile SSLContext tls;
    private volatile Optional<News> news;
    private volatile String trouble = "";
    private volatile boolean isRemoved;
    private volatile UnaryOperator<byte[]> answers = _ -> new byte[0];
    private byte[] managers = new byte[0]; // as the file has them

    /**
     * What a worker runs on.
     *
     * @param directory for its files, and no others
     * @param book where managers are
     * @param patience how long a change may take
     * @param listener hears what this node has to know, on a thread of the worker's, whenever it has changed
     */
    public record Setup(Path directory, AddressBook book, Host host, Duration patience, Consumer<News> listener) {}

    private Worker(Setup setup, DiskFiles files, Credentials own, Optional<News> news) throws IOException {
        this.setup = setup;
        this.files = files;
        this.life = setup.host().random().nextLong();
        this.own = own;
        this.tls = tls(own, setup.host().clock());
        this.news = news;
        this.session =
                new Session(own.subject().node(), () -> this.tls, setup.book()::all, setup.host(), setup.patience());
        this.follower = Thread.ofVirtual().name("dunlin-follower").unstarted(this::follow);
    }

    private static SSLContext tls(Credentials own, Clock clock) throws IOException {
        try {
            return Tls.of(own, clock);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use this node's certificate", e);
        }
    }

    /** Begins with what the node got when it joined. */
    public static Worker begin(Setup setup, Member member) throws IOException {
        member.tell(setup.book());
        return begin(setup, member.credentials());
    }

    /** Begins with a certificate that the node has already. */
    static Worker begin(Setup setup, Credentials own) throws IOException {
        var files = new DiskFiles(setup.directory());
        store(files, own);
        files.replace(LEVEL, NEWEST_LEVEL); // the node joined with it
        var worker = new Worker(setup, files, own, Optional.empty());
        worker.keepManagers();
        worker.follower.start();
        return worker;
    }

    /** Whether a directory has the files of a node that joined a swarm. */
    public static boolean isThere(Path directory) throws IOException {
        try (var files = new DiskFiles(directory)) {
            return files.read(CREDENTIALS).isPresent();
        }
    }

    /** Begins again with what its files have, and tells that first: no manager is needed for it. */
    public static Worker resume(Setup setup) throws IOException {
        var files = new DiskFiles(setup.directory());
        byte[] pem = files.read(CREDENTIALS)
                .orElseThrow(() -> new IOException(setup.directory() + " is of no node that joined a swarm"));
        Optional<News> kept = files.read(NEWS).flatMap(Worker::readNews);
        files.read(MANAGERS).ifPresent(bytes -> {
            try {
                setup.book().learn(new ByteReader(bytes));
            } catch (MalformedBytes e) {
                // of another version: who has another way to a manager hears it from there
            }
        });
        var worker = new Worker(setup, files, Credentials.read(new String(pem, StandardCharsets.US_ASCII)), kept);
        kept.ifPresent(setup.listener());
        worker.follower.start();
        return worker;
    }

    private static Optional<News> readNews(byte[] bytes) {
        try {
            return Optional.of(News.read(bytes));
        } catch (MalformedBytes e) {
            return Optional.empty(); // of another version: managers tell it again
        }
    }

    private static void store(DiskFiles files, Credentials own) throws IOException {
        try {
            files.replace(CREDENTIALS, own.toPem().getBytes(StandardCharsets.US_ASCII));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot keep this node's certificate", e);
        }
    }

    /** Drops the connections from the host's old address. */
    void moved() throws IOException {
        session.moved();
    }

    /** Whether the swarm has removed this node, for good. */
    boolean isRemoved() {
        return isRemoved;
    }

    /** This node's id. */
    public String node() {
        return own.subject().node();
    }

    /** What this node has heard last; empty until it has heard from a manager for the first time. */
    public Optional<News> news() {
        return news;
    }

    /** What this node knows of its swarm. */
    public Optional<NodeView> view() {
        return news.map(News::view);
    }

    /** Why it hears nothing from managers, for people; empty: it does. */
    public String trouble() {
        return trouble;
    }

    /**
     * Asks for a change, until it is answered.
     *
     * @throws io.dunlin.cluster.link.Refused if managers do not take it from this node, or cannot decide
     * @throws IOException if no manager is reached: whether it was done is open
     */
    public Outcome change(Command command) throws IOException {
        return session.change(command);
    }

    /**
     * Finds a network, whether this node takes part in it or not.
     *
     * @param name or its id
     * @throws io.dunlin.cluster.link.Refused if there is none
     */
    public NetworkEntry network(String name) throws IOException {
        byte[] question = new ByteWriter().constant(Calls.FIND).text(name).toBytes();
        return NetworkEntry.read(session.ask(question, setup.patience()));
    }

    /** Asks for the content of a secret that a task of this node gets. */
    byte[] secret(String name) throws IOException {
        long since = news().map(News::index).orElse(0L);
        byte[] question =
                new ByteWriter().constant(Calls.SECRET).number(since).text(name).toBytes();
        return session.ask(question, setup.patience()).raw();
    }

    /** Whether other managers may still need the vote that this node had from a seat. */
    boolean isNeeded(int seat) throws IOException {
        byte[] question = new ByteWriter().constant(Calls.NEED).small(seat).toBytes();
        return session.ask(question, setup.patience()).flag();
    }

    /** Gets another certificate, and for one that was promoted what it needs to {@linkplain Member#manage manage}. */
    public synchronized Member renew() throws IOException {
        IOException last = new IOException("no manager is known");
        for (InetSocketAddress manager : setup.book().all()) {
            try {
                Member member = Joining.renew(
                        own, manager, setup.host().random(), setup.host().clock());
                store(files, member.credentials());
                own = member.credentials();
                tls = tls(own, setup.host().clock());
                return member;
            } catch (IOException e) {
                last = e;
            }
        }
        throw last;
    }

    // ------------------------------------------------------------------ what was decided

    private void follow() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (own.isDue(setup.host().clock().instant())) {
                    var _ = renew();
                }
                if (own.isOfEarlierRoot()) {
                    var _ = renew();
                    session.moved(); // managers wait for the new one to be used
                }
                hear();
                announceLevel();
                trouble = "";
            } catch (Refused e) {
                isRemoved |= e.isRemoval();
                trouble = String.valueOf(e.getMessage());
                pause();
            } catch (IOException | RuntimeException e) { // also of a manager that is newer, and of who hears the news
                trouble = String.valueOf(e.getMessage());
                pause(); // what this node knows holds until it hears more
            }
        }
    }

    private void pause() {
        try {
            setup.host().pause(PAUSE);
        } catch (IOException e) {
            // closed
        }
    }

    private void hear() throws IOException {
        byte[] known = view().map(NodeView::digest).orElse(new byte[0]);
        byte[] question = new ByteWriter()
                .constant(Calls.WATCH)
                .number(news.map(News::index).orElse(0L))
                .raw(known)
                .number(life)
                .toBytes();
        ByteReader answer = session.ask(question, PATIENCE);
        byte[] told = answer.raw();
        setup.book().learn(answer);
        keepManagers();
        if (!answer.isAtEnd()) { // managers of before ask nothing
            answer.all(ByteReader::raw).forEach(this::answer);
        }
        if (told.length > 0) {
            News now = News.read(told);
            files.replace(NEWS, told);
            news = Optional.of(now);
            trust(now.view());
            setup.listener().accept(now);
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
                        .constant(Calls.RETURN)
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
            files.replace(LEVEL, NEWEST_LEVEL);
        }
    }

    private void keepManagers() throws IOException {
        byte[] now = setup.book().toBytes();
        if (!Arrays.equals(now, managers)) {
            files.replace(MANAGERS, now);
            managers = now;
        }
    }

    /** Roots are replaced while both are trusted. */
    private synchronized void trust(NodeView now) throws IOException {
        Credentials next = own.trust(now.roots());
        if (!next.roots().equals(own.roots())) {
            store(files, next);
            own = next;
            tls = tls(next, setup.host().clock());
        }
    }

    @Override
    public void close() throws IOException {
        follower.interrupt();
        session.close();
        files.close();
    }
}
