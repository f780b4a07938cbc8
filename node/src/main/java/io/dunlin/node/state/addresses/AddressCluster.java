package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;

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
    };

    /**
     * Returns the gossip table rows that hold the live nodes' {@link NetworkRecord}s. The same collection instance is
     * returned until a row changes.
     */
    Collection<Row> networks();

    /** Runs a listener whenever {@link #networks} changes. The listener must not block. */
    default void watchNetworks(Runnable listener) {}

    /** Returns the gossip table rows in which the live nodes announce their endpoints in a network. */
    SortedSet<Row> endpoints(Vni vni);

    /** Returns the gossip table rows in which the live nodes announce their services in a network. */
    SortedSet<Row> services(Vni vni);

    boolean isAlive(String node);

    /** Returns the number of other live members. */
    int others();

    /** Sends a message to a node over a gossip stream connection. The message may be lost or duplicated. */
    void send(String node, Bytes message);

    /** Announces a network that this node is attached to. */
    void announce(String network, NetworkRecord record);

    void withdraw(String network);
}
