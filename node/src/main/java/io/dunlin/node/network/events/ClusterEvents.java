package io.dunlin.node.network.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.ClusterListener;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.ServiceMembers;
import io.dunlin.vxlan.wire.Vni;
import java.io.Closeable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the other nodes, their endpoints, and the members of services to {@link ClusterListener}s (docs/adr/0098). Thread-safe.
 *
 * <ol>
 *   <li>{@link GossipedPeers} notes which nodes a batch of gossip updates has touched.
 *   <li>At the end of the change, {@link ClusterView} compares those nodes with what was last published.
 *       {@link MembersView} does the same for the services whose backends or identities the change has touched.
 *   <li>The resulting {@link ClusterDiff} is added to the {@link DiffQueue} of each {@link Subscription}.
 *   <li>The subscription's thread turns it into calls, without any lock.
 * </ol>
 *
 * <p>A new subscription takes its snapshot of the view under the same lock as steps 2 and 3, so it sees each change exactly
 * once.
 */
public final class ClusterEvents {
    private final String node;
    private final NodeLock lock;
    private final Function<Vni, @Nullable String> networks;
    private final ErrorLog errors;

    /** Closing a subscription does not take the node's lock, which an attach can hold for a long time. */
    private final Set<Subscription> subscriptions = new CopyOnWriteArraySet<>();

    @GuardedBy("lock")
    private final GossipedPeers peers;

    @GuardedBy("lock")
    private final Members members;

    /** Null while nobody listens. */
    @GuardedBy("lock")
    private @Nullable Views views;

    /** The latest difference, while a shortage of memory keeps it from the {@link #waiting} subscriptions. */
    @GuardedBy("lock")
    private @Nullable ClusterDiff undelivered;

    @GuardedBy("lock")
    private final Deque<Subscription> waiting = new ArrayDeque<>();

    /** The source of the members, and the two registries that say when they may have changed. */
    public record Members(ServiceMembers members, KnownServices services, Identities identities) {}

    private record Views(ClusterView cluster, MembersView members) {}

    /**
     * Creates an instance without subscriptions.
     *
     * @param networks supplies the names of the networks that the node is attached to
     */
    public ClusterEvents(
            String node,
            NodeLock lock,
            GossipedPeers peers,
            Members members,
            Function<Vni, @Nullable String> networks,
            ErrorLog errors) {
        this.node = node;
        this.lock = lock;
        this.peers = peers;
        this.members = members;
        this.networks = networks;
        this.errors = errors;
    }

    /** Implements {@link io.dunlin.node.NodePeers#subscribe}, given the local endpoints that are cut off. */
    public Closeable subscribe(ClusterListener listener, List<Refusal> refused) {
        synchronized (lock) {
            if (views == null) {
                views = new Views(new ClusterView(peers), new MembersView(members));
            }
            publish(views);

            ClusterDiff initial = views.cluster().snapshot();
            initial.append(views.members().snapshot());
            refused.forEach(initial::putRefusal);
            var subscription = new Subscription(listener, initial, "dunlin-cluster-listener-" + node, errors);
            subscription.start();
            subscriptions.add(subscription);
            return () -> {
                subscription.close();
                subscriptions.remove(subscription);
            };
        }
    }

    /** Notes a refusal for the next {@link #publish}. */
    public void onRefused(Refusal refusal) {
        synchronized (lock) {
            if (views != null) {
                views.cluster().onRefused(refusal);
            }
        }
    }

    /** Queues all that has changed since the previous call. */
    public void publish() {
        synchronized (lock) {
            if (views != null && subscriptions.isEmpty()) {
                views.cluster().close();
                views.members().close();
                views = null;
            } else if (views != null) {
                publish(views);
            }
        }
    }

    @GuardedBy("lock")
    private void publish(Views current) {
        deliver();
        waiting.addAll(subscriptions);
        undelivered = current.cluster().update(networks);
        deliver();
        waiting.addAll(subscriptions);
        undelivered = current.members().update(networks);
        deliver();
    }

    @GuardedBy("lock")
    private void deliver() {
        ClusterDiff diff = undelivered;
        while (diff != null && diff.size() > 0 && !waiting.isEmpty()) {
            waiting.getFirst().add(diff);
            waiting.removeFirst();
        }
        undelivered = null;
        waiting.clear();
    }

    /** Closes all subscriptions. */
    public void close() {
        subscriptions.forEach(Subscription::close);
        subscriptions.clear();
    }
}
