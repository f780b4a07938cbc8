package io.dunlin.node;

/**
 * Determines whether a node may listen on free ports instead of its configured data-path and gossip ports, so that
 * several nodes can share one host address. Free ports are between 46000 and 46999. The search starts at a port that is
 * derived from the node's name, so a restarted node usually gets the same ports.
 *
 * <p>The two ports are chosen independently. The policy does not apply to a node without gossip, which could not
 * announce its port, or to a gossip port that is 0 or is advertised explicitly.
 *
 * @see NodeOptions#ports(PortPolicy)
 */
public enum PortPolicy {
    /**
     * Uses a free port if the configured port is in use and is the default, 4789 or 7946. Any other port that is in use
     * is an error. This is the default policy.
     */
    AUTO,
    /** Uses only the configured ports. A port that is in use is an error. */
    FIXED,
    /** Uses a free port if the configured port is in use, even if that port is not the default. */
    PREFERRED,
    /** Always uses free ports, which leaves the configured ports to another node on the same address. */
    FREE
}
