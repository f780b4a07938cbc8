package io.dunlin.node.background;

import jdk.jfr.FlightRecorder;

/**
 * Commits {@link RareEvent}s, but only if the Flight Recorder has already been initialized. Otherwise, loading an event
 * class would make the JVM build the recorder's metadata, which accounts for 10% of a node's startup time.
 */
public final class RareEvents {

    /** A runtime image may lack the Flight Recorder, and the Java agent does not load it into an application. */
    private static final boolean HAS_RECORDER =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private RareEvents() {}

    public static void peer(String node, String peer, String change) {
        if (HAS_RECORDER && FlightRecorder.isInitialized()) {
            new RareEvent.Peer(node, peer, change).commit();
        }
    }

    public static void keyRotation(String node, long epoch) {
        if (HAS_RECORDER && FlightRecorder.isInitialized()) {
            new RareEvent.KeyTurn(node, epoch).commit();
        }
    }

    public static void endpoint(String node, String network, String endpoint, String change) {
        if (HAS_RECORDER && FlightRecorder.isInitialized()) {
            new RareEvent.Endpoint(node, network, endpoint, change).commit();
        }
    }

    public static void drain(String node, String network, String service, String backend, String change) {
        if (HAS_RECORDER && FlightRecorder.isInitialized()) {
            new RareEvent.Drain(node, network, service, backend, change).commit();
        }
    }
}
