package io.dunlin.cluster.rpc;

import io.dunlin.vxlan.threads.BlockingThreads;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutorService;

/** Creates this module's {@link BlockingThreads}, and the sockets that suit them. */
public final class ClusterThreads {
    private ClusterThreads() {}

    /** Returns a builder of daemon threads. */
    public static Thread.Builder builder() {
        return BlockingThreads.builder();
    }

    /** Returns an executor that starts such a thread for each task. */
    public static ExecutorService executor() {
        return BlockingThreads.executor();
    }

    /** Returns a socket that an interrupt of such a thread closes. For a platform thread, only a channel does that. */
    static Socket interruptibleSocket() throws IOException {
        return BlockingThreads.avoidsCarriers() ? SocketChannel.open().socket() : new Socket(Proxy.NO_PROXY);
    }
}
