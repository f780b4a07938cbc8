package io.dunlin.nio.routing;

import io.dunlin.nio.routing.Routing.Side;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.NetworkChannel;
import java.util.Objects;

/**
 * Binds the listeners of all socket APIs. A failure leaves a listener unbound on both networks. One that belongs on both
 * gets the same port on each:
 *
 * <ol>
 *   <li>For port 0, a temporary socket asks the kernel, so that its port range and its reserved ports are respected.
 *   <li>The overlay is bound first, because only that can be undone. It is left out if the endpoint is closed.
 *   <li>The host is bound, on loopback only if the firewall says so. Such a port is optional, so that several programs
 *       on a host can have the same one.
 *   <li>If the kernel's choice was taken on either network, these steps are repeated.
 * </ol>
 */
public final class ListenerBinder {
    private static final int MAX_PORT_ATTEMPTS = 64;

    private final Routing routing;
    private final ListenerPorts ports;
    private final boolean isUdp;

    /**
     * Where a listener has been bound.
     *
     * @param local the address that the program sees, which may be wider than the one that is bound on the host
     */
    public record Bound(Side side, InetSocketAddress local) {}

    private ListenerBinder(Routing routing, ListenerPorts ports, boolean isUdp) {
        this.routing = routing;
        this.ports = ports;
        this.isUdp = isUdp;
    }

    public static Bound bindTcp(Routing routing, InetSocketAddress local, ListenerPorts ports) throws IOException {
        routing.prepareListener(local);
        return new ListenerBinder(routing, ports, false).bind(routing.listenerSide(local), local);
    }

    /** Binds a UDP port, whose side also depends on its multicast groups. */
    public static Bound bindUdp(Routing routing, Side side, InetSocketAddress local, ListenerPorts ports)
            throws IOException {
        return new ListenerBinder(routing, ports, true).bind(side, local);
    }

    private Bound bind(Side side, InetSocketAddress local) throws IOException {
        Bound bound = bindSide(side, local);
        InetAddress address = local.getAddress();
        if (local.getPort() != 0 && !address.isLoopbackAddress() && !routing.isOverlay(address)) {
            routing.firewall().onListening(local.getPort());
        }
        return bound;
    }

    private Bound bindSide(Side side, InetSocketAddress local) throws IOException {
        if (side == Side.OVERLAY) {
            return new Bound(side, new InetSocketAddress(local.getAddress(), ports.bindOverlay(local)));
        }
        // The firewall is asked about the port that the program gave, so the kernel's choice never widens the exposure.
        boolean isForLoopback = routing.isForLoopbackOnly(local);
        if (side == Side.HOST || routing.isOverlayDown()) {
            return new Bound(Side.HOST, bindHost(local, isForLoopback));
        }
        return local.getPort() == 0
                ? bindFreePort(local, isForLoopback)
                : bindBoth(local, isForLoopback, ports.reusesPort());
    }

    private Bound bindFreePort(InetSocketAddress local, boolean isForLoopback) throws IOException {
        for (int attempt = 1; ; attempt++) {
            var candidate = new InetSocketAddress(local.getAddress(), freeHostPort());
            try {
                return bindBoth(candidate, isForLoopback, false);
            } catch (SocketException e) {
                if (e instanceof BindException && attempt < MAX_PORT_ATTEMPTS) {
                    continue;
                }
                if (!isUdp) {
                    throw e;
                }
                // This is a client, which may only want the host, and must not fail because of the overlay.
                return new Bound(Side.HOST, bindHost(local, isForLoopback));
            }
        }
    }

    private int freeHostPort() throws IOException {
        try (NetworkChannel probe =
                isUdp ? routing.host().openDatagramChannel() : routing.host().openSocketChannel()) {
            return ((InetSocketAddress) Objects.requireNonNull(probe.bind(null).getLocalAddress())).getPort();
        }
    }

    private Bound bindBoth(InetSocketAddress local, boolean isForLoopback, boolean mayShare) throws IOException {
        try {
            var _ = ports.bindOverlay(local);
        } catch (BindException taken) {
            if (!mayShare) {
                throw taken;
            }
            // The overlay cannot share a port, so its first listener keeps it. Programs with one listener per thread
            // must still start.
            return new Bound(Side.HOST, bindHost(local, isForLoopback));
        }
        try {
            return new Bound(Side.BOTH, bindHost(local, isForLoopback));
        } catch (BindException refused) {
            if (isForLoopback) {
                routing.firewall().onLoopbackUnavailable(local.getPort(), refused);
                return new Bound(Side.OVERLAY, local);
            }
            ports.unbindOverlay();
            throw explain(local, refused);
        } catch (IOException | RuntimeException e) {
            ports.unbindOverlay();
            throw e;
        }
    }

    private InetSocketAddress bindHost(InetSocketAddress local, boolean isForLoopback) throws IOException {
        // A UDP port keeps the wildcard address, because it must also send to other hosts. The firewall filters its
        // input.
        if (isUdp || !isForLoopback) {
            return ports.bindHost(local);
        }
        int port = ports.bindHost(new InetSocketAddress(Routing.IPV4_LOOPBACK, local.getPort()))
                .getPort();
        return new InetSocketAddress(local.getAddress(), port);
    }

    private BindException explain(InetSocketAddress local, BindException cause) {
        if (routing.isShared()) {
            return cause;
        }
        String advice = routing.listensOnHost()
                ? "; to listen on the overlay network only, use listen=overlay or bind the overlay address"
                : "";
        var explained =
                new BindException(cause.getMessage() + " (port " + local.getPort() + " on the host" + advice + ")");
        explained.initCause(cause);
        return explained;
    }
}
