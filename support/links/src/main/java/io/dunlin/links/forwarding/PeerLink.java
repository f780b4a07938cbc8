package io.dunlin.links.forwarding;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.Link;
import io.dunlin.links.envelope.LinkMessage;
import io.dunlin.links.envelope.LinkMessageCodec;
import java.util.List;

/** An open link, and what this member uses it for. */
public final class PeerLink implements Hop {
    private final Link link;
    private final long id;
    private Role role = Role.JOIN;
    private List<HostPort> dialedAt = List.of();
    private long heardNanos;

    /** The number of ticks since the link was last used. Ticks, unlike time, do not pass while the process is paused. */
    private int quietTicks;

    private volatile boolean hasPackets;

    /** The purpose of a link. In every role but {@link #JOIN}, the link may carry packets. */
    public enum Role {
        /** The link serves a dial-back check or a join. */
        JOIN,
        /** One end has asked for the link, to exchange packets. */
        ON_DEMAND,
        /** The peer is a home node of this member. */
        HOME,
        /** This member is a home node of the peer. */
        CLIENT
    }

    PeerLink(Link link) {
        this.link = link;
        this.id = NodeIds.of(link.peer());
    }

    public Link link() {
        return link;
    }

    @Override
    public long id() {
        return id;
    }

    public Role role() {
        return role;
    }

    void role(Role next) {
        role = next;
    }

    /** Returns the addresses that this member dialed to open the link. Empty if the peer dialed. */
    public List<HostPort> dialedAt() {
        return dialedAt;
    }

    public void dialedAt(List<HostPort> addresses) {
        dialedAt = addresses;
    }

    /** Queues a message. Returns false if the link is closed, or its queue is full. */
    public boolean send(LinkMessage message) {
        return link.send(LinkMessageCodec.encode(message));
    }

    /** Records that a message has arrived. */
    public void heard(long nowNanos) {
        heardNanos = nowNanos;
        quietTicks = 0;
    }

    long heardNanos() {
        return heardNanos;
    }

    /** Records that packets have arrived. Thread-safe. */
    public void packetsArrived() {
        if (!hasPackets) {
            hasPackets = true;
        }
    }

    /** Counts a tick, and returns the number of ticks since anything arrived. */
    int tick() {
        if (hasPackets) {
            hasPackets = false;
            quietTicks = 0;
        }
        return ++quietTicks;
    }
}
