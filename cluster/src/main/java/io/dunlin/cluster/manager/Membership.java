package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.DamagedLog;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's membership in a swarm. It always runs a {@link Worker}, and also runs a {@link Manager} while the node has
 * the manager role. It follows promotions and demotions automatically. Thread-safe.
 */
public final class Membership implements SwarmPart, Closeable {
    static final String WORKER = "node";
    static final String MANAGER = "manager";
    private static final Duration LOOK = Duration.ofMillis(500);

    /** How long a leaving manager waits for the others to remove it from Raft. */
    private static final Duration FAREWELL = Duration.ofSeconds(10);

    private final Setup setup;
    private final AddressBook book;
    private final Listeners listeners;
    private final Worker worker;
    private final Seating seating;
    private final Thread keeper;
    private volatile String advertise;
    private volatile String trouble = "";

    /**
     * The configuration of a membership.
     *
     * @param name the node's name; the swarm appends a suffix if another node has it
     * @param directory the directory that holds only this membership's files
     * @param listen the address on which the node listens if it is a manager
     * @param patience how long a change may wait for its commit before it is refused
     */
    public record Setup(String name, Path directory, InetSocketAddress listen, Host host, Duration patience) {}

    Membership(
            Setup setup,
            AddressBook book,
            Listeners listeners,
            Worker worker,
            @Nullable Manager manager,
            String advertise) {
        this.setup = setup;
        this.book = book;
        this.listeners = listeners;
        this.worker = worker;
        this.advertise = advertise;
        this.seating = new Seating(
                () -> ofManager(setup, book, this.advertise),
                worker,
                new UsedSeat(setup.directory().resolve(WORKER)),
                manager);
        this.keeper = Thread.ofVirtual().name("dunlin-membership").unstarted(this::keep);
    }

    /**
     * Starts the manager from the node's files. If they are damaged, the node continues as a worker and reports the
     * damage.
     */
    void resumeManager() throws IOException {
        seating.resume();
    }

    /** Starts following promotions and demotions. */
    Membership start() {
        keeper.start();
        return this;
    }

    static Worker.Setup ofWorker(Setup setup, AddressBook book, Listeners listeners) {
        return new Worker.Setup(setup.directory().resolve(WORKER), book, setup.host(), setup.patience(), listeners);
    }

    static Manager.Setup ofManager(Setup setup, AddressBook book, String advertise) {
        return new Manager.Setup(
                setup.name(),
                setup.directory().resolve(MANAGER),
                setup.listen(),
                advertise,
                book,
                setup.host(),
                setup.patience());
    }

    @Override
    public String node() {
        return worker.node();
    }

    @Override
    public Optional<Assignments> news() {
        return worker.news();
    }

    @Override
    public void listen(Consumer<Assignments> listener) {
        listeners.add(listener);
        news().ifPresent(listener);
    }

    @Override
    public void ignore(Consumer<Assignments> listener) {
        listeners.remove(listener);
    }

    @Override
    public void answer(UnaryOperator<byte[]> answers) {
        worker.answer(answers);
    }

    @Override
    public List<InetSocketAddress> managers() {
        return book.all();
    }

    @Override
    public Optional<InetSocketAddress> find(String manager) {
        return book.find(manager);
    }

    @Override
    public String trouble() {
        String ofManager = managerTrouble();
        return ofManager.isEmpty() ? worker.trouble() : ofManager;
    }

