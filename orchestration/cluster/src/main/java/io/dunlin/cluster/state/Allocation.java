package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.Requester;
import java.util.List;

/**
 * The addresses that are allocated to an endpoint or a service in one network.
 *
 * @param requester the owner of the addresses in the IPAM pools; it does not change when the endpoint's node is
 *     replaced
 */
record Allocation(Requester requester, List<Address> addresses) {
    Allocation {
        addresses = List.copyOf(addresses);
    }

    void write(ByteWriter out) {
        out.string(requester.name()).list(addresses, ByteWriter::address);
    }

    static Allocation read(ByteReader in) {
        String name = in.string();
        return new Allocation(ByteReader.valid(() -> new Requester(name)), in.list(ByteReader::address));
    }

    /**
     * Identifies an endpoint by its node and its name.
     *
     * @param node the node's ID
     */
    record EndpointKey(String node, String endpoint) implements Comparable<EndpointKey> {
        /** Returns the lowest key that is greater than all keys of a node. */
        static EndpointKey after(String node) {
            return new EndpointKey(node + Character.MIN_VALUE, "");
        }

        @Override
        public int compareTo(EndpointKey other) {
            int byNode = node.compareTo(other.node);
            return byNode != 0 ? byNode : endpoint.compareTo(other.endpoint);
        }
    }
}
