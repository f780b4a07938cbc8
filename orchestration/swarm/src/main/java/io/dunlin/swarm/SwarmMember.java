package io.dunlin.swarm;

import io.dunlin.vxlan.wire.IpAddress;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a swarm node's state. Only the library implements this interface, and later versions may add methods.
 */
public interface SwarmMember {
    String id();

    /** Returns the node's name, which is unique in the swarm. */
    String name();

    SwarmRole role();

    Availability availability();

    Map<String, String> labels();

    /** Returns whether this is the node that answered the query. */
    boolean isSelf();

    /** Returns whether the other nodes consider this node alive. */
    boolean isUp();

    /** Returns whether this node is the Raft leader. */
    boolean isLeader();

    /** Returns whether this node is a manager that counts toward the quorum, and that the others can reach. */
    boolean isReachable();

    /** Returns a manager's address as {@code HOST:PORT}, or empty for a worker. */
    Optional<String> address();

    /** Returns the time at which the node joined the swarm. */
    Instant since();

    /** Returns the name of the node's host, or the node's name if it has not reported one. */
    String hostname();

    /** Returns the host's operating system, such as {@code linux}, or an empty string if it has not been reported. */
    String os();

    /** Returns the host's architecture, such as {@code x86_64}, or an empty string if it has not been reported. */
    String architecture();

    /** Returns the labels of the node's container engine. */
    Map<String, String> engineLabels();

    /** Returns the node's address in the underlay, or empty if the queried node does not know it. For a node behind NAT,
     * this is the address from which it connects, which several nodes can share.
     */
    Optional<IpAddress> ipAddress();

    /** Returns the node's version of Dunlin, or an empty string if it has not been reported. */
    String version();

    /** Returns the processors that tasks can reserve, in billionths of a CPU, or 0 if they have not been reported. */
    long nanoCpus();

    /** Returns the memory that tasks can reserve, in bytes, or 0 if it has not been reported. */
    long memoryBytes();

    /** Returns whether the node is {@linkplain SwarmConfig#temporary temporary}: it is removed when its program ends. */
    boolean isTemporary();

    /** Returns whether the node cannot be dialed, usually because it is behind NAT. Such a node cannot be a manager. */
    boolean isOutboundOnly();

    /** Returns the revision of the node's role, availability and labels. */
    Revision revision();
}
