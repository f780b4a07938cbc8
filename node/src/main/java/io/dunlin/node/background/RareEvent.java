package io.dunlin.node.background;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/**
 * The base class of a node's Java Flight Recorder events. All of them are infrequent; there are no per-packet events.
 * They are committed through {@link RareEvents}.
 */
@Category("Dunlin")
@StackTrace(false)
public abstract sealed class RareEvent extends Event {
    @Label("Node")
    @Description("The node on which the event occurred")
    final String node;

    RareEvent(String node) {
        this.node = node;
    }

    /** Signals that another node joined the cluster, left it, failed, or recovered from a failure. */
    @Name("io.dunlin.Peer")
    @Label("Peer")
    public static final class Peer extends RareEvent {
        @Label("Peer")
        final String peer;

        @Label("Change")
        @Description("joined, left, failed or returned")
        final String change;

        public Peer(String node, String peer, String change) {
            super(node);
            this.peer = peer;
            this.change = change;
        }
    }

    /** The keys of encrypted networks were rotated. */
    @Name("io.dunlin.KeyTurn")
    @Label("Key Rotation")
    public static final class KeyTurn extends RareEvent {
        @Label("Epoch")
        @Description("The new key epoch")
        final long epoch;

        public KeyTurn(String node, long epoch) {
            super(node);
            this.epoch = epoch;
        }
    }

    /** An endpoint was attached to or detached from a network. */
    @Name("io.dunlin.Endpoint")
    @Label("Endpoint")
    public static final class Endpoint extends RareEvent {
        @Label("Network")
        final String network;

        @Label("Endpoint")
        final String endpoint;

        @Label("Change")
        @Description("attached, moved, cut off or detached")
        final String change;

        public Endpoint(String node, String network, String endpoint, String change) {
            super(node);
            this.network = network;
            this.endpoint = endpoint;
            this.change = change;
        }
    }

    /** A backend of a service was drained or resumed. */
    @Name("io.dunlin.Drain")
    @Label("Drain")
    public static final class Drain extends RareEvent {
        @Label("Network")
        final String network;

        @Label("Service")
        final String service;

        @Label("Backend")
        final String backend;

        @Label("Change")
        @Description("drained or resumed")
        final String change;

        public Drain(String node, String network, String service, String backend, String change) {
            super(node);
            this.network = network;
            this.service = service;
            this.backend = backend;
            this.change = change;
        }
    }
}
