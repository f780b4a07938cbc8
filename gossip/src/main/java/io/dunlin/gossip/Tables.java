package io.dunlin.gossip;

import static java.util.Objects.requireNonNull;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.callbacks.Callbacks;
import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.transport.internal.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The eventually consistent tables shared by the members of a cluster. Each member writes its own rows and sees the
 * rows of all members. There is no locking, and no ordering between writes by different members, so tables are
 * unsuitable for data that requires consensus.
 *
 * <p>Anyone who holds the cluster's key is trusted, so a member can forge rows in another member's name. The
 * impersonated member detects the forgery when it sees a generation or version that it never wrote. It then overrides
 * the forged rows by starting a new generation.
 *
 * <p>Thread-safe.
 */
public final class Tables {
    private final TableLayer layer;
    private final Callbacks callbacks;

    /** Creates tables that call their watchers on the protocol thread, as a simulation requires. */
    Tables(String localName, Clock clock, RandomGenerator random, TableLimits limits) {
        this(localName, clock, random, limits, new Callbacks(localName, clock, null), NonBlocking.NO_NODE);
    }

    Tables(
            String localName,
            Clock clock,
            RandomGenerator random,
            TableLimits limits,
            Callbacks callbacks,
            NonBlocking node) {
        this.callbacks = callbacks;
        this.layer = new TableLayer(localName, clock, random, limits, node);
    }

    /** Returns the protocol layer that replicates these tables on top of the membership protocol. */
    Layer layer() {
        return layer;
    }

    /**
     * Returns the table with the given name. Tables exist implicitly and need not be created.
     *
     * @param name the table name, 1 to {@value TableCodec#MAX_TABLE} bytes of UTF-8
     */
    public Table table(String name) {
        int bytes = TableCodec.utf8Length(name);
        if (bytes < 1 || bytes > TableCodec.MAX_TABLE) {
            throw new IllegalArgumentException("invalid table name of " + bytes + " bytes (expected 1 to "
                    + TableCodec.MAX_TABLE + "): " + Excerpt.of(name));
        }
        return new Table(name, layer.view(name), layer, callbacks);
    }

    /**
     * Compares all tables with those of another member at once, instead of waiting for gossip. Rows that either side
     * lacks are then transferred in the background, so a repeated call soon yields true.
     *
     * @return a future that yields true if the member has the same rows, or is not a live member with tables. It yields
     *     false if the rows differ or the member does not respond within about 100 ms. It completes like the
     *     futures of a {@link Table}
     */
    public CompletableFuture<Boolean> synchronize(String member) {
        requireNonNull(member, "member");
        return callbacks.request(answer -> layer.synchronize(member, answer));
    }

    /**
     * Returns the {@linkplain Row#generation() generation} of this member's own rows. It changes only when the member
     * overrides rows that it never wrote. Thread-safe.
     */
    public long generation() {
        return layer.generation();
    }

    /** Returns the counters and sizes that the protocol thread last published. Thread-safe. */
    public TableStats stats() {
        return layer.stats();
    }
}
