package io.dunlin.node.background;

import jdk.jfr.FlightRecorder;

/**
 * Commits {@link RareEvent}s, but only once the Flight Recorder has been initialized. Loading an event class earlier
 * would make the JVM build the recorder's metadata, which takes a tenth of a node's startup time.
 */
public final class RareEvents {

    private RareEvents() {}

    /** Commits a {@link RareEvent.Peer}. */
    public static void peer(String node, String peer, String change) {
        if (FlightRecorder.isInitialized()) {
            new RareEvent.Peer(node, peer, change).commit();
        }
    }

    /** Commits a {@link RareEvent.KeyTurn}. */
    public static void keyTurn(String node, long epoch) {
        if (FlightRecorder.isInitialized()) {
            new RareEvent.KeyTurn(node, epoch).commit();
        }
    }

    /** Commits a {@link RareEvent.Endpoint}. */
    public static void endpoint(String node, String network, String endpoint, String change) {
        if (FlightRecorder.isInitialized()) {
            new RareEvent.Endpoint(node, network, endpoint, change).commit();
        }
    }

    /** Commits a {@link RareEvent.Drain}. */
    public static void drain(String node, String network, String service, String backend, String change) {
        if (FlightRecorder.isInitialized()) {
            new RareEvent.Drain(node, network, service, backend, change).commit();
        }
    }
}
