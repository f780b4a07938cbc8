package io.dunlin.links.routing;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.links.Link;
import io.dunlin.links.LinkListener;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.PeerLink;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** Moves the events of links from their reader thread to the protocol thread. Packets go straight to the node. */
final class LinkEvents implements LinkListener {
    /** The memory that a queued message takes besides its content, in bytes. */
    private static final int QUEUE_OVERHEAD = 128;

    private final ForwardingContext context;
    private final Routing.Host host;
    private final BiConsumer<PeerLink, byte[]> messages;
    private final long maxQueuedBytes;
    private final AtomicLong queuedBytes = new AtomicLong();

    /** The number of dropped messages that the protocol thread has not counted yet. */
    private final AtomicInteger dropped = new AtomicInteger();

    LinkEvents(ForwardingContext context, Routing.Host host, BiConsumer<PeerLink, byte[]> messages) {
        this.context = context;
        this.host = host;
        this.messages = messages;
        this.maxQueuedBytes = context.maxHeap() / 16;
    }

    @Override
    public void opened(Link link) {
        context.clock().execute(() -> context.links().add(link));
    }

    @Override
    public void message(Link link, byte[] message) {
        if (queuedBytes.get() > maxQueuedBytes) {
            dropped.incrementAndGet();
            return;
        }
        queuedBytes.addAndGet(message.length + QUEUE_OVERHEAD);
        context.clock().execute(() -> {
            queuedBytes.addAndGet(-message.length - QUEUE_OVERHEAD);
            for (int i = dropped.getAndSet(0); i > 0; i--) {
                context.drops().count(RoutingDrop.ROUTING_OVERLOADED);
            }
            PeerLink open = context.links().find(link);
            if (open != null) {
                open.heard(context.clock().nanoTime());
                messages.accept(open, message);
            }
        });
    }

    @Override
    public void packet(Link link, MemorySegment segment, long offset, int length) {
        host.packet(link, segment, offset, length);
    }

    @Override
    public void linkRefused(int maxLinks) {
        host.linkRefused(maxLinks);
    }

    @Override
    public Supervisor supervisor() {
        return host.supervisor();
    }

    @Override
    public void packetsDone(Link link) {
        PeerLink open = context.links().find(link);
        if (open != null) {
            open.packetsArrived();
        }
        host.packetsDone(link);
    }

    @Override
    public void closed(Link link, String reason) {
        context.clock().execute(() -> {
            PeerLink open = context.links().find(link);
            if (open != null) {
                context.links().close(open);
            }
        });
    }
}
