package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What address allocation needs of gossip. The default methods describe a node without gossip. */
public interface AddressCluster {
    AddressCluster STANDALONE = new AddressCluster() {};

    /** Receives the changes of other nodes' rows, beginning with the existing rows. It must not block. */
    interface Watcher {
        void hostsChanged();

        void networkChanged(String network, String node);

        void announced(Vni vni, String node, String holder, List<IpAddress> addresses);

        /** Reports a row that its node has withdrawn, or that has gone with that node's failure, departure or restart. */
        void vanished(Vni vni, String node, String holder, boolean isWithdrawn);
    }

    /** Starts to report changes. Only a host gets those of endpoints and services. */
    default void watch(Watcher watcher, boolean isHost) {}

    /** Returns the incarnation of each other live host, by name. */
    default Map<String, Long> hosts() {
        return Map.of();
    }

    /** Returns the definitions that other live nodes announce for a network, each with those nodes. */
    default Map<NetworkRecord, Set<String>> definitions(String network) {
        return Map.of();
    }

    /** Returns the other live nodes whose row of a network says that they have egress rules, with that row's generation. */
    default Map<String, Long> egressHolders(String network) {
        return Map.of();
    }

    /** Returns the generation of a live member's rows, which grows when it restarts, or 0. */
    default long generation(String node) {
        return 0;
    }

    /** Returns whether a node is a member that has not been declared dead. */
    default boolean isAlive(String node) {
        return false;
    }

    /** Returns the number of other live members. */
    default int others() {
        return 0;
    }

    /** Returns whether the first attempt to contact the seeds is still in progress. */
    default boolean isJoining() {
        return false;
    }

    /** Returns whether the rows of another live member have arrived. They follow its membership, and can be late. */
    default boolean hasRowsOfOthers() {
        return false;
    }

    /** Returns whether the rows of all live members have arrived. */
    default boolean hasRowsOfAll() {
        return true;
    }

    /** Returns the seeds at which there is no live member. */
    default List<String> silentSeeds() {
        return List.of();
    }

    /** Returns whether this node has no seeds, or is the first of them. */
    default boolean isFirstSeed() {
        return true;
    }

    /** Sends a message, which may be lost, delayed or duplicated. */
    default void send(String node, Bytes message) {}

    /** Announces that this node is a host, with its incarnation. */
    default void announceHost(long incarnation) {}

    default void announce(String network, NetworkRecord record) {}

    default void withdraw(String network) {}
}
