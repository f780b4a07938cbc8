package io.dunlin.kubernetes.pairs;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.wire.Keys;
import io.dunlin.vxlan.io.linux.internal.VmClock;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * A workload's sessions with the peers that it calls, and with those that call it (docs/adr/0094). Thread-safe.
 *
 * <ol>
 *   <li>Before a connection, the caller {@linkplain #ask asks} whether the overlay reaches its destination.
 *   <li>If there is no session, {@link Destinations} dials the peer's TCP port. Only a workload that the network admits there
 *       gets one, and nothing is relayed.
 *   <li>The {@link SessionHandshake} authenticates both ends and agrees on keys, which the {@link SessionTable} installs.
 *   <li>A probe shows that packets pass, and the peer offers the ports on which it listens.
 *   <li>For each port, the {@link PortProver} shows that the network admits the caller there too.
 *   <li>The {@link SessionLoop} reports changes of that offer, and the end of the peer.
 * </ol>
 */
public final class Pairings implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(Pairings.class);
    private static final int BACKLOG = 1024;

    private final LongSupplier nanoClock;
    private final Predicate<InetAddress> isUnlisted;
    private final SessionHandshake handshake;
    private final SessionTable table;
    private final DataPath dataPath;
    private final PortGrants grants;
    private final SessionLoop loop;
    private final PortProver prover;
    private final Destinations destinations;

    Pairings(
            ServerSocketChannel listener,
            DataPath dataPath,
            KernelSockets kernel,
            Workload workload,
            Keys keys,
            Predicate<InetAddress> isUnlisted,
            LongSupplier nanoClock,
            Supervisor supervisor)
            throws IOException {
        var own = (InetSocketAddress) Objects.requireNonNull(listener.getLocalAddress());
        this.nanoClock = nanoClock;
        this.isUnlisted = isUnlisted;
        this.handshake = new SessionHandshake(
                workload,
                IpAddress.of(own.getAddress()),
                dataPath.mtu(),
                keys,
                nanoClock,
                VmClock.generation(LOG::warn));
        this.table = new SessionTable(dataPath, own.getPort(), nanoClock);
        this.dataPath = dataPath;
        this.grants = new PortGrants(kernel, nanoClock);
        this.loop = new SessionLoop(listener, handshake, table, grants, dataPath, nanoClock, supervisor);
        this.prover = new PortProver(own.getAddress(), kernel, loop, nanoClock);
        this.destinations = new Destinations(own, handshake, table, loop, prover, dataPath, nanoClock);
    }

    /**
     * Takes the pairing port. Peers that dial it wait until {@link #start}.
     *
     * @throws java.net.BindException if another program has the port
     */
    public static ServerSocketChannel listen(InetSocketAddress own) throws IOException {
        var listener = ServerSocketChannel.open(
                own.getAddress() instanceof Inet4Address ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            return listener.bind(own, BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /**
     * Starts to serve peers, on a node whose data path has the same port as the listener.
     *
     * @param isUnlisted tests whether the platform is known not to list a workload at an address
     */
    public static Pairings start(
            ServerSocketChannel listener,
            PairNode node,
            KernelSockets kernel,
            Workload workload,
            Keys keys,
            Predicate<InetAddress> isUnlisted)
            throws IOException {
        var pairings = new Pairings(
                listener,
                node,
                kernel,
                workload,
                keys,
                isUnlisted,
                System::nanoTime,
                node.node().supervisor());
        pairings.start(pairings::tick);

        return pairings;
    }

    void start(Runnable periodic) {
        loop.start(periodic);
    }

    /** Returns the number of open sessions with a peer, for tests. */
    int sessionsWith(IpAddress peer) {
        return table.countOf(peer);
    }

    void tick() {
        table.tick(address -> isUnlisted.test(address.toInetAddress()));
        grants.tick(dataPath.listeningPorts());
        prover.tick(nanoClock.getAsLong());
        destinations.tick();
    }

    /**
     * Returns whether the overlay reaches a TCP port. Does not block: while the answer is {@link Answer.Waiting}, call it again
     * after each {@linkplain #notifyOfAnswers notification}, and from time to time.
     *
     * @param workload the {@link Workload#id} that the platform lists at the address. What is known of another is discarded
     * @param since when the connection began, in {@link System#nanoTime}
     */
    public Answer ask(InetSocketAddress target, String workload, long since) {
        return destinations
                .of(IpAddress.of(target.getAddress()), workload)
                .map(found -> found.ask(workload, target.getPort(), since, nanoClock.getAsLong()))
                .orElseGet(() -> new Answer.Unserved(
                        Answer.Obstacle.FAILED, "this JVM already calls " + SessionTable.MAX_PEERS + " peers", false));
    }

    /** Returns the latest answer, however old it is, without asking the peer. */
    public Answer peek(InetSocketAddress target) {
        return destinations
                .find(IpAddress.of(target.getAddress()))
                .map(found -> found.peek(target.getPort(), nanoClock.getAsLong()))
                .orElseGet(() -> new Answer.Waiting(false));
    }

    /** Sets what runs whenever an answer may have changed. It must not block. */
    public void notifyOfAnswers(Runnable listener) {
        loop.notifyOfAnswers(listener);
    }

    /** Sets what hears of a peer that wants a port on which this workload does not listen. It must not block. */
    public void notifyOfMisses(ObjIntConsumer<InetAddress> listener) {
        loop.notifyOfMisses(listener);
    }

    /** Pairs with an address in the background, so that a later {@link #ask} need not wait. */
    public void prepare(InetAddress address, String workload) {
        destinations
                .of(IpAddress.of(address), workload)
                .ifPresent(found -> found.want(workload, nanoClock.getAsLong()));
    }

    /** Returns the workload that has dialed this one from an address. Does not block. */
    public Optional<Workload> callerAt(IpAddress address) {
        return table.callerAt(address).map(Message.Hello::workload);
    }

    /** Returns the {@linkplain #callerAt caller} at an address, if it has proven its access to a port. Does not block. */
    public Optional<Workload> admittedAt(IpAddress address, int port) {
        return table.callerAt(address)
                .filter(caller -> grants.admits(caller, port))
                .map(Message.Hello::workload);
    }

    /** Returns whether a connection of the kernel only proves a caller's access, so that the program must not get it. */
    public boolean isInboundProof(int port, InetSocketAddress client) {
        return grants.expects(new KernelSockets.Inbound(client, port));
    }

    /** Notes that the kernel has delivered a connection, and returns whether it is a proof. If so, the caller closes it. */
    public boolean takeProof(int port, InetSocketAddress client) {
        return grants.take(new KernelSockets.Inbound(client, port));
    }

    /** Returns whether a connection of the kernel is one of this workload's recent proofs. */
    public boolean isOutboundProof(int sourcePort, InetSocketAddress server) {
        return prover.isProof(sourcePort, server);
    }

    /** Returns the peers that have a session, by address. */
    public Map<IpAddress, Workload> peers() {
        var peers = new TreeMap<IpAddress, Workload>();
        table.newest()
                .forEach(session ->
                        peers.put(session.peer().address(), session.peer().workload()));
        return peers;
    }

    /** Tells the callers to prefer other peers, and waits until they have confirmed it. Returns whether there were any. */
    public boolean drain(Duration patience) {
        return loop.drain(patience);
    }

    /** Ends the sessions. Close the node first, because peers reset the connections that remain. */
    @Override
    public void close() throws IOException {
        try (loop) {
            table.close();
        }
    }
}
