package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

/** Gives the address allocation protocol access to cluster membership, gossip tables and messaging. */
public interface AddressCluster {
    /** The cluster view of a standalone node, which contains no other nodes. */
    AddressCluster STANDALONE = new AddressCluster() {
        @Override
        public Collection<Row> networks() {
            return List.of();
        }

        @Override
        public SortedSet<Row> endpoints(Vni vni) {
            return Collections.emptySortedSet();
        }

        @Override
        public SortedSet<Row> services(Vni vni) {
            return Collections.emptySortedSet();
        }

        @Override
        public boolean isAlive(String node) {
            return false;
        }

        @Override
        public int others() {
            return 0;
        }

        @Override
        public void send(String node, Bytes message) {}

        @Override
        public void announce(String network, NetworkRecord record) {}

        @Override
        public void withdraw(String network) {}

        @Override
        public Collection<Row> rows(String table, String key) {
            return List.of();
        }

        @Override
        public void put(String table, String key, Bytes value) {}

        @Override
        public void remove(String table, String key) {}
    };

    /**
     * Returns the gossip table rows that hold the live nodes' {@link NetworkRecord}s. The same collection instance is
     * returned until a row changes.
     */
    Collection<Row> networks();

    /** Runs a listener whenever {@link #networks} or a {@link SuccessionRecord} changes. The listener must not block. */
    default void watchNetworks(Runnable listener) {}

    /** Returns the gossip table rows in which the live nodes announce their endpoints in a network. */
    SortedSet<Row> endpoints(Vni vni);

    /** Returns the gossip table rows in which the live nodes announce their services in a network. */
    SortedSet<Row> services(Vni vni);

    /** Reports each row of an endpoint, a service or a {@link RetainedRecord} that disappears. The listener must not block. */
    default void watchRemovals(Consumer<RowChange.Removed> listener) {}

    /** Returns the live nodes' rows with a key, starting with that of the longest-running node. */
    Collection<Row> rows(String table, String key);

    /** Publishes a row of this node. */
    void put(String table, String key, Bytes value);

    void remove(String table, String key);

    /** Returns whether a node is a member that has not been declared dead. */
    boolean isAlive(String node);

    /** Returns whether the failure detector suspects a node. */
    default boolean isSuspected(String node) {
        return false;
    }

    /** Returns whether a node has recently left the cluster gracefully. */
    default boolean hasLeft(String node) {
        return false;
    }

    /** Returns whether the first attempt to contact the seeds is still in progress. */
    default boolean isJoining() {
        return false;
    }

    /** Returns the number of other live members. */
    int others();

    /** Returns whether the rows of another live member have arrived. They follow its membership, and can be late. */
    default boolean hasRowsOfOthers() {
        return others() > 0;
    }

    /** Sends a message to a node over a gossip stream connection. The message may be lost or duplicated. */
    void send(String node, Bytes message);

    /** Announces a network that this node is attached to. */
    void announce(String network, NetworkRecord record);

    void withdraw(String network);
}
