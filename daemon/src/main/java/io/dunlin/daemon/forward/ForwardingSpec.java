package io.dunlin.daemon.forward;

import io.dunlin.daemon.config.TypedAddress;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Endpoint;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A way into a network as a person asks for it.
 *
 * @param listen where it begins on the host; null: at a Unix domain socket that only this program's user gets at
 * @param target where it leads; null: where each client says, by SOCKS
 * @param isUdp datagrams, and no connections
 */
public record ForwardingSpec(
        @Nullable HostPort listen, @Nullable HostPort target, boolean isUdp) {
    public ForwardingSpec {
        if (target != null && target.port() == 0) {
            throw new BadInput("\"to\" \"" + target.host() + "\": the port is missing, as in web:80");
        }
        if (isUdp && (listen == null || target == null)) {
            throw new BadInput("\"udp\" needs both \"listen\" and \"to\"");
        }
    }

    /**
     * Reads what people type.
     *
     * @param listen {@code HOST:PORT}, or a port alone, which is one of the host itself: nobody else gets at it then
     * @param target {@code HOST:PORT}
     * @throws BadInput if one of them is wrong
     */
    public static ForwardingSpec parse(@Nullable String listen, @Nullable String target, boolean isUdp) {
        return new ForwardingSpec(port("listen", listen), port("to", target), isUdp);
    }

    private static @Nullable HostPort port(String field, @Nullable String text) {
        if (text == null) {
            return null;
        }
        try {
            return text.matches("\\d{1,5}")
                    ? new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), Integer.parseInt(text))
                    : TypedAddress.parse(text, 0);
        } catch (IllegalArgumentException e) {
            throw new BadInput("\"" + field + "\" " + e.getMessage(), e);
        }
    }

    /**
     * Opens it, in the network namespace of the calling thread.
     *
     * @param endpoint dials for it, with its sockets
     * @param troubles gets a line for whatever does not get through, from any thread
     * @throws BadInput if the host does not have the address, or the port is taken
     */
    public Forwarding open(Endpoint endpoint, Consumer<String> troubles) {
        try {
            if (isUdp && listen != null && target != null) {
                return new ForwardedUdpPort(listen, target, endpoint, troubles);
            }
            SocketFactory overlay = endpoint.socketFactory();
            return new ForwardedPort(
                    listen == null ? Entrance.hidden() : Entrance.at(listen),
                    target == null ? new SocksProxy(overlay) : Way.to(target, overlay),
                    endpoint.socketHost().budget(),
                    troubles);
        } catch (IOException e) {
            String todo =
                    e instanceof BindException && String.valueOf(e.getMessage()).contains("in use")
                            ? ": choose another port, or 0 for any that is free"
                            : "";
            throw new BadInput((listen == null ? "" : "\"listen\" \"" + listen + "\": ") + OneLine.of(e) + todo, e);
        }
    }
}
