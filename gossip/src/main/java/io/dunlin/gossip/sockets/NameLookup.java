package io.dunlin.gossip.sockets;

import io.dunlin.gossip.loop.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Resolves host names asynchronously. The JDK's resolver blocks in native code until the DNS servers respond, so each
 * lookup runs on its own platform thread. At most one runs per seed and per outbound connection.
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
     * Resolves {@code name}, and then passes its addresses to {@code done} on the loop, or none if the host is unknown
     * or the lookup has failed. The callback may run long after the caller has timed out.
     */
    void find(InetSocketAddress name, EventLoop loop, Consumer<List<InetSocketAddress>> done) {
        long now = loop.nanoTime();
        Runnable giveUp = () -> done.accept(List.of());
        try {
            Thread.ofPlatform().daemon().name("dunlin-gossip-lookup").start(() -> {
                Runnable result = giveUp;
                try {
                    List<InetSocketAddress> found = lookUp(name, now);
                    result = () -> done.accept(found);
                } finally {
                    var _ = loop.offer(result); // If the loop has shut down, the result is not needed.
                }
            });
        } catch (OutOfMemoryError e) {
            // No thread can start. Without a result, a seed would count as being resolved forever.
            var _ = loop.offer(giveUp);
            loop.report(e);
        }
    }

    private List<InetSocketAddress> lookUp(InetSocketAddress name, long nowNanos) {
        try {
            List<InetAddress> all = HostLookup.addresses(name.getHostString(), nowNanos);
            boolean hasPreferred = all.stream().anyMatch(preferred::isInstance);
            return all.stream()
                    .filter(address -> !hasPreferred || preferred.isInstance(address))
                    .map(address -> new InetSocketAddress(address, name.getPort()))
                    .toList();
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
