package io.dunlin.kubernetes;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.kubernetes.client.ApiClient;
import io.dunlin.kubernetes.client.Reflector;
import io.dunlin.kubernetes.client.TlsSockets;
import io.dunlin.kubernetes.objects.Resource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Keeps a {@link ClusterView} up to date. Thread-safe.
 *
 * <ol>
 *   <li>For each namespace, two threads each run a {@link Reflector}, which copies the Services or the EndpointSlices
 *       into the {@link ClusterState}.
 *   <li>A change wakes one further thread, which runs the {@link ViewPublisher}. Changes that arrive while it is busy
 *       share the next view.
 *   <li>If a first list has failed, the publisher substitutes the objects that an earlier container saved.
 *   <li>{@link ViewBuilder} computes the view, and the listener receives it if it differs from the previous one.
 *   <li>The publisher saves the objects.
 * </ol>
 *
 * <p>While the API server is unreachable, the last view stays. If it refuses this pod for 30 seconds, or a limit is
 * exceeded, the Services of that namespace leave the view unless they have a strict pod, and its members stay.
 */
public final class ClusterWatch implements AutoCloseable {
    /** The minimum pause between two views, which limits the CPU time that a burst of changes takes. */
    static final Duration VIEW_INTERVAL = Duration.ofMillis(50);

    private static final String THREAD_PREFIX = "dunlin-kubernetes-";

    private final Flag changes = new Flag();
    private final Flag closed = new Flag();
    private final List<ApiClient> clients = new ArrayList<>();
    private final ClusterState state;
    private final ViewPublisher publisher;

    private ClusterWatch(List<String> namespaces, String ownUid, Path savedView, Consumer<ClusterView> onChange) {
        state = new ClusterState(namespaces, System::nanoTime, changes::set);
        publisher = new ViewPublisher(state, ownUid, savedView, onChange, System.nanoTime());
    }

    /**
     * Starts the threads, which do all I/O. A missing or damaged file becomes one of the {@link #problems}.
     *
     * @param ownUid the UID of this pod, whose entry among the members names its node and zone
     * @param savedView a file that survives a restart of the container. It is only read until {@link #beginSaving}
     * @param onChange receives each new view, always on the same thread, and delays later views while it runs
     */
    public static ClusterWatch start(
            Supervisor supervisor,
            ApiAccess access,
            List<String> namespaces,
            String ownUid,
            Path savedView,
            Consumer<ClusterView> onChange) {
        var watch = new ClusterWatch(namespaces, ownUid, savedView, onChange);
        try {
            watch.startThreads(supervisor, access);
        } catch (RuntimeException e) {
            watch.close();
            throw e;
        }
        return watch;
    }

    private void startThreads(Supervisor supervisor, ApiAccess access) {
        var tls = new TlsSockets(access.caFile(), access.tls());
        for (Resource resource : state.resources()) {
            var client =
                    new ApiClient(access.host(), access.port(), access.tokenFile(), tls, ApiClient.Timeouts.DEFAULT);
            clients.add(client);
            var reflector = new Reflector(client, resource, state.store(resource), System::nanoTime, new Random());
            String name =
                    THREAD_PREFIX + resource.namespace() + "-" + resource.kind().plural();
            supervisor
                    .loop(name, Loop.OnFailure.RESTART, () -> !isClosed() && pause(reflector.step()))
                    .start();
        }
        supervisor
                .loop(THREAD_PREFIX + "view", Loop.OnFailure.RESTART, this::publish)
                .start();
    }

    /** Returns the latest view, which is empty at first. */
    public ClusterView view() {
        return publisher.view();
    }

    /**
     * Waits until each list has succeeded or failed for the first time, and the listener has received the result. Returns
     * false if the timeout passes first.
     */
    public boolean awaitFirstView(Duration timeout) throws InterruptedException {
        return publisher.awaitFirstView(timeout);
    }

    /** Returns whether {@link #awaitFirstView} would succeed at once. */
    public boolean hasFirstView() {
        return publisher.hasFirstView();
    }

    /** Returns whether the API server is keeping the view up to date. */
    public boolean isCurrent() {
        return !state.isFailing();
    }

    /** Makes this watch write the saved view, which no other running watch may do. */
    public void beginSaving() {
        publisher.beginSaving();
        changes.set();
    }

    /** Returns how long ago the API server last confirmed the view, if it no longer answers. */
    public Optional<Duration> staleness() {
        return state.staleness();
    }

    /** Returns the current problems, each with its cause and its remedy. */
    public List<String> problems() {
        if (isClosed()) {
            return List.of();
        }
        var problems = new LinkedHashSet<>(state.problems());
        problems.addAll(publisher.problems());
        return List.copyOf(problems);
    }

    /** Closes the connections, without waiting for the threads. A view that is being built may still be delivered. */
    @Override
    public void close() {
        closed.set();
        changes.set();
        clients.forEach(ApiClient::close);
    }

    private boolean publish() throws InterruptedException {
        long idleNanos = publisher.update(System.nanoTime());
        if (pause(VIEW_INTERVAL)) {
            changes.awaitAndClear(idleNanos);
        }
        return !isClosed();
    }

    /** Returns false if the watch has been closed. */
    private boolean pause(Duration duration) throws InterruptedException {
        return !closed.await(duration.toNanos());
    }

    private boolean isClosed() {
        return closed.isSet();
    }
}
