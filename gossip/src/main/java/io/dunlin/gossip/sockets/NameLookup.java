package io.dunlin.gossip.sockets;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Resolves host names asynchronously. The JDK's resolver blocks in native code until the DNS servers respond, so each
 * lookup runs on its own platform thread. At most one thread is started per outbound connection.
 */
final class NameLookup {
    private final Class<? extends InetAddress> preferred;

    /**
     * Creates a resolver.
     *
     * @param own the local address. Results in the same address family are preferred, because they must also be
     *     reachable from the local UDP socket
     */
    NameLookup(InetAddress own) {
        this.preferred = own.getClass();
    }

    /**
     * Resolves {@code name}, and then runs either {@code found} or {@code failed} on {@code executor}. The callback may
     * run long after the caller has timed out.
     */
    void find(
            InetSocketAddress name,
            Executor executor,
            Consumer<InetSocketAddress> found,
            Consumer<UnknownHostException> failed) {
        Thread.ofPlatform().daemon().name("dunlin-gossip-lookup").start(() -> {
            Runnable callback;
            try {
                InetAddress[] all = InetAddress.getAllByName(name.getHostString());
                InetAddress best = Arrays.stream(all)
                        .filter(preferred::isInstance)
                        .findFirst()
                        .orElse(all[0]);
                callback = () -> found.accept(new InetSocketAddress(best, name.getPort()));
            } catch (UnknownHostException e) {
                callback = () -> failed.accept(e);
            }
            try {
                executor.execute(callback);
            } catch (RejectedExecutionException e) {
                // the event loop has shut down, so the result is not needed
            }
        });
    }
}
