package io.dunlin.node.edge.mesh;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.background.Limit;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.vxlan.errors.SocketError;
import java.io.IOException;
import java.net.BindException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A published host port that forwards to a service. While it has no forwarding targets it does not listen, so clients
 * immediately get "connection refused". Confined to the thread of its {@link EventLoop}, except for {@link #setTargets} and
 * {@link #error}.
 */
public abstract sealed class HostPort permits TcpPort, UdpPort {
    final EventLoop loop;
    final TaskLane lane;
    final IngressEndpoint ingress;
    final PublishedPort port;
    private volatile FilteredSockets.@Nullable Gate gate;
    private boolean isClosed;

    /** The target of the last client, and its index at that time. */
    private @Nullable Target last;

    private int lastIndex;
    private String place = "";

    /** The bound port number, or 0 if the kernel has not assigned one yet. */
    private volatile int number;

    /**
     * The current forwarding targets. The targets for new clients and for existing clients are replaced together, in
     * one atomic write. This keeps an existing client from being dropped when its backend stops accepting new clients.
     */
    private volatile Targets targets = new Targets(List.of(), Set.of());

    private volatile @Nullable String error;
    private volatile boolean isBound;
    private Supplier<Optional<String>> otherPublisher = Optional::empty;

    /**
     * The destinations to which a published port forwards.
     *
     * @param next the targets for new clients, in round-robin order
     * @param all the targets that existing clients may keep using; a set, because it is queried for every packet
     */
    private record Targets(List<Target> next, Set<Target> all) {}

    /** The UDP ports from which the node's data path sends. They yield to published ones. */
    @FunctionalInterface
    public interface SourcePorts {
        /** Frees the port if it is one of them. */
        void vacate(int number) throws IOException;
    }

    /** Creates a port that is not yet open. */
    HostPort(EventLoop loop, IngressEndpoint ingress, PublishedPort port) {
        this.loop = loop;
        this.lane = loop.laneOf(ingress.limits().shares);
        this.ingress = ingress;
        this.port = port;
        this.number = port.published();
    }

    /** Creates a TCP port that is not yet open. */
    public static HostPort tcp(EventLoop loop, IngressEndpoint ingress, PublishedPort port) {
        return new TcpPort(loop, ingress, port);
    }

    /** Creates a UDP or SCTP port that is not yet open. */
    public static HostPort datagram(
            HostSockets sockets,
            IngressEndpoint ingress,
            PublishedPort port,
            PublishedSenders senders,
            SourcePorts sourcePorts) {
        return new UdpPort(sockets, ingress, port, senders, sourcePorts);
    }

    /** Makes the port wait for the host's firewall before it listens. Call this before any other method. Returns this port. */
    public final HostPort filteredBy(FilteredSockets sockets, String service) {
        gate = sockets.gate(service, port, () -> loop.execute(this::reconcile));
        return this;
    }

    /**
     * Sets the lookup of another service for which this node publishes the same port. Call this before {@link #open}. Returns
     * this port.
     */
    public final HostPort conflictingWith(Supplier<Optional<String>> lookup) {
        otherPublisher = lookup;
        return this;
    }

    /**
     * Binds the port, unless it is already bound.
     *
     * @throws IOException if another process has bound it
     */
    public final void open() throws IOException {
        if (isClosed) {
            return;
        }
        try {
            listen();
            FilteredSockets.Gate firewall = gate;
            isBound = firewall == null || firewall.mayListen(number);
            if (!isBound) {
                stopListening(); // Binding has detected any conflict, and has chosen the number.
            }
        } catch (BindException e) {
            throw SocketError.EADDRINUSE.isCauseOf(e)
                    ? new IOException(
                            otherPublisher
                                    .get()
                                    .map(other ->
                                            "this node also publishes the port for " + other + ": publish another port")
                                    .orElse(
                                            "the port is in use by another program on this host: stop that program, or publish another port"),
                            e)
                    : e;
        }
    }

    /** Like {@link #open}, but a port without targets is bound only to detect a conflict, and accepts no client. */
    public final void openIfServing() throws IOException {
        open();
        reconcile();
    }

    /**
     * Replaces the forwarding targets. If the list is empty, the port stops listening until targets are set again.
     * Thread-safe.
     */
    public final void setTargets(List<Target> newTargets) {
        setTargets(newTargets, List.of());
    }

    /**
     * Replaces the forwarding targets for new clients, and sets additional targets for existing clients only.
     * Thread-safe.
     *
     * @param kept the targets, in addition to {@code newTargets}, that existing clients may keep using
     */
    public final void setTargets(List<Target> newTargets, List<Target> kept) {
        var all = new HashSet<>(newTargets);
        all.addAll(kept);
        targets = new Targets(List.copyOf(newTargets), Set.copyOf(all));
        loop.execute(this::reconcile);
    }

    /** Sets the backends on this node, which may {@linkplain PublishedSenders send from a UDP port}. Thread-safe. */
    void setLocalBackends(List<Target> backends) {}

    /** Returns the error that requires the port to be reopened, or empty if no such error has occurred. Thread-safe. */
    public final Optional<String> error() {
        return Optional.ofNullable(error);
    }

    final void fail(IOException reason) {
        error = String.valueOf(reason.getMessage());
    }

    private void reconcile() {
        try {
            if (targets.all().isEmpty()) {
                isBound = false;
                stopListening();
            } else {
                open();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    final boolean hasTarget(Target target) {
        return targets.all().contains(target);
    }

    /**
     * Returns the target for the next client, preferring one with the client's IP version, or null if there are no
     * targets.
     */
    final @Nullable Target next(boolean isIpv4) {
        List<Target> all = targets.next();
        if (all.isEmpty()) {
            return null;
        }
        // If the last target is gone, its successor has moved up to its index.
        int found = last == null ? -1 : all.indexOf(last);
        int first = found < 0 ? lastIndex : found + 1;
        lastIndex = first % all.size();
        for (int i = 0; i < all.size(); i++) {
            if (all.get((first + i) % all.size()).address().isIpv4() == isIpv4) {
                lastIndex = (first + i) % all.size();
                break;
            }
        }
        last = all.get(lastIndex);
        return last;
    }

    /** Stops listening for good, but keeps the connections. */
    final void drain() throws IOException {
        isClosed = true;
        isBound = false;
        stopListening();
    }

    /** Returns whether the port has connections that continue while it does not listen. */
    boolean hasConnections() {
        return false;
    }

    /** Closes the port and resets its connections. If there are many, later tasks of the loop reset most of them. */
    public final void close() throws IOException {
        FilteredSockets.Gate firewall = gate;
        try {
            drain();
        } finally {
            if (firewall != null) {
                firewall.close();
            }
        }
        closeClients();
    }

    /** Closes the port and ignores failures, for callers that cannot handle them. */
    public final void end() {
        try {
            close();
        } catch (IOException e) {
            // Ignored: the socket is closed even if this call fails.
        }
    }

    /** Returns the bound port number, or 0 if the kernel has not assigned one yet. Thread-safe. */
    public final int number() {
        return number;
    }

    /** Returns whether this port, and thus no other program, listens on the given number. Thread-safe. */
    final boolean isBoundTo(int candidate) {
        return isBound && number == candidate;
    }

    final void number(int chosen) {
        number = chosen;
        place = "port " + chosen + " in "
                + Limit.network(ingress.limits().shares.network());
    }

    /** Returns the port's name in a problem. */
    final String place() {
        return place;
    }

    abstract void listen() throws IOException;

    abstract void stopListening() throws IOException;

    abstract void closeClients();
}
