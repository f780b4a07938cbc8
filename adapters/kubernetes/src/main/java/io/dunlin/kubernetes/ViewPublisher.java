package io.dunlin.kubernetes;

import io.dunlin.common.threads.Flag;
import io.dunlin.kubernetes.client.ApiFailure;
import io.dunlin.kubernetes.objects.ApiObject;
import io.dunlin.kubernetes.objects.Resource;
import io.dunlin.kubernetes.objects.SavedView;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Turns a {@link ClusterState} into views, and loads and saves its objects. Only one thread may call {@link #update}. */
final class ViewPublisher {
    static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

    private enum Topic {
        LIMIT,
        FILE,
        UPDATE
    }

    private final ClusterState state;
    private final ViewBuilder builder;
    private final Path file;
    private final Consumer<ClusterView> onChange;
    private final Map<Topic, String> problems = new ConcurrentSkipListMap<>();
    private final Flag firstView = new Flag();
    private volatile ClusterView view = ClusterView.EMPTY;
    private volatile boolean isSaving;
    private long publishedRevision;
    private long savedRevision;
    private long nextSave;

    ViewPublisher(ClusterState state, String ownUid, Path file, Consumer<ClusterView> onChange, long now) {
        this.state = state;
        this.builder = new ViewBuilder(ownUid);
        this.file = file;
        this.onChange = onChange;
        this.nextSave = now;
    }

    ClusterView view() {
        return view;
    }

    boolean awaitFirstView(Duration timeout) throws InterruptedException {
        return firstView.await(TimeUnit.NANOSECONDS.convert(timeout));
    }

    void beginSaving() {
        isSaving = true;
    }

    boolean hasFirstView() {
        return firstView.isSet();
    }

    List<String> problems() {
        return List.copyOf(problems.values());
    }

    /** Publishes and saves what has changed. Returns the nanoseconds until it must run again without another change. */
    long update(long now) {
        if (state.needsSavedView()) {
            state.restore(load());
        }
        ClusterState.Snapshot snapshot = state.snapshot();
        if (snapshot.revision() != publishedRevision) {
            publish(builder.build(snapshot.objects()));
            publishedRevision = snapshot.revision();
        }
        if (!snapshot.isSettled()) { // The file may still be needed for a list that has yet to fail.
            return Long.MAX_VALUE;
        }
        firstView.set();
        return saveIfDue(snapshot, now);
    }

    private void publish(ViewBuilder.Result result) {
        if (result.omitted().isEmpty()) {
            problems.remove(Topic.LIMIT);
        } else {
            problems.put(
                    Topic.LIMIT,
                    "the view exceeds its limit of " + ViewBuilder.MAX_BACKENDS
                            + " backends, and omits Services such as "
                            + result.omitted().getFirst() + ": watch fewer namespaces, or give Services fewer ports");
        }
        problems.remove(Topic.UPDATE);
        if (!result.view().equals(view)) {
            view = result.view();
            try {
                onChange.accept(result.view());
            } catch (RuntimeException e) {
                reportUpdate(e);
            }
        }
    }

    private void reportUpdate(Throwable cause) {
        problems.put(
                Topic.UPDATE,
                "cannot apply the latest view (" + ApiFailure.describe(cause) + "): if this lasts, restart the pod");
    }

    private Map<Resource, List<ApiObject>> load() {
        try (InputStream in = Files.newInputStream(file)) {
            return SavedView.read(in, state.resources());
        } catch (NoSuchFileException e) {
            return Map.of(); // This is the pod's first container.
        } catch (IOException e) {
            problems.put(
                    Topic.FILE,
                    "cannot read the saved view " + file + " (" + ApiFailure.describe(e)
                            + "): it will be replaced when the API server answers");
            return Map.of();
        }
    }

    private long saveIfDue(ClusterState.Snapshot snapshot, long now) {
        if (!isSaving
                || snapshot.revision() == savedRevision
                || snapshot.objects().isEmpty()) {
            return Long.MAX_VALUE;
        }
        if (now - nextSave >= 0) {
            nextSave = now + SAVE_INTERVAL.toNanos();
            try {
                SavedView.save(file, snapshot.objects());
                savedRevision = snapshot.revision();
                problems.remove(Topic.FILE);
                return Long.MAX_VALUE;
            } catch (IOException e) {
                problems.put(
                        Topic.FILE,
                        "cannot save the view to " + file + " (" + ApiFailure.describe(e)
                                + "): it needs a writable volume with free space, or a restart will depend on the API server");
            }
        }
        return nextSave - now;
    }
}
