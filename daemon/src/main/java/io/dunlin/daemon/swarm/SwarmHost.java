package io.dunlin.daemon.swarm;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.Backup;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.manager.Memberships;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.assembly.Credentials;
import io.dunlin.swarm.assembly.MemberStatus;
import io.dunlin.swarm.manage.BackupFile;
import io.dunlin.swarm.manage.Ingress;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A host's place in a swarm, which it may have from its start, or come to, and leave again. One change at a time; any thread. */
public final class SwarmHost implements AutoCloseable {
    /** How long a change may wait for managers to agree. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration LOOK = Duration.ofMillis(500);

    private static final String ALREADY_MEMBER =
            "this node is already part of a swarm: \"overlay-node swarm leave\" leaves it, to begin or join another one";

    private final String name;
    private final Path directory;
    private final Host host;
    private final Consumer<String> lines;
    private final Node node;
    private volatile @Nullable SwarmNode swarm;

    /** The node of this host. It starts anew when the host comes into a swarm, and when it leaves. */
    public interface Node {
        /** Returns the node that runs now, if one does. */
        Optional<OverlayNode> running();

        /** Starts the node anew, in the swarm that the host is in now, or outside of any. */
        void restart(String why) throws IOException;
    }

    /**
     * Describes a host that is in no swarm until {@link #resume}.
     *
     * @param name of the host's node
     * @param directory for its files, which are those of a swarm alone
     * @param lines gets what happens, for people
     */
    public SwarmHost(String name, Path directory, Host host, Node node, Consumer<String> lines) {
        this.name = name;
        this.directory = directory;
        this.host = host;
        this.node = node;
        this.lines = lines;
    }

    /** What the host's node belongs to now. */
    public ClusterMode belonging() {
        SwarmNode now = swarm;
        return now == null ? ClusterMode.NOTHING : now;
    }

    /** Returns the plan of a node without a file, as a person described it when the host came into its swarm. */
    public Optional<NodePlan> plan() {
        return Optional.ofNullable(swarm).map(now -> SwarmPlan.of(name, now));
    }

    private Membership.Setup setup(SwarmPlace place) {
        HostPort listen = place.listenNow();
        return new Membership.Setup(
                name, directory, new InetSocketAddress(listen.host(), listen.port()), host, PATIENCE);
    }

    private static boolean isThere(Path directory) throws IOException {
        return Files.exists(directory) && Memberships.isThere(directory);
    }

    /** Goes on in the swarm that the host's files belong to, if there are any. */
    public synchronized void resume() throws IOException {
        if (isThere(directory)) {
            SwarmPlace place = SwarmPlace.read(directory);
            Membership membership = Memberships.resume(setup(place), place.advertiseNow());
            if (membership.news().isEmpty()) {
                lines.accept("node " + name + " waits for the managers of its swarm, of whom it has not heard yet: "
                        + directory.resolve("node/news") + " is missing or damaged, and they send it again");
            }
            while (membership.news().isEmpty()) {
                host.pause(LOOK);
            }
            adopt(membership, place);
        }
    }

    private void adopt(Membership membership, SwarmPlace place) throws IOException {
        Assignments news = membership.await(_ -> true, PATIENCE);
        swarm = new SwarmNode(
                membership,
                host,
                place,
                SwarmGossip.of(membership),
                SwarmSettings.usableRing(directory, lines),
                new HostTasks(membership, host, directory));
        lines.accept("node " + news.view().name() + " (" + membership.node() + ") is part of swarm "
                + news.view().swarm() + (news.view().seat() > 0 ? ", as a manager" : ""));
    }

    // ------------------------------------------------------------------ changes

    private void requireNone() {
        if (swarm != null) {
            throw new BadInput(ALREADY_MEMBER);
        }
    }

    /** Begins a swarm, which gets the networks that the host's node has. */
    public synchronized void init(SwarmPlace place, IpamConfig pools, int dataPathPort) throws IOException {
        requireNone();
        Membership membership = Memberships.found(setup(place), place.advertiseNow(), pools, dataPathPort);
        enter(membership, place);
        Ingress.make(membership.requireManager(), host);
        node.restart("it is in a swarm now");
    }

    /** Begins again with a swarm that a file has. */
    public synchronized void restore(SwarmPlace place, Path file) throws IOException {
        requireNone();
        Backup backup;
        try {
            backup = Backup.read(file);
        } catch (IOException e) {
            throw new BadInput("cannot restore " + file + ": " + OneLine.reason(e), e);
        }
        enter(Memberships.restore(setup(place), place.advertiseNow(), backup), place);
        node.restart("it is in a swarm again");
    }

