package io.dunlin.node.state.peers;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Metadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Announces a node's endpoints, and limits what their metadata costs the other nodes. After a change of metadata, further
 * ones wait for {@link #METADATA_INTERVAL}, and only the latest is sent. Any other change is sent at once, and takes the latest
 * metadata along. Thread-safe.
 */
final class EndpointRows {
    static final Duration METADATA_INTERVAL = Duration.ofMillis(100);

    private final Gossiper gossiper;

    @GuardedBy("this")
    private final Map<String, EndpointRecord> latest = new HashMap<>();

    @GuardedBy("this")
    private final Set<String> deferred = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean isPaused;

    /** What the rows need from the node's gossip membership. No method may block. */
    interface Gossiper {
        /** Writes a row of the endpoint table, or removes it if the value is null. */
        void write(String key, @Nullable Bytes value);

        Metadata sign(String key, Metadata metadata);

        void schedule(Duration delay, Runnable task);
    }

    EndpointRows(Gossiper gossiper) {
        this.gossiper = gossiper;
    }

    synchronized void announce(String key, EndpointRecord endpoint) {
        EndpointRecord before = latest.put(key, endpoint);
        boolean isOnlyMetadata = before != null
                && !before.metadata().equals(endpoint.metadata())
                && before.withMetadata(endpoint.metadata()).equals(endpoint);
        if (isOnlyMetadata && isPaused) {
            deferred.add(key);
            return;
        }
        send(key);
        if (isOnlyMetadata) {
            pause();
        }
    }

    synchronized void withdraw(String key) {
        latest.remove(key);
        send(key);
    }

    /** Signs all metadata again, because the node's generation has changed. */
    synchronized void renewSignatures() {
        for (Map.Entry<String, EndpointRecord> row : latest.entrySet()) {
            if (!row.getValue().metadata().isEmpty()) {
                send(row.getKey());
            }
        }
    }

    @GuardedBy("this")
    private void send(String key) {
        EndpointRecord endpoint = latest.get(key);
        if (endpoint != null && !endpoint.metadata().isEmpty()) {
            endpoint = endpoint.withMetadata(gossiper.sign(key, endpoint.metadata()));
        }
        gossiper.write(key, endpoint == null ? null : endpoint.encode());
        deferred.remove(key);
    }

    @GuardedBy("this")
    private void pause() {
        gossiper.schedule(METADATA_INTERVAL, this::resume);
        isPaused = true;
    }

    private synchronized void resume() {
        isPaused = false;
        if (!deferred.isEmpty()) {
            pause(); // If a write fails, it is repeated after this pause.
            for (String key : List.copyOf(deferred)) {
                send(key);
            }
        }
    }
}
