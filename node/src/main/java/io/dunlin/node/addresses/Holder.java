package io.dunlin.node.addresses;

import io.dunlin.ipam.Requester;

/**
 * An endpoint or service on a node, to which addresses can be allocated.
 *
 * @param name the name of an endpoint of the node, or of a service that it announces; see {@link HolderNames#isHolder}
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
