package io.dunlin.daemon.forward;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Endpoint;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.errors.SocketError;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request to forward traffic from the host into an overlay network.
 *
 * @param listen the listen address on the host, or null for a Unix domain socket that only the current user can access
 * @param target the destination, or null for a SOCKS proxy, where each client chooses its own
 * @param isUdp whether to forward UDP datagrams instead of TCP connections
 * @param isFramed whether the Unix domain socket carries {@link ResponseFrames}
 */
public record ForwardingSpec(
        @Nullable HostPort listen, @Nullable HostPort target, boolean isUdp, boolean isFramed) {
    public ForwardingSpec {
        if (target != null && target.port() == 0) {
            throw new BadInput(
                    "target \"" + target.host() + "\": the port is missing: expected an address such as web:80");
        }
        if (isUdp && (listen == null || target == null)) {
            throw new BadInput("UDP forwarding needs both a listen address and a target");
        }
        if (isFramed && (listen != null || target == null)) {
            throw new BadInput("a framed response needs a target, and no listen address");
        }
    }

    /**
     * Parses addresses from user input.
     *
     * @param listen {@code HOST:PORT}, or just a port, which binds to the loopback interface
     * @param target {@code HOST:PORT}
     * @throws BadInput if either address is invalid
     */
    public static ForwardingSpec parse(@Nullable String listen, @Nullable String target, boolean isUdp) {
        return new ForwardingSpec(port("listen address", listen), port("target", target), isUdp, false);
    }

    /** Returns this request with framed responses. */
    public ForwardingSpec framed() {
        return new ForwardingSpec(listen, target, isUdp, true);
    }

    private static @Nullable HostPort port(String role, @Nullable String text) {
        if (text == null) {
            return null;
        }
        try {
            return text.matches("\\d{1,5}")
                    ? new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), Integer.parseInt(text))
                    : TypedAddress.parse(text, 0);
        } catch (IllegalArgumentException e) {
            String problem = String.valueOf(e.getMessage());
            throw new BadInput(role + (problem.startsWith("\"") ? " " : ": ") + problem, e);
        }
    }

    /**
     * Starts forwarding. The listener is opened in the network namespace of the calling thread.
     *
     * @param endpoint the overlay endpoint whose sockets connect to the target
     * @param errors receives a message for each forwarding failure; may be called from any thread
     * @throws BadInput if the listen address is not local or the port is in use
     */
    public Forwarding open(Supervisor supervisor, Endpoint endpoint, Consumer<String> errors) {
        try {
            if (isUdp && listen != null && target != null) {
                return new ForwardedUdpPort(supervisor, listen, target, endpoint, errors);
            }
            return new ForwardedPort(
                    supervisor,
                    listen == null ? ForwardListener.privateSocket(isFramed) : ForwardListener.bind(listen),
                    dialer(endpoint),
                    SocketStack.of(endpoint.socketHost()),
                    errors);
        } catch (IOException e) {
            String hint = e instanceof BindException && SocketError.EADDRINUSE.isCauseOf(e)
                    ? ": choose another port, or 0 for any free port"
                    : "";
            throw new BadInput((listen == null ? "" : "listen address \"" + listen + "\": ") + OneLine.of(e) + hint, e);
        }
    }

    private Dialer dialer(Endpoint endpoint) {
        if (target == null) {
            return new SocksProxy(endpoint.socketFactory());
        }
        // A forwarded port may have many clients, and an explanation for each failure would load the backends' nodes.
        return listen == null ? Dialer.explaining(target, endpoint) : Dialer.to(target, endpoint.socketFactory());
    }
}
