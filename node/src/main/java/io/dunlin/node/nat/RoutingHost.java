package io.dunlin.node.nat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.links.Link;
import io.dunlin.links.routing.Reachability;
import io.dunlin.links.routing.Routing;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.packet.routes.ControlListener;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PacketLink;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Connects gossip's links and dial-back check to the data path and to the {@link PathAgent}. It is called by the
 * threads of gossip, of the links and of the data path, and never blocks.
 */
final class RoutingHost implements Routing.Host, ControlListener {
    private final IpAddress advertised;
    private final DataPaths dataPaths;
    private final @Nullable PathAgent agent;
    private final NodeTraversal traversal;
    private final ErrorLog errors;
    private final Limits limits;

    /** The links that carry packets. Each has its peer's node ID, which is too expensive to compute per packet. */
    private final Map<Link, OpenLink> links = new ConcurrentHashMap<>();

    private record OpenLink(Link link, long node) implements PacketLink {
        @Override
        public boolean offerPacket(MemorySegment segment, long offset, int length) {
            return link.offerPacket(segment, offset, length);
        }

        @Override
        public void flushPackets() {
            link.flushPackets();
        }
    }

    /**
     * Creates the host.
     *
     * @param advertised the data-path address that the node advertises
     * @param agent the node's agent, or null in a cluster without a gossip key, which has only the dial-back check
     */
    RoutingHost(
            IpAddress advertised,
            DataPaths dataPaths,
            @Nullable PathAgent agent,
            NodeTraversal traversal,
            ErrorLog errors,
            Limits limits) {
        this.errors = errors;
        this.limits = limits;
        this.advertised = advertised;
        this.dataPaths = dataPaths;
        this.agent = agent;
        this.traversal = traversal;
    }

    @Override
    public Supervisor supervisor() {
        return errors.supervisor();
    }

    @Override
    public void started(Routing routing) {
        traversal.onRoutingStarted(routing);
    }

    @Override
    public Optional<InetSocketAddress> dataPathAddress() {
        return Optional.of(new InetSocketAddress(advertised.toInetAddress(), dataPaths.port()));
    }

    @Override
    public boolean sendDialBack(InetSocketAddress address, byte[] token) {
        if (address.isUnresolved() || IpAddress.of(address.getAddress()).isIpv4() != advertised.isIpv4()) {
            return false;
        }
        dataPaths.sendDialBack(address, token);
        return true;
    }

    @Override
    public void dialBack(byte[] token) {
        Routing routing = traversal.routing();
        if (routing != null) {
            routing.dialBackReceived(token);
        }
    }

    @Override
    public void reachabilityChanged(Reachability reachability) {
        traversal.onReachability(reachability);
    }

    @Override
    public void homesChanged() {
        if (agent != null) {
            agent.refresh();
            traversal.onLinksChanged();
        }
    }

    @Override
    public boolean hasPunchedPath(String member) {
        return agent != null && agent.holdPunchedPath(member);
    }

    @Override
    public void linkUp(Link link) {
        if (agent != null) {
            var open = new OpenLink(link, StandInAddress.of(link.peer()).low());
            links.put(link, open);
            dataPaths.paths().setLink(open.node(), open);
            agent.linkUp(link);
            traversal.onLinksChanged();
        }
    }

    @Override
    public void linkRefused(int maxLinks) {
        String detail =
                "this node accepts at most " + maxLinks + ", so it refuses members that need one: add nodes that"
                        + " can be dialed, or give the JVM a larger heap (-Xmx)";
        limits.of("links", detail).refused();
    }

    @Override
    public void linkDown(Link link) {
        OpenLink open = links.remove(link);
        if (agent != null && open != null) {
            dataPaths.paths().setLink(open.node(), null);
            agent.linkDown(link);
            traversal.onLinksChanged();
        }
    }

    @Override
    public void packet(Link link, MemorySegment segment, long offset, int length) {
        OpenLink open = links.get(link);
        if (open != null) {
            dataPaths.linkPacket(open.node(), segment, offset, length);
        }
    }

    @Override
    public void packetsDone(Link link) {
        OpenLink open = links.get(link);
        if (open != null) {
            dataPaths.linkPacketsDone(open.node());
        }
    }

    @Override
    public void frame(NextHop from, long viaRelay, byte[] frame) {
        if (agent != null) {
            agent.frame(from, viaRelay, frame);
        }
    }
}
