package io.dunlin.agent.pod;

import io.dunlin.agent.options.PodOptions;
import io.dunlin.agent.pod.SocketOwners.Owner;
import io.dunlin.agent.pod.SocketTable.Row;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.routing.Decision;
import io.dunlin.kubernetes.routing.Reason;
import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.kubernetes.routing.UnencryptedPeers.Direction;
import io.dunlin.kubernetes.routing.UnencryptedPeers.Sighting;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records a pod's clear text, and decides which of it is a fault. It hears of the member's own sockets at once, and of all others
 * when it {@linkplain #review reviews} the kernel's table, which also shows for how long a connection lasts. Thread-safe.
 *
 * <ol>
 *   <li>A connection from a member to a JVM of this pod is a fault.
 *   <li>So is a JVM's connection that something has kept off the overlay, or whose destination an agent is known to serve.
 *   <li>Other programs, such as a labeled database or a sidecar, are only listed.
 *   <li>In a strict pod, every listener that no agent guards is a fault.
 *   <li>The ports that are open on purpose, or acknowledged, are exempt.
 * </ol>
 */
final class ClearText {
    private static final int MAX_TARGETS = 1024;
    private static final int FIRST_EPHEMERAL_PORT = 32_768;
    private static final String NOT_ROUTED = "it did not use the overlay";
    private static final String NATIVE = "this JVM has a socket that bypasses the agent";
    private static final String NO_JVM = "another program of this pod has the socket";

    private final InetAddress own;
    private final PodOptions options;
    private final Supplier<ClusterView> view;
    private final Predicate<InetSocketAddress> isServed;
    private final UnencryptedPeers peers;

    /** The latest decision that left each target to the kernel, ordered by use. Guarded by itself. */
    private final Map<InetSocketAddress, Decision.Unencrypted> decisions = new LinkedHashMap<>(16, 0.75f, true);

    /** The local and remote addresses of the connections at the last review. Guarded by this. */
    private Set<List<InetSocketAddress>> reviewed = Set.of();

    /** Each has a member's address, and the port that it has called since the last review. */
    private final Set<InetSocketAddress> misses = ConcurrentHashMap.newKeySet();

    private volatile Set<Integer> unguarded = Set.of();

    ClearText(
            InetAddress own,
            PodOptions options,
            Supplier<ClusterView> view,
            Predicate<InetSocketAddress> isServed,
            UnencryptedPeers peers) {
        this.own = own;
        this.options = options;
        this.view = view;
        this.isServed = isServed;
        this.peers = peers;
    }

    void onCall(Decision.Unencrypted decision) {
        synchronized (decisions) {
            decisions.put(decision.target(), decision);
            if (decisions.size() > MAX_TARGETS) {
                decisions.remove(decisions.keySet().iterator().next());
            }
        }
        peers.add(to(
                decision.peer(),
                decision.reason(),
                decision.detail(),
                decision.reason().isFault()));
    }

    void onClient(InetAddress client, int port) {
        peers.add(from(client, port, Reason.CALLED_WITHOUT_AGENT, NOT_ROUTED, true));
    }

    /** Notes that a member is about to call a port through the kernel. The connection may be too short for a review to see. */
    void onMiss(InetAddress client, int port) {
        if (!options.isStrict() && misses.size() < MAX_TARGETS) {
            misses.add(new InetSocketAddress(client, port));
        }
    }

    void onDatagram(Direction direction, InetAddress peer, int port) {
        peers.add(new Sighting(direction, peer, port, Reason.UDP, "it is UDP", false));
    }

    private Sighting to(InetSocketAddress server, Reason reason, String detail, boolean isFault) {
        int port = server.getPort();
        return new Sighting(
                Direction.TO,
                server.getAddress(),
                port,
                reason,
                detail,
                isFault && !options.acknowledgedPorts().contains(port));
    }

    private Sighting from(InetAddress client, int port, Reason reason, String detail, boolean isToJvm) {
        boolean isFault =
                isToJvm && !isExempt(port) && view.get().member(client).isPresent();
        return new Sighting(Direction.FROM, client, port, reason, detail, isFault);
    }

    private boolean isExempt(int port) {
        return options.acknowledgedPorts().contains(port)
                || options.openPorts().contains(port)
                || options.statusPort()
                        .filter(status -> status.address().getPort() == port)
                        .isPresent();
    }

    /**
     * Reviews the kernel's sockets.
     *
     * @param rows the sockets, without those of the agent itself
     * @param owners the owner of each socket that has an inode
     * @param guarded the ports whose listeners pass through an agent
     */
    synchronized void review(List<Row> rows, Map<Long, Owner> owners, Set<Integer> guarded) {
        var listeners = new HashMap<Integer, Owner>();
        rows.stream()
                .filter(Row::isListener)
                .forEach(row -> listeners.put(row.local().getPort(), owners.getOrDefault(row.inode(), Owner.OTHER)));
        var open = new TreeSet<>(listeners.keySet());
        open.removeIf(port -> !options.isStrict() || guarded.contains(port) || isExempt(port));
        unguarded = open;

        var current = new HashSet<List<InetSocketAddress>>();
        var served = new HashMap<InetSocketAddress, Boolean>();
        for (Row row : rows) {
            if (row.isListener() || isWithinPod(row)) {
                continue;
            }
            List<InetSocketAddress> ends = List.of(row.local(), row.remote());
            current.add(ends);
            Owner owner = owners.getOrDefault(row.inode(), Owner.OTHER);
            Owner listener = listeners.getOrDefault(row.local().getPort(), hasLostListener(row) ? owner : null);
            if (listener != null) {
                reviewClient(row, listener, guarded, !reviewed.contains(ends));
            } else if (row.inode() != 0) {
                reviewCall(row.remote(), owner, served, !reviewed.contains(ends));
            }
        }
        reviewed = current;
        for (InetSocketAddress miss : List.copyOf(misses)) {
            misses.remove(miss);
            Owner listener = listeners.get(miss.getPort());
            if (listener != null && !guarded.contains(miss.getPort())) {
                peers.renew(toUnguarded(miss.getAddress(), miss.getPort(), listener));
            }
        }
    }

    /** The table does not say which end has connected, so after the listener has closed, only the ports tell. */
    private static boolean hasLostListener(Row row) {
        return row.inode() != 0
                && row.local().getPort() < FIRST_EPHEMERAL_PORT
                && row.remote().getPort() >= FIRST_EPHEMERAL_PORT;
    }

    private boolean isWithinPod(Row row) {
        InetAddress remote = row.remote().getAddress();
        return remote.equals(own) || remote.equals(row.local().getAddress()) || remote.isLoopbackAddress();
    }

    private void reviewClient(Row row, Owner listener, Set<Integer> guarded, boolean isNew) {
        InetAddress client = row.remote().getAddress();
        int port = row.local().getPort();
        if (guarded.contains(port)) {
            // A strict pod only relays the probes among these, and the member has counted the others when it accepted
            // them.
            if (row.inode() != 0 && (!options.isStrict() || options.openPorts().contains(port))) {
                peers.renew(from(client, port, Reason.CALLED_WITHOUT_AGENT, NOT_ROUTED, true));
            }
            return;
        }
        record(toUnguarded(client, port, listener), isNew);
    }

    private Sighting toUnguarded(InetAddress client, int port, Owner listener) {
        return switch (listener.kind()) {
            case SELF -> from(client, port, Reason.NATIVE_SOCKET, NATIVE, true);
            case ASIDE -> from(client, port, Reason.STEPPED_ASIDE, describe(listener), true);
            case OTHER -> from(client, port, Reason.OTHER_PROGRAM, NO_JVM, false);
        };
    }

    private void reviewCall(
            InetSocketAddress server, Owner owner, Map<InetSocketAddress, Boolean> served, boolean isNew) {
        if (owner.kind() == SocketOwners.Kind.OTHER) {
            record(to(server, Reason.OTHER_PROGRAM, NO_JVM, false), isNew);
            return;
        }
        boolean isToJvm = served.computeIfAbsent(server, isServed::test);
        Decision.Unencrypted decision = decisionOn(server);
        if (owner.kind() == SocketOwners.Kind.ASIDE) {
            record(to(server, Reason.STEPPED_ASIDE, describe(owner), isToJvm), isNew);
        } else if (decision == null) {
            record(to(server, Reason.NATIVE_SOCKET, NATIVE, isToJvm), isNew);
        } else if (isToJvm && !decision.reason().isFault()) {
            peers.renew(to(decision.peer(), Reason.OLD_CONNECTION, "a connection is older than the pairing", true));
        } else {
            peers.renew(to(
                    decision.peer(),
                    decision.reason(),
                    decision.detail(),
                    decision.reason().isFault()));
        }
    }

    private Decision.@Nullable Unencrypted decisionOn(InetSocketAddress target) {
        synchronized (decisions) {
            return decisions.get(target);
        }
    }

    private static String describe(Owner aside) {
        return "another JVM of this pod has stepped aside (" + aside.cause() + ")";
    }

    private void record(Sighting sighting, boolean isNew) {
        if (isNew) {
            peers.add(sighting);
        } else {
            peers.renew(sighting);
        }
    }

    /** Returns the ports on which a strict pod served outsiders unintentionally at the last review. */
    Set<Integer> unguardedPorts() {
        return unguarded;
    }

    UnencryptedPeers peers() {
        return peers;
    }
}
