package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.Agreement;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.SwarmPart;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.swarm.overlay.Troubles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The nodes that have to be held for dead: gossip misses them, and no manager hears them either. One of the two alone may be cut off, while the node's tasks do their work. It looks on a thread of
 * its own, as a look takes a moment.
 */
final class LostNodes implements AutoCloseable {
    private static final Duration LOOK = Duration.ofMillis(200);

    /** A node that one of the two misses is looked for again after this time. */
    private static final long AGAIN = Duration.ofSeconds(2).toNanos();

    /** Looks in a row that have to find nothing. */
    private static final int MISSES = 6;

    /** A look that all managers answer counts for so many. While one is missing, a node that lives may still be waiting for that one, so more looks are needed. */
    private static final int OF_ALL = 3;

    /** Failed looks in a row, which a change of leader does not reach. */
    private static final int LASTING = 25;

    private static final String SEARCHING = "cannot tell which nodes are down";

    private final SwarmPart part;
    private final Host host;
    private final OverlayNode node;
    private final Troubles troubles;
    private final Thread thread;
    private volatile Set<String> lost = Set.of();

    /** Nodes that gossip misses; on the thread. */
    private final Map<String, Search> searches = new HashMap<>();

    private int failures; // on the thread

    private record Search(long at, int misses) {}

    LostNodes(SwarmPart part, Host host, OverlayNode node, Troubles troubles) {
        this.troubles = troubles;
        this.part = part;
        this.host = host;
        this.node = node;
        this.thread = Thread.ofVirtual().name("dunlin-lost-nodes").start(this::run);
    }

    /** Returns their ids. */
    Set<String> now() {
        return lost;
    }

    private void run() {
        try {
            while (true) {
                lost = look();
                host.pause(LOOK);
            }
        } catch (InterruptedIOException e) {
            // closed
        }
    }

    private Set<String> look() {
        try {
            Optional<? extends Agreement> manager =
                    part.manager().filter(each -> each.leader().equals(Optional.of(part.node())));
            if (manager.isPresent() && manager.get().read(ClusterState::runsTasks)) {
                search(manager.get());
            } else {
                searches.clear();
            }
            failures = 0;
            troubles.clear(SEARCHING);
        } catch (IOException | RuntimeException | VirtualMachineError e) {
            // What was found holds until the next look.
            if (++failures >= LASTING && !Thread.currentThread().isInterrupted()) {
                troubles.raise(SEARCHING, e);
            }
        }
        return searches.entrySet().stream()
                .filter(each -> each.getValue().misses() >= MISSES)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private void search(Agreement manager) throws IOException {
        Set<String> well = node.peers().all().stream()
                .filter(peer -> peer.state() != PeerStatus.State.FAILED)
                .map(PeerStatus::name)
                .collect(Collectors.toSet());
        Set<String> missed = manager.read(state -> List.copyOf(state.nodes())).stream()
                .filter(each -> !each.id().equals(part.node()) && !well.contains(each.name()))
                .map(NodeEntry::id)
                .collect(Collectors.toSet());
        searches.keySet().retainAll(missed);
        long now = host.nanoClock().getAsLong();
        Set<String> asked = missed.stream().filter(id -> isDue(id, now)).collect(Collectors.toSet());
        if (asked.isEmpty()) {
            return;
        }
        Set<String> found = manager.heard(asked);
        int weight = manager.silent().isEmpty() ? OF_ALL : 1;
        long after = host.nanoClock().getAsLong();
        for (String id : asked) {
            Search before = searches.getOrDefault(id, new Search(after, 0));
            searches.put(id, new Search(after, found.contains(id) ? 0 : before.misses() + weight));
        }
    }

    /** One that has been missed is looked for again at once, until it is clear. */
    private boolean isDue(String id, long now) {
        Search search = searches.get(id);
        return search == null || search.misses() > 0 && search.misses() < MISSES || now - search.at() > AGAIN;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
