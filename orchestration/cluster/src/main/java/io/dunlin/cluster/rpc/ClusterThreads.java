package io.dunlin.cluster.rpc;

import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Creates the threads that run blocking code, as {@code BlockingThreads} does for the modules that depend on
 * vxlan-core. They are virtual, except before Java 24, where the application's monitors can pin all carriers.
 */
public final class ClusterThreads {
    private static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    private ClusterThreads() {}

    /** Returns a builder of daemon threads. */
    public static Thread.Builder builder() {
        return MONITORS_PIN ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
    }

    /** Returns an executor that starts such a thread for each task. */
    public static ExecutorService executor() {
        return Executors.newThreadPerTaskExecutor(builder().factory());
    }

    /** Returns a socket that an interrupt of such a thread closes. For a platform thread, only a channel does that. */
    static Socket interruptibleSocket() throws IOException {
        return MONITORS_PIN ? SocketChannel.open().socket() : new Socket(Proxy.NO_PROXY);
    }
}
