package io.dunlin.agent.sockets;

import io.dunlin.agent.patch.Caller;
import java.io.IOException;
import java.lang.StackWalker.StackFrame;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

/**
 * A view of a default proxy selector that the program has installed, which selects no proxy for the overlay. Only the
 * JDK's own HTTP clients get this view, because other callers may expect the very object that was installed.
 */
final class OverlayBypass extends ProxySelector {
    static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);

    private final ProxySelector installed;
    private final SocketRouter router;

    OverlayBypass(ProxySelector installed, SocketRouter router) {
        this.installed = installed;
        this.router = router;
    }

    /** Returns whether the running call of {@link ProxySelector#getDefault} comes from a client in the JDK. */
    static boolean isAskedByJdkClient() {
        return Caller.WALKER.walk(stack -> stack.map(StackFrame::getDeclaringClass)
                .dropWhile(type -> type != ProxySelector.class)
                .skip(1)
                .findFirst()
                .map(Class::getPackageName)
                .filter(name -> name.startsWith("sun.net.www.") || name.startsWith("jdk.internal.net.http"))
                .isPresent());
    }

    /** Returns the host of a URI, also if it has an underscore, for which {@link URI#getHost} returns null. */
    static String hostOf(URI uri) {
        if (uri.getHost() != null) {
            return uri.getHost();
        }
        String authority = uri.getAuthority() == null ? "" : uri.getAuthority();
        String hostAndPort = authority.substring(authority.indexOf('@') + 1);
        int colon = hostAndPort.lastIndexOf(':');
        return colon < 0 ? hostAndPort : hostAndPort.substring(0, colon);
    }

    @Override
    public List<Proxy> select(URI uri) {
        return router.isOverlay(hostOf(uri)) ? DIRECT : installed.select(uri);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
        installed.connectFailed(uri, proxy, failure);
    }
}
