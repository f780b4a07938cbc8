package io.dunlin.node.mesh;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.host.HostSockets;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.BindException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A host port that forwards to a service. While it has no targets it does not listen, so the kernel refuses clients
 * immediately. Confined to the {@link HostSockets} thread, except for {@link #become} and {@link #trouble}.
 */
public abstract sealed class HostPort permits TcpPort, UdpPort {
    final HostSockets sockets;
    final Entrance entrance;
    final PublishedPort port;
    private boolean isClosed;
    private int turn;

    /** The bound port number, or 0 if the kernel has not assigned one yet. */
    private volatile int number;

    /**
     * The current targets. They are replaced atomically, so a client is not dropped when its target only moves between
     * the two collections.
     */
    private volatile Leads leads = new Leads(List.of(), Set.of());

    private volatile @Nullable String trouble;

    /**
     * The targets of a port.
     *
     * @param next the targets for new clients, in round-robin order
     * @param all the targets that existing clients may keep; a set, because it is queried for every packet
     */
    private record Leads(List<Target> next, Set<Target> all) {}

    /** Creates a port that is not yet open. */
    HostPort(HostSockets sockets, Entrance entrance, PublishedPort port) {
        this.sockets = sockets;
        this.entrance = entrance;
        this.port = port;
        this.number = port.published();
    }

    /** Creates an unopened port of the subclass that handles the given protocol. */
    public static HostPort of(HostSockets sockets, Entrance entrance, PublishedPort port) {
        return port.protocol() == IpProtocol.TCP
                ? new TcpPort(sockets, entrance, port)
                : new UdpPort(sockets, entrance, port);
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
        } catch (BindException e) {
            throw String.valueOf(e.getMessage()).contains("in use")
                    ? new IOException(
                            "the port is in use by another program on this host: stop that program, or publish another port",
                            e)
                    : e;
        }
    }

    /** Replaces the targets. With no targets, the port stops listening until it has some again. Thread-safe. */
    public final void become(List<Target> now) {
        become(now, List.of());
    }

    /**
     * Replaces the targets, and lets existing clients keep additional ones. Thread-safe.
     *
     * @param kept the targets, in addition to {@code now}, that existing clients may keep using
     */
    public final void become(List<Target> now, List<Target> kept) {
        var all = new HashSet<>(now);
        all.addAll(kept);
        leads = new Leads(List.copyOf(now), Set.copyOf(all));
        sockets.execute(this::settle);
    }

    /** Returns the error that requires the port to be reopened, or empty if it works. Thread-safe. */
    public final Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    final void fail(IOException reason) {
        trouble = String.valueOf(reason.getMessage());
    }

    private void settle() {
        try {
            if (leads.all().isEmpty()) {
                stopListening();
            } else {
                open();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    final boolean leadsTo(Target target) {
        return leads.all().contains(target);
    }

    /**
     * Returns the target for the next client, preferring one with the client's IP version, or null if there are no
     * targets.
     */
    final @Nullable Target next(boolean isIpv4) {
        List<Target> all = leads.next();
        if (all.isEmpty()) {
            return null;
        }
        int first = turn++ & Integer.MAX_VALUE;
        for (int i = 0; i < all.size(); i++) {
            Target target = all.get((first + i) % all.size());
            if (target.address().isIpv4() == isIpv4) {
                return target;
            }
        }
        return all.get(first % all.size());
    }

    /** Closes the port and resets its connections. */
    public final void close() throws IOException {
        isClosed = true;
        stopListening();
        endClients();
    }

    /** Closes the port and ignores failures, for callers that cannot handle them. */
    public final void end() {
        try {
            close();
        } catch (IOException e) {
            // the socket is closed regardless
        }
    }

    /** Returns the bound port number, or 0 if the kernel has not assigned one yet. Thread-safe. */
    public final int number() {
        return number;
    }

    final void number(int chosen) {
        number = chosen;
    }

    abstract void listen() throws IOException;

    abstract void stopListening() throws IOException;

    abstract void endClients();
}
