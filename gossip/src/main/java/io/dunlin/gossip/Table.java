package io.dunlin.gossip;

import static java.util.Objects.requireNonNull;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.callbacks.Callbacks;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.wire.Bytes;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A set of rows replicated to all members. Each row is owned by the member that wrote it. Several members may each own
 * a row with the same key; these rows coexist. The rows of a failed member are hidden until it returns, and the rows of
 * a member that left are deleted. Once a member is known to have restarted, only the rows of its new run are visible.
 *
 * <p>Reads return the local replica, which is eventually consistent with the other members. All methods are
 * thread-safe. A change made by {@link #put} or {@link #remove} is visible locally once its future completes.
 *
 * <p>Such a future completes on the watchers' thread, after they have received the change. If a listener or watcher
 * blocks for 100 ms, or they are two seconds behind, it completes on another thread instead. Once the member is closed,
 * it fails with {@link IllegalStateException}, and reads return the last rows.
 */
public final class Table {
    private final String name;
    private final TableView view;
    private final TableLayer layer;
    private final Callbacks callbacks;

    Table(String name, TableView view, TableLayer layer, Callbacks callbacks) {
        this.name = name;
        this.view = view;
        this.layer = layer;
        this.callbacks = callbacks;
    }

    public String name() {
        return name;
    }

    /**
     * Writes this member's row with the given key. Writing an unchanged value has no effect and causes no traffic.
     *
     * @param key the key, up to {@value TableCodec#MAX_KEY} bytes of UTF-8
     * @param value the value, up to {@value TableCodec#MAX_VALUE} bytes. Values of up to about a kilobyte are gossiped
     *     in packets. Larger ones are fetched by each member from a peer, which takes slightly longer. It is copied
     * @throws IllegalArgumentException if the key or value is too long
     */
    public CompletableFuture<PutResult> put(String key, Bytes value) {
        checkKey(key);
        if (value.length() > TableCodec.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "value of " + value.length() + " bytes is too long: the maximum is " + TableCodec.MAX_VALUE);
        }
        Bytes copy = Bytes.copyOf(value.array());
        return callbacks.request(answer -> answer.accept(layer.put(name, key, copy)));
    }

    /**
     * Removes this member's row with the given key.
     *
     * @return a future that yields true if the row existed
     */
    public CompletableFuture<Boolean> remove(String key) {
        checkKey(key);
        return callbacks.request(answer -> answer.accept(layer.remove(name, key)));
    }

    /**
     * Returns the row with the given key, or null if there is none. If several members have written a row with this
     * key, the row of the longest-running member is returned, so the result is the same on every member.
     */
    public @Nullable Row get(String key) {
        SortedSet<Row> rows = rows(key);
        return rows.isEmpty() ? null : rows.first();
    }

    /**
     * Returns a snapshot of all rows with the given key, starting with the row written by the longest-running member.
     */
    public SortedSet<Row> rows(String key) {
        return view.rows(requireNonNull(key, "key"));
    }

    /**
     * Returns a snapshot of all rows, ordered by key. Among rows with equal keys, the row written by the
     * longest-running member comes first. Taking the snapshot does not copy the rows.
     */
    public SortedSet<Row> rows() {
        return view.rows();
    }

    /**
     * Registers a watcher. The watcher first receives each existing row as {@link RowChange.Added}, and then each
     * change exactly once, in order. {@link #rows} may already reflect changes that the watcher has yet to receive, but
     * never lags behind the watcher. {@link GossipListener} describes what happens if it falls far behind.
     *
     * @return a handle that unregisters the watcher when closed. A notification already in progress on another thread
     *     still completes
     * @throws IllegalStateException if the member is closed
     */
    public Watching watch(TableWatcher watcher) {
        callbacks.requireOpen();
        var watch = new WatcherDispatcher(requireNonNull(watcher, "watcher"), callbacks);
        layer.execute(() -> view.add(watch));
        return () -> {
            watch.close();
            layer.execute(() -> view.remove(watch));
        };
    }

    /** The registration of a watcher. Closing it stops the notifications. */
    @FunctionalInterface
    public interface Watching extends AutoCloseable {
        @Override
        void close();
    }

    private static void checkKey(String key) {
        int bytes = TableCodec.utf8Length(key);
        if (bytes > TableCodec.MAX_KEY) {
            throw new IllegalArgumentException("key of " + bytes + " bytes is too long (the maximum is "
                    + TableCodec.MAX_KEY + "): " + Excerpt.of(key));
        }
    }
}
