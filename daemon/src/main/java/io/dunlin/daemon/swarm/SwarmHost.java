package io.dunlin.daemon.swarm;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.assembly.Credentials;
import io.dunlin.swarm.assembly.MemberStatus;
import io.dunlin.swarm.assembly.SwarmBackup;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A host's place in a swarm, which it may have from its start, or come to, and leave again. One change at a time; any thread. */
public final class SwarmHost implements AutoCloseable {

    private static final String ALREADY_MEMBER =
            "this node is already part of a swarm: \"overlay-node swarm leave\" leaves it, to begin or join another one";

    private final String name;
    private final Path directory;

    private final Consumer<String> lines;
    private final Node node;
    private volatile @Nullable SwarmMode swarm;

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
    public SwarmHost(String name, Path directory, Node node, Consumer<String> lines) {
        this.name = name;
        this.directory = directory;

        this.node = node;
        this.lines = lines;
    }

    /** What the host's node belongs to now. */
    public ClusterMode belonging() {
        SwarmMode now = swarm;
        return now == null ? ClusterMode.NOTHING : now;
    }

    /** Returns the plan of a node without a file, as a person described it when the host came into its swarm. */
    public Optional<NodePlan> plan() {
        return Optional.ofNullable(swarm).map(now -> SwarmPlan.of(name, now));
    }

    private SwarmMembership.Settings settings(SwarmPlace place) {
        return new SwarmMembership.Settings(name, directory, place.listenNow(), place.advertiseNow(), lines);
    }

    /** Goes on in the swarm that the host's files belong to, if there are any. */
    public synchronized void resume() throws IOException {
        if (SwarmMembership.exists(directory)) {
            SwarmPlace place = SwarmPlace.read(directory);
            SwarmMembership membership = SwarmMembership.resume(settings(place));
            try {
                membership.awaitLostAssignments();
                adopt(membership, place);
            } catch (IOException | RuntimeException e) {
                try (membership) {
                    throw e;
                }
            }
        }
    }

    private void adopt(SwarmMembership membership, SwarmPlace place) throws IOException {
        membership.activate();
        swarm = new SwarmMode(membership, place, directory);
        MemberStatus status = membership.status();
        lines.accept("node " + status.nodeName() + " (" + status.nodeId() + ") is part of swarm " + status.swarmId()
                + (status.isManager() ? ", as a manager" : ""));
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
        SwarmMembership membership = SwarmMembership.init(settings(place), pools, dataPathPort);
        enter(membership, place);
        membership.createIngressNetwork();
        node.restart("it is in a swarm now");
    }

    /** Begins again with a swarm that a file has. */
    public synchronized void restore(SwarmPlace place, Path file) throws IOException {
        requireNone();
        SwarmBackup backup;
        try {
            backup = SwarmBackup.read(file);
        } catch (IOException e) {
            throw new BadInput("cannot restore " + file + ": " + OneLine.reason(e), e);
        }
        enter(SwarmMembership.restore(settings(place), backup), place);
        node.restart("it is in a swarm again");
    }

    /** Keeps the swarm in a new file that is its owner's alone. */
    public void backup(Path file) throws IOException {
        SwarmBackup backup = requireMember().backup();
        try {
            backup.write(file);
        } catch (FileAlreadyExistsException e) {
            throw new BadInput(file + " is there already: name a new file", e);
        } catch (IOException e) {
            throw new BadInput("cannot write " + file + ": " + OneLine.reason(e), e);
        }
    }

    public synchronized void join(SwarmPlace place, String token, List<InetSocketAddress> managers) throws IOException {
        requireNone();
        enter(SwarmMembership.join(settings(place), token, managers), place);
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
        SwarmMode now = requireNode();
        boolean haveManagersMoved;
        try {
            haveManagersMoved = now.membership().findManagers(managers);
        } catch (SwarmMembership.UnreachableException e) {
            throw new BadInput(ALREADY_MEMBER + ". No manager of its own swarm answers there: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
        boolean hasMoved = place != null && !place.equals(now.place());
        if (place != null && hasMoved) {
            now.moveTo(place);
        }
        if (hasMoved || haveManagersMoved) {
            node.restart("its swarm has new addresses"); // Gossip takes its seeds when it starts.
        }
    }

    private void enter(SwarmMembership membership, SwarmPlace place) throws IOException {
        try {
            place.write(directory);
            Optional<OverlayNode> running = node.running();
            if (running.isPresent()) {
                membership.importNetworks(running.get());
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
        SwarmMode now = requireNode();
        now.membership().requireRaftLog();
        now.membership().close();
        swarm = null;
        adopt(SwarmMembership.forceNewCluster(settings(now.place())), now.place());
        node.restart("it goes on with the swarm alone");
    }

    public synchronized void leave(boolean isForced) throws IOException {
        SwarmMode now = requireNode();
        now.membership().leave(isForced);
        now.stopTasks();
        now.membership().close();
        swarm = null;
        SwarmPlace.remove(directory);
        now.membership().deleteKeyRing();
        node.restart("it has left its swarm");
    }

    // ------------------------------------------------------------------ what is so

    private SwarmMode requireNode() {
        SwarmMode now = swarm;
        if (now == null) {
            throw new BadInput(
                    "this node is part of no swarm: \"overlay-node swarm init\" begins one, and \"swarm join\" joins one");
        }
        return now;
    }

    /** @throws BadInput if the host is in no swarm */
    private SwarmMembership requireMember() {
        return requireNode().membership();
    }

    /** Returns the host's standing in its swarm. */
    public MemberStatus status() {
        return requireMember().status();
    }

    /** Returns the swarm's join tokens and certificate authority. */
    public Credentials credentials() {
        return requireMember().credentials();
    }

    /** Throws {@link IllegalArgumentException} if the text is not a join token. */
    public static void checkToken(String token) {
        SwarmMembership.checkToken(token);
    }

    /** Ends the tasks that this host runs for its swarm. Its node has to be there for that. */
    public void endTasks() throws IOException {
        SwarmMode now = swarm;
        if (now != null) {
            now.stopTasks();
        }
    }

    @Override
    public void close() throws IOException {
        SwarmMode now = swarm;
        if (now != null) {

            now.membership().close();
        }
    }
}
