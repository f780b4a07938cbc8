package io.dunlin.ipsec.rotation;

/**
 * A live node, as reported by gossip.
 *
 * @param name the node's name, unique in the cluster
 * @param since the node's start time in milliseconds since the epoch by its own clock, or any other value that orders
 *     members by age consistently on all nodes
 */
public record Member(String name, long since) {}