    /** Keeps the swarm in a new file that is its owner's alone. */
    public void backup(Path file) throws IOException {
        Backup backup = requireMember().requireManager().backup();
        try {
            BackupFile.write(backup, file);
        } catch (FileAlreadyExistsException e) {
            throw new BadInput(file + " is there already: name a new file", e);
        } catch (IOException e) {
            throw new BadInput("cannot write " + file + ": " + OneLine.reason(e), e);
        }
    }

    public synchronized void join(SwarmPlace place, String token, List<InetSocketAddress> managers) throws IOException {
        requireNone();
        enter(Memberships.join(setup(place), place.advertiseNow(), JoinToken.parse(token), managers), place);
        node.restart("it is in a swarm now");
    }

    public boolean isMember() {
        return swarm != null;
    }

    /**
     * Finds the managers of the host's own swarm at new addresses. The node keeps its identity, role and labels.
     *
     * @param place the host's own new addresses; null keeps them
     */
    public synchronized void findManagers(@Nullable SwarmPlace place, List<InetSocketAddress> managers)
            throws IOException {
        SwarmNode now = requireNode();
        List<InetSocketAddress> before = now.membership().managers();
        try {
            now.membership().findManagers(managers);
        } catch (Refused e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new BadInput(ALREADY_MEMBER + ". No manager of its own swarm answers there: " + e.getMessage(), e);
        }
        boolean hasMoved = place != null && !place.equals(now.place());
        if (place != null && hasMoved) {
            place.write(directory);
            swarm = new SwarmNode(now.membership(), host, place, now.gossip(), now.ring(), now.tasks());
        }
        if (hasMoved || !before.equals(now.membership().managers())) {
            node.restart("its swarm has new addresses"); // Gossip takes its seeds when it starts.
        }
    }

    private void enter(Membership membership, SwarmPlace place) throws IOException {
        try {
            place.write(directory);
            Optional<OverlayNode> running = node.running();
            if (running.isPresent()) {
                new Moving(membership, host, lines).bring(running.get());
            }
            adopt(membership, place);
        } catch (IOException | RuntimeException e) {
            try {
                membership.leave(true);
                SwarmPlace.remove(directory);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    /** Goes on alone as the manager of its swarm, as the others are lost for good. */
    public synchronized void forceNewCluster() throws IOException {
        SwarmNode now = requireNode();
        now.membership().requireManagerLog();
        now.gossip().close();
        now.membership().close();
        swarm = null;
        adopt(Memberships.resumeAlone(setup(now.place()), now.place().advertiseNow()), now.place());
        node.restart("it goes on with the swarm alone");
    }

    public synchronized void leave(boolean isForced) throws IOException {
        SwarmNode now = requireNode();
        now.membership().leave(isForced);
        now.tasks().end();
        now.gossip().close();
        swarm = null;
        SwarmPlace.remove(directory);
        Files.deleteIfExists(SwarmSettings.ring(directory));
        node.restart("it has left its swarm");
    }

    // ------------------------------------------------------------------ what is so

    private SwarmNode requireNode() {
        SwarmNode now = swarm;
        if (now == null) {
            throw new BadInput(
                    "this node is part of no swarm: \"overlay-node swarm init\" begins one, and \"swarm join\" joins one");
        }
        return now;
    }

    /** @throws BadInput if the host is in no swarm */
    private Membership requireMember() {
        return requireNode().membership();
    }

    /** Returns the host's standing in its swarm. */
    public MemberStatus status() {
        Membership member = requireMember();
        Assignments news = member.news().orElseThrow();
        return new MemberStatus(
                news.view().swarm(),
                member.node(),
                news.view().name(),
                news.view().seat() > 0,
                member.managers().stream()
                        .map(at -> new HostPort(at.getHostString(), at.getPort()))
                        .toList(),
                member.trouble());
    }

    /** Returns the swarm's join tokens and certificate authority. */
    public Credentials credentials() {
        return new Credentials(requireMember());
    }

    /** Throws {@link IllegalArgumentException} if the text is not a join token. */
    public static void checkToken(String token) {
        var _ = JoinToken.parse(token);
    }

    /** Ends the tasks that this host runs for its swarm. Its node has to be there for that. */
    public void endTasks() throws IOException {
        SwarmNode now = swarm;
        if (now != null) {
            now.tasks().end();
        }
    }

    @Override
    public void close() throws IOException {
        SwarmNode now = swarm;
        if (now != null) {
            now.gossip().close();
            now.membership().close();
        }
    }
}
