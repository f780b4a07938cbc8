package io.dunlin.node.state.addresses;

import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A question or an answer between two nodes. {@link AddressMessageFormat} has its bytes.
 *
 * @param incarnation the sender's incarnation, or 0 if it is not a host
 * @param serial orders the messages of an incarnation
 * @param bootstrapTime when the sender's cluster was bootstrapped, or 0 if it has not joined one
 * @param digest the digest of the sender's list of hosts, or 0 to ask for the recipient's list
 * @param hosts that list, which an answer has if the question's digest differs
 * @param round identifies the question, or is 0 if nothing waits for the answer
 */
record AddressMessage(
        String from,
        String to,
        long incarnation,
        long serial,
        long bootstrapTime,
        long digest,
        List<Host> hosts,
        long round,
        boolean isAnswer,
        Body body) {
    /** Tells whether one message of a node is later than another. */
    record Position(long incarnation, long serial) {
        boolean isAfter(Position other) {
            return incarnation != other.incarnation ? incarnation > other.incarnation : serial > other.serial;
        }
    }

    Position position() {
        return new Position(incarnation, serial);
    }

    /** An entry of a list of hosts. The silence is in nanoseconds. */
    record Host(String name, long incarnation, boolean isRetired, long silence) {}

    sealed interface Body {}

    /** Says whether the sender is ready to bootstrap a cluster. */
    record Hello(boolean isReady) implements Body {}

    /** A question has the proposal for a network, if any. An answer has that name's definitions, and those that clash. */
    record Names(String network, List<Definition> definitions) implements Body {}

    record Definition(String name, NetworkRecord record, Status status) {}

    /** The states of a definition, in the order in which a node that opens the network prefers them. */
    enum Status {
        OPEN,
        /** A restarted host has the network, but has yet to open it again. */
        STORED,
        PROPOSED,
        /** Only nodes that have failed or stopped have the network. */
        ABSENT
    }

    /**
     * What the sender has and knows of a subnet.
     *
     * @param state null if it has no share
     * @param transfer the addresses that a question asks the recipient to transfer, or that an answer transfers
     * @param isFirst whether a question comes from a host without stored addresses, which asks for its previous addresses
     */
    record Addresses(
            SubnetId subnet, @Nullable State state, AddressSet transfer, boolean isFirst, Remembered remembered)
            implements Body {}

    record SubnetId(Vni vni, Cidr range) {}

    /**
     * A host's part of a subnet.
     *
     * @param used includes the addresses in quarantine that lie outside the share
     * @param claim the addresses that its current round would gain
     * @param binding the virtual IP that its current round proposes
     * @param declared in an answer, its virtual IP for the service of the question's binding
     */
    record State(
            AddressSet share,
            AddressSet free,
            AddressSet used,
            AddressSet claim,
            long stamp,
            @Nullable Binding binding,
            @Nullable Binding declared) {
        /** Returns the addresses that no other host may claim. */
        AddressSet held() {
            return share.plus(used)
                    .plus(claim)
                    .plus(binding == null ? AddressSet.EMPTY : AddressSet.of(binding.number));
        }
    }

    record Binding(String holder, long number, Precedence precedence) {}

    /**
     * The addresses that have vanished from gossip.
     *
     * @param blocked those in quarantine
     * @param absent those of each host that has been missing for less than an hour
     * @param stale those of hosts that have been missing for longer
     * @param previous those that the recipient's own holders had, by holder
     */
    record Remembered(
            AddressSet blocked, Map<String, AddressSet> absent, AddressSet stale, Map<String, AddressSet> previous) {
        static final Remembered NOTHING = new Remembered(AddressSet.EMPTY, Map.of(), AddressSet.EMPTY, Map.of());
    }
}
