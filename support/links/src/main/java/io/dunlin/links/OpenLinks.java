package io.dunlin.links;

import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.protocol.Handshake;
import io.dunlin.links.protocol.Keepalive;
import io.dunlin.links.protocol.LinkMemory;
import io.dunlin.links.streams.SocketStream;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A member's established links, and what they share. Confined to the event loop, unless a method says otherwise. */
final class OpenLinks {
    final EventLoop loop;
    final LinkListener listener;
    final LinkMemory memory;
    final LinkCounters counters = new LinkCounters();

    private final Set<SocketLink> links = ConcurrentHashMap.newKeySet();
    private LinkMemory.@Nullable Buffer receiveBuffer;
    private boolean isTicking;
    private boolean isClosed;

    OpenLinks(EventLoop loop, LinkListener listener, LinkLimits limits) {
        this.loop = loop;
        this.listener = listener;
        this.memory = new LinkMemory(limits.messageBytes(), limits.packetBytes());
    }

    /** Returns the number of links, including those that are closing. Thread-safe. */
    int size() {
        return links.size();
    }

    /**
     * Moves a connection that has completed its handshake to the event loop. Thread-safe.
     *
     * @param dialedAddress the address that this member dialed, or null if it accepted the connection
     * @param started called on the event loop after the listener; not called if the member is closed first
     */
    void add(SocketStream stream, Handshake.Session session, @Nullable HostPort dialedAddress, Consumer<Link> started)
            throws IOException {
        var link = new SocketLink(this, stream, session, dialedAddress);
        boolean isQueued = loop.offer(() -> {
            if (isClosed) {
                stream.close();
                return;
            }
            links.add(link);
            if (!isTicking) {
                scheduleTick();
            }
            link.start();
            started.accept(link);
        });
        if (!isQueued) {
            stream.close();
        }
    }

    void remove(SocketLink link) {
        links.remove(link);
    }

    LinkMemory.Buffer receiveBuffer() {
        if (receiveBuffer == null) {
            receiveBuffer = LinkMemory.Buffer.allocate();
        }
        return receiveBuffer;
    }

    private void scheduleTick() {
        isTicking = !links.isEmpty();
        if (isTicking) {
            loop.schedule(Keepalive.TICK_NANOS, () -> {
                scheduleTick();
                long now = loop.nanoTime();
                links.forEach(link -> link.tick(now));
            });
        }
    }

    void closeAll() {
        isClosed = true;
        links.forEach(SocketLink::shutDown);
    }
}