    /**
     * Returns why this node's manager is stopped or cannot start, or its most recent internal error; empty if it is
     * healthy. Does not block.
     */
    public String managerTrouble() {
        return Stream.of(manager().map(Manager::trouble).orElse(""), seating.trouble(), trouble)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public Optional<Manager> manager() {
        return seating.manager();
    }

    @Override
    public Manager requireManager() throws IOException {
        if (seating.damage().isPresent()) {
            throw new Refused(managerTrouble());
        }
        return (Manager) SwarmPart.super.requireManager();
    }

    /**
     * Checks that this node could {@linkplain Memberships#resumeAlone continue as the only manager}.
     *
     * @throws Refused if it is not a manager, or if a file other than its vote is damaged
     */
    public void requireManagerLog() throws IOException {
        if (seating.damage().filter(DamagedLog::isOfVote).isEmpty()) {
            var _ = requireManager();
        } else {
            ManagerDirectory.checkWithoutVote(ofManager(setup, book, advertise), news());
        }
    }

    @Override
    public Outcome change(Command command) throws IOException {
        Optional<Manager> here = manager().filter(each -> !each.isStopped());
        return here.isPresent() ? here.get().change(command) : worker.change(command);
    }

    @Override
    public NetworkEntry network(String name) throws IOException {
        return worker.network(name);
    }

    @Override
    public byte[] secret(String name) throws IOException {
        return worker.secret(name);
    }

    /**
     * Finds the managers at new addresses. Throws {@link io.dunlin.cluster.identity.Untrusted} if only hosts of another
     * swarm respond there.
     */
    public void findManagers(Collection<InetSocketAddress> addresses) throws IOException {
        worker.findManagers(addresses);
    }

    /** Announces the host's new address. */
    public void moved(String host) throws IOException {
        if (!host.equals(advertise)) {
            advertise = host;
            worker.moved();
            Optional<Manager> here = manager();
            if (here.isPresent()) {
                here.get().moved(host);
            }
        }
    }

    /** Returns whether the swarm has removed this node, which can then only {@link #leave}. */
    @Override
    public boolean isRemoved() {
        return worker.isRemoved();
    }

    // ------------------------------------------------------------------ role changes

    private void keep() {
        try {
            while (true) {
                settle();
                setup.host().pause(LOOK);
            }
        } catch (IOException e) {
            // The membership was closed.
        }
    }

    private void settle() {
        Optional<NodeView> view = worker.view();
        try {
            if (view.isPresent()) {
                seating.settle(view.get());
            }
            trouble = "";
        } catch (IOException e) {
            trouble = String.valueOf(e.getMessage());
        } catch (RuntimeException | OutOfMemoryError e) { // The next round retries.
            trouble = "this node cannot change its role because of an internal error: " + e;
        }
    }

    /**
     * Leaves the swarm, which releases the addresses of this node's endpoints, and deletes the node's files. If the
     * last manager leaves, the swarm ceases to exist.
     *
     * @param isForced whether to leave even if no manager can be notified, or if this node is a manager
     * @throws Refused if this node is a manager and {@code isForced} is false
     */
    public void leave(boolean isForced) throws IOException {
        Optional<Manager> here = manager();
        if (here.isPresent() && !isForced && !isRemoved()) {
            throw new Refused("this node is a manager: demote it first, or leave with --force"
                    + (here.get().read(Membership::managersOf) == 1
                            ? ", which destroys the swarm: this is its last manager"
                            : ""));
        }
        try {
            if (!isRemoved()
                    && !(isForced && isOnlyManagerDamaged())
                    && (here.isEmpty() || here.get().read(Membership::managersOf) > 1)) {
                sayGoodbye(here);
            }
        } catch (IOException e) {
            if (!isForced) {
                throw new IOException(
                        "cannot notify a manager that this node is leaving (use --force to leave anyway): "
                                + e.getMessage(),
                        e);
            }
        }
        close();
        ManagerDirectory.remove(setup.directory().resolve(MANAGER));
        ManagerDirectory.remove(setup.directory().resolve(WORKER));
    }

    /** Returns whether this node is the only manager and is damaged, so that no manager can be notified. */
    private boolean isOnlyManagerDamaged() {
        return seating.damage().isPresent()
                && worker.view().filter(view -> view.managers().size() == 1).isPresent();
    }

    private static long managersOf(ClusterState state) {
        return state.nodes().stream()
                .filter(node -> node.role() == Role.MANAGER)
                .count();
    }

    private void sayGoodbye(Optional<Manager> here) throws IOException {
        if (here.isPresent()) {
            Manager.require(change(new Command.SetRole(node(), Role.WORKER)));
            long end = setup.host().end(FAREWELL);
            while (worker.isNeeded(here.get().seat()) && !setup.host().isOver(end)) {
                setup.host().pause(LOOK);
            }
            seating.end();
            book.forget(List.of(node())); // Makes the worker contact the other managers.
        }
        Manager.require(worker.change(new Command.RemoveNode(node(), false)));
    }

    @Override
    public void close() throws IOException {
        keeper.interrupt();
        worker.close();
        seating.close();
    }
}
