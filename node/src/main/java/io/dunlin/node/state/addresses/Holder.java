package io.dunlin.node.state.addresses;

import io.dunlin.ipam.Requester;

/**
 * Identifies the holder of an address allocation, which is an endpoint or service on a specific node.
 *
 * @param name the endpoint name, or the allocation name of a service that the node announces; see
 *     {@link HolderNames#isHolder}
 */
record Holder(String node, String name) implements Comparable<Holder> {
    Requester requester() {
        return new Requester(this.toString());
    }

    @Override
    public int compareTo(Holder other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return node + "/" + name;
    }
}
