package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.raft.CorruptLogException;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's membership in a swarm. It always runs a {@link Worker}. It also starts a {@link Manager} when the node is
 * promoted, and stops it when the node is demoted. Thread-safe.
 */
public final class Membership implements ClusterMember, Closeable {
    static final String WORKER = "node";
    static final String MANAGER = "manager";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** How long a leaving manager waits for the others to remove it from Raft. */
    private static final Duration DEMOTION_TIMEOUT = Duration.ofSeconds(10);

    /** How long the exit of a temporary node waits for a manager. */
    private static final Duration DEPARTURE_TIMEOUT = Duration.ofSeconds(3);

    private final Setup setup;
    private final AddressBook book;
    private final Listeners listeners;
    private final Worker worker;
    private final RoleReconciler roles;
    private final RoundTimer timer;
    private final Loop reconciler;
    private final AtomicBoolean hasDeparted = new AtomicBoolean();
    private volatile String advertise;
    private volatile String problem = "";

    /**
     * The configuration of a membership.
     *
     * @param name the node's name; the swarm appends a suffix if another node has it
     * @param directory the directory that holds only this membership's files
     * @param listen the address on which the node listens if it is a manager
     * @param commitTimeout how long a change may wait for its commit before it is rejected
     */
    public record Setup(String name, Path directory, InetSocketAddress listen, Host host, Duration commitTimeout) {}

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
        this.roles = new RoleReconciler(
                () -> managerSetup(setup, book, this.advertise),
                worker,
                new LastRaftId(setup.directory().resolve(WORKER)),
                manager);
        this.timer = new RoundTimer(setup.host());
        listeners.add(_ -> timer.wake());
        this.reconciler = setup.host()
                .supervisor()
                .loop("dunlin-role-reconciler", Loop.OnFailure.RESTART, new Rounds(this::reconcile, this::awaitRound));
    }

    /**
     * Starts the manager from the node's files. If they are corrupt, the node continues as a worker and reports the
     * corruption.
     */
    void resumeManager() throws IOException {
        roles.resume();
    }

    /** Starts the thread that applies promotions and demotions of this node. */
    Membership start() {
        if (!isTemporary()) {
            reconciler.start();
        }
        return this;
    }

    static Worker.Setup workerSetup(Setup setup, AddressBook book, Listeners listeners) {
        return new Worker.Setup(
                setup.directory().resolve(WORKER), book, setup.host(), setup.commitTimeout(), listeners);
    }

    static Manager.Setup managerSetup(Setup setup, AddressBook book, String advertise) {
        return new Manager.Setup(
                setup.name(),
                setup.directory().resolve(MANAGER),
                setup.listen(),
                advertise,
                book,
                setup.host(),
                setup.commitTimeout());
    }

    @Override
    public String node() {
        return worker.node();
    }

    @Override
    public Optional<Credentials> credentials() {
        return Optional.of(worker.credentials());
    }

    @Override
    public Optional<Assignments> assignments() {
        return worker.assignments();
    }

    @Override
    public void addListener(Consumer<Assignments> listener) {
        listeners.add(listener);
        assignments().ifPresent(listener);
    }

    @Override
    public void removeListener(Consumer<Assignments> listener) {
        listeners.remove(listener);
    }

    @Override
    public void setQueryHandler(UnaryOperator<byte[]> answers) {
        worker.queries().setHandler(answers);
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
    public String problem() {
        if (isTemporary() && (isRemoved() || worker.contact().isRemoved())) {
            return "this temporary node was removed from the swarm, and "
                    + worker.refusal()
                            .map(cause -> "stays out until its program is started again: " + cause)
                            .orElse("is trying to join again");
        }
        if (isRemoved()) {
            return "node " + node() + " was removed from this swarm"
                    + (worker.hasHadScope()
                            ? ", with its token or by \"node rm\". Start its program again with a valid token"
                            : ". Run \"overlay-node swarm leave\" to leave the swarm");
        }
        String managerSetup = managerProblem();
        return managerSetup.isEmpty() ? worker.problem() : managerSetup;
    }

    /**
     * Returns why the local manager is stopped or cannot start. If it is running, returns its most recent internal
     * error, or an empty string if it is healthy. Does not block.
     */
    public String managerProblem() {
        return Stream.of(manager().map(Manager::problem).orElse(""), roles.problem(), problem)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public String storageProblem() {
        return worker.files().problem();
    }

    @Override
    public void checkStorage() {
        worker.files().checkRoom();
    }

    @Override
    public boolean reachesManagers() {
        return worker.contact().isEstablished();
    }

    @Override
    public Optional<Manager> manager() {
        return roles.manager();
    }

    @Override
    public Manager requireManager() throws IOException {
        if (roles.corruption().isPresent()) {
            throw new RejectedException(managerProblem());
        }
        return (Manager) ClusterMember.super.requireManager();
    }

    /**
     * Checks that this node could {@linkplain Memberships#forceNewCluster force a new cluster}.
     *
     * @throws RejectedException if the node is not a manager, or if a file other than the Raft vote file is corrupt
     */
    public void requireManagerLog() throws IOException {
        if (roles.corruption().filter(CorruptLogException::isVoteFile).isEmpty()) {
            var _ = requireManager();
        } else {
            ManagerDirectory.checkWithoutVote(managerSetup(setup, book, advertise), assignments());
        }
    }

    @Override
    public Outcome change(Command command) throws IOException {
        Optional<Manager> local = manager().filter(each -> !each.isStopped());
        return local.isPresent() ? local.get().change(command) : worker.change(command);
    }

    @Override
    public NetworkEntry network(String name) throws IOException {
        return worker.network(name);
    }

    /** Asks a manager for the names of the attachable networks. */
    public List<String> attachableNetworks() throws IOException {
        return worker.attachableNetworks();
    }

    @Override
    public byte[] secret(String name) throws IOException {
        return worker.secret(name);
    }

    /**
     * Reconnects to the managers at the given addresses, after their addresses have changed. Throws
     * {@link io.dunlin.cluster.identity.UntrustedPeerException} if all responding managers belong to another swarm.
     */
    public void findManagers(Collection<InetSocketAddress> addresses) throws IOException {
        worker.findManagers(addresses);
    }

    /**
     * Moves this node from its scoped token to another, so that it outlasts the old one. It keeps its ID, keys and addresses.
     * Idempotent.
     *
     * @return the new token's name
     * @throws RejectedException if the token is invalid, or allows less than the old one
     */
    public String moveTo(JoinToken token) throws IOException {
        return worker.moveTo(token);
    }

    /** Returns whether this node exists only as long as its process. */
    public boolean isTemporary() {
        return worker.isTemporary();
    }

    @Override
    public List<InetSocketAddress> rememberedMembers() {
        return worker.addresses().members().all();
    }

    @Override
    public List<InetSocketAddress> entryPoints() {
        return worker.addresses().entryPoints();
    }

    @Override
    public void onLinksChanged(List<InetSocketAddress> members, boolean hasRoamed) {
        worker.addresses().addLearned(members);
        try {
            if (hasRoamed) {
                worker.resetConnections();
            }
        } catch (IOException e) {
            problem = "cannot close the connections to the managers: " + e.getMessage();
            timer.wake(); // The next round clears the problem.
        }
    }

    @Override
    public void setDetours(Supplier<List<InetSocketAddress>> members) {
        worker.setDetours(() -> manager().isPresent() ? List.of() : members.get());
    }

    /** Announces the host's new address. */
    public void updateAddress(String host) throws IOException {
        if (!host.equals(advertise)) {
            advertise = host;
            worker.resetConnections();
            Optional<Manager> local = manager();
            if (local.isPresent()) {
                local.get().updateAddress(host);
            }
        }
    }

    /** Returns whether this node is out of the swarm for good. Such a node can only call {@link #leave}. */
    @Override
    public boolean isRemoved() {
        return isTemporary() ? worker.refusal().isPresent() : worker.contact().isRemoved();
    }

    @Override
    public boolean isClone() {
        return worker.contact().isClone();
    }

    @Override
    public boolean mayBeClone() {
        return worker.contact().mayBeClone();
    }

    // ------------------------------------------------------------------ role changes

    private void awaitRound() throws InterruptedIOException {
        timer.await(
                POLL_INTERVAL,
                problem.isEmpty() && worker.view().filter(roles::hasConverged).isPresent());
    }

    private void reconcile() {
        Optional<NodeView> view = worker.view();
        try {
            if (view.isPresent()) {
                roles.reconcile(view.get());
            }
            problem = "";
        } catch (IOException e) {
            problem = String.valueOf(e.getMessage());
        } catch (RuntimeException e) { // The role change is retried on the next iteration.
            problem = "this node cannot change its role because of an internal error: " + e;
        }
    }

    /**
     * Leaves the swarm, which releases the addresses of this node's endpoints, and deletes the node's files. If the
     * last manager leaves, the swarm ceases to exist.
     *
     * @param isForced whether to leave even if no manager can be notified, or if this node is a manager
     * @throws RejectedException if this node is a manager and {@code isForced} is false
     */
    public void leave(boolean isForced) throws IOException {
        if (isTemporary()) {
            depart();
            return;
        }
        Optional<Manager> local = manager();
        if (local.isPresent() && !isForced && !isRemoved()) {
            throw new RejectedException("this node is a manager: demote it first, or leave with --force"
                    + (local.get().read(Membership::countManagers) == 1
                            ? ", which destroys the swarm: this is its last manager"
                            : ""));
        }
        try {
            if (!isRemoved()
                    && !(isForced && isOnlyManagerCorrupt())
                    && (local.isEmpty() || local.get().read(Membership::countManagers) > 1)) {
                deregister(local);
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
        MembershipFiles.delete(setup.directory());
    }

    /** Removes a temporary node from the swarm. If no manager responds at once, the leader removes it later. */
    private void depart() throws IOException {
        if (hasDeparted.getAndSet(true)) {
            return;
        }
        Thread request = setup.host().supervisor().spawn("dunlin-leave-request", () -> {
            try {
                worker.depart();
            } catch (IOException e) {
                problem = "cannot notify a manager that this node is leaving: " + e.getMessage();
            }
        });
        boolean isInterrupted = Thread.interrupted(); // A program that is interrupted should still depart.
        try {
            var _ = request.join(DEPARTURE_TIMEOUT);
        } catch (InterruptedException _) {
            isInterrupted = true;
        } finally {
            request.interrupt();
            close();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Returns whether this node is the only manager and its files are corrupt, in which case no manager can be
     * notified.
     */
    private boolean isOnlyManagerCorrupt() {
        return roles.corruption().isPresent()
                && worker.view().filter(view -> view.managers().size() == 1).isPresent();
    }

    private static long countManagers(ClusterState state) {
        return state.nodes().stream()
                .filter(node -> node.role() == Role.MANAGER)
                .count();
    }

    private void deregister(Optional<Manager> local) throws IOException {
        if (local.isPresent()) {
            Manager.require(change(new Command.SetRole(node(), Role.WORKER)));
            long deadline = setup.host().deadline(DEMOTION_TIMEOUT);
            while (worker.isNeeded(local.get().raftId()) && !setup.host().isExpired(deadline)) {
                setup.host().pause(POLL_INTERVAL);
            }
            roles.stopManager();
            // Remove this node's own address, so that the worker contacts the other managers.
            book.removeAll(List.of(node()));
        }
        Manager.require(worker.change(new Command.RemoveNode(node(), false)));
    }

    @Override
    public void close() throws IOException {
        reconciler.stop();
        timer.close();
        worker.close();
        roles.close();
    }
}
