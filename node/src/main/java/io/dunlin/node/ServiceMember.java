package io.dunlin.node;

import io.dunlin.lb.Backend;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A backend of a service, as one node has seen it at one moment. See {@link NetworkServices#members}.
 *
 * <p>Immutable. Two instances are equal if all their properties are. This class is not a record, so that properties can be
 * added without breaking compatibility.
 *
 * @since 0.9.0
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class ServiceMember {
    private final String name;
    private final String node;
    private final InetAddress address;
    private final int weight;
    private final long runId;
    private final State state;
    private final Map<String, String> labels;
    private final boolean isVerified;
    private final Map<String, String> metadata;

    /** Whether a member should get new calls. Only a ready one should, but any that runs can be dialed. */
    public enum State {
        /** It has joined, but has not been ready yet. */
        STARTING,
        /** It gets its share of the service's connections. */
        READY,
        /** Its own check or its service's health check fails. It may become ready again. */
        UNREADY,
        /** It finishes its open connections, because it is shutting down or an operator has drained it. */
        DRAINING,
        /** Its node has been declared failed. It stays listed until that node returns, or for an hour. */
        UNREACHABLE
    }

    /**
     * Creates a member for the node's own view.
     *
     * @hidden
     */
    public ServiceMember(
            Backend backend,
            long runId,
            State state,
            Map<String, String> labels,
            boolean isVerified,
            Map<String, String> metadata) {
        this.name = backend.name();
        this.node = backend.node();
        this.address = named(name, backend.addresses().getFirst().toInetAddress());
        this.weight = backend.weight();
        this.runId = runId;
        this.state = state;
        this.labels = Map.copyOf(labels);
        this.isVerified = isVerified;
        this.metadata = Map.copyOf(metadata);
    }

    private static InetAddress named(String name, InetAddress address) {
        try {
            return InetAddress.getByAddress(name, address.getAddress());
        } catch (UnknownHostException e) {
            throw new AssertionError("the address has a valid length", e);
        }
    }

    /** Returns the name of the member's endpoint. Members on different nodes may have the same name. */
    public String name() {
        return name;
    }

    /** Returns the name of the member's node. */
    public String node() {
        return node;
    }

    /**
     * Returns the member's first address on the overlay. It carries the member's name, so the overlay's sockets refuse to
     * dial it once it belongs to another endpoint.
     */
    public InetAddress address() {
        return address;
    }

    /** Returns the member's share of the service's load, relative to the other members. */
    public int weight() {
        return weight;
    }

    /** Returns a number that changes when the member's node restarts. All nodes see the same one. */
    public long runId() {
        return runId;
    }

    /** Returns whether the member should get new calls. */
    public State state() {
        return state;
    }

    /** Returns whether the state is {@link State#READY}. */
    public boolean isReady() {
        return state == State.READY;
    }

    /** Returns the labels that a {@link Caller} has for this member. */
    public Map<String, String> labels() {
        return labels;
    }

    /** Returns whether a swarm's managers vouch for the member, as {@link Caller#isVerified()} does. */
    public boolean isVerified() {
        return isVerified;
    }

    /** Returns what the member {@linkplain Endpoint#setMetadata says about itself}. In a swarm, its node has signed that. */
    public Map<String, String> metadata() {
        return metadata;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceMember that
                && name.equals(that.name)
                && node.equals(that.node)
                && address.equals(that.address)
                && weight == that.weight
                && runId == that.runId
                && state == that.state
                && labels.equals(that.labels)
                && isVerified == that.isVerified
                && metadata.equals(that.metadata);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, node, address, weight, runId, state, labels, isVerified, metadata);
    }

    @Override
    public String toString() {
        return name + " at " + address.getHostAddress() + ": " + state.name().toLowerCase(Locale.ROOT)
                + (labels.isEmpty() ? "" : ", labels " + new TreeMap<>(labels))
                + (metadata.isEmpty() ? "" : ", metadata " + new TreeMap<>(metadata));
    }
}
