package io.dunlin.agent.sockets;

import static io.dunlin.agent.sockets.OverlayBypass.DIRECT;

import io.dunlin.agent.patch.Caller;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.agent.patch.PatchGroup;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import io.dunlin.nio.OverlaySelectorProvider;
import io.dunlin.nio.datagram.DatagramSockets;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.SocketImpl;
import java.net.URI;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Routes the sockets of {@code java.net}, and keeps overlay traffic away from the JVM's proxies.
 *
 * <p>The patches are where the JDK creates its own implementations. The socket factories of the JVM are not used: each
 * can be set only once, a program may need it, and setting one turns off the JDK's support for proxies. A program that
 * sets a factory gets the sockets of that factory.
 */
public final class SocketPatches implements PatchGroup {
    private static final Patch CREATE_SOCKET = Patch.after(
                    "static java.net.SocketImpl.createPlatformSocketImpl(Z)Ljava/net/SocketImpl;")
            .using("sun.nio.ch.NioSocketImpl.<init>")
            .calledBy("java.net.Socket.<init>", "java.net.Socket.createImpl", "java.net.ServerSocket.createImpl");
    private static final Patch CREATE_ACCEPTED_SOCKET = Patch.afterCall(
                    "java.net.ServerSocket.platformImplAccept()Ljava/net/SocketImpl;",
                    "java.net.SocketImpl.createPlatformSocketImpl")
            .calledBy("java.net.ServerSocket.implAccept");
    private static final Patch CREATE_DATAGRAM_SOCKET = Patch.afterCall(
                    "static java.net.DatagramSocket.createDelegate(Ljava/net/SocketAddress;Ljava/lang/Class;)"
                            + "Ljava/net/DatagramSocket;",
                    "java.nio.channels.DatagramChannel.socket")
            .calledBy("java.net.DatagramSocket.<init>");
    private static final Patch DEFAULT_SELECTOR =
            Patch.after("static java.net.ProxySelector.getDefault()Ljava/net/ProxySelector;");
    private static final Patch SELECT_PROXY =
            Patch.after("sun.net.spi.DefaultProxySelector.select(Ljava/net/URI;)Ljava/util/List;");
    private static final Patch SELECT_SOCKS_PROXY = Patch.afterCall(
            "java.net.SocksSocketImpl.connect(Ljava/net/SocketAddress;I)V", "java.net.ProxySelector.select");

    private @Nullable PlatformSockets platform;

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        platform = new PlatformSockets(javaBase);
        if (!DatagramSockets.canBeDelegates()) {
            throw new UnsupportedJdkException("the delegate of java.net.DatagramSocket cannot be replaced", null);
        }
        return List.of(
                CREATE_SOCKET,
                CREATE_ACCEPTED_SOCKET,
                CREATE_DATAGRAM_SOCKET,
                DEFAULT_SELECTOR,
                SELECT_PROXY,
                SELECT_SOCKS_PROXY);
    }

    @Override
    public List<Patch> openers() {
        return List.of(CREATE_SOCKET, CREATE_DATAGRAM_SOCKET);
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        PlatformSockets sockets = Objects.requireNonNull(platform, "prepare must be called first");
        var router = new SocketRouter(overlay, sockets);
        var hooks = new Hooks(sockets, router, OverlaySelectorProvider.routedBy(router.routing()));
        return Map.of(
                CREATE_SOCKET,
                values -> hooks.createSocket((Boolean) values[0], (SocketImpl) values[1]),
                CREATE_ACCEPTED_SOCKET,
                values -> hooks.matchListener((ServerSocket) values[0], (SocketImpl) values[1]),
                CREATE_DATAGRAM_SOCKET,
                values -> hooks.createDatagramSocket((DatagramSocket) values[2]),
                DEFAULT_SELECTOR,
                values -> hooks.defaultSelector((ProxySelector) values[0]),
                SELECT_PROXY,
                values -> hooks.selectProxy((URI) values[1], values[2]),
                SELECT_SOCKS_PROXY,
                values -> hooks.selectSocksProxy((InetSocketAddress) values[1], values[3]));
    }

    /** Each method returns the replacement for a result of the JDK, or null to keep that result. */
    private record Hooks(PlatformSockets platform, SocketRouter router, SelectorProvider channels) {
        /** A client socket looks for its caller only when it is about to use the overlay, which spares the host's. */
        @Nullable
        SocketImpl createSocket(boolean isServer, SocketImpl jdkSocket) {
            return isServer && Caller.isAgent() ? null : platform.newRoutedSocket(router, jdkSocket, isServer);
        }

        /**
         * Gives a listener a socket of its own kind to accept into. The kinds differ if the listener is older than the
         * overlay, as that of an earlier agent is.
         */
        @Nullable
        SocketImpl matchListener(ServerSocket listener, SocketImpl socket) {
            boolean isRouted = platform.isRouted(listener);
            if (socket instanceof RoutedSocket routed) {
                return isRouted ? null : routed.host().impl();
            }
            return isRouted ? platform.newRoutedSocket(router, socket, false) : null;
        }

        /** Replaces the JDK's new delegate. The JDK then sets the initial options and binds it. */
        @Nullable
        DatagramSocket createDatagramSocket(DatagramSocket jdkSocket) throws IOException {
            if (Caller.isAgent()) {
                return null;
            }
            jdkSocket.close();
            return DatagramSockets.open(channels);
        }

        /** Overrides a default selector of the program for {@code HttpClient} and {@code HttpURLConnection}. */
        @Nullable
        ProxySelector defaultSelector(@Nullable ProxySelector selector) {
            if (selector == null || selector.getClass().getName().equals("sun.net.spi.DefaultProxySelector")) {
                return null;
            }
            return OverlayBypass.isAskedByJdkClient() ? new OverlayBypass(selector, router) : null;
        }

        /** Overrides the system properties and the system's proxy settings. */
        @Nullable
        List<Proxy> selectProxy(URI uri, Object selected) {
            return !DIRECT.equals(selected) && router.isOverlay(OverlayBypass.hostOf(uri)) ? DIRECT : null;
        }

        /**
         * Overrides any default selector for a socket. Unlike a selector, this also sees the address, which can be on
         * the overlay although the host resolved its name.
         */
        @Nullable
        List<Proxy> selectSocksProxy(InetSocketAddress remote, Object selected) {
            return !DIRECT.equals(selected) && router.leadsToOverlay(remote) ? DIRECT : null;
        }
    }
}
