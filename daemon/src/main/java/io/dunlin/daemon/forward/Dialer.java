package io.dunlin.daemon.forward;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Endpoint;
import io.dunlin.node.Explanation;
import io.dunlin.node.Explanation.Verdict;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import javax.net.SocketFactory;

/** Opens the upstream connection into the overlay network on behalf of a client of a forwarded port. */
@FunctionalInterface
public interface Dialer {
    /**
     * Connects to the workload.
     *
     * @param client the accepted client connection; a proxy dialer reads the destination from it
     * @throws IOException if the connection fails; the message includes the destination
     */
    Socket dial(SocketChannel client) throws IOException;

    /** Returns a dialer that always connects to the given target. */
    static Dialer to(HostPort target, SocketFactory overlay) {
        return _ -> {
            Socket socket = overlay.createSocket();
            try {
                socket.connect(InetSocketAddress.createUnresolved(target.host(), target.port()));
                return socket;
            } catch (IOException e) {
                socket.close();
                throw new IOException(target + ": " + OneLine.of(e), e);
            }
        };
    }

    /** Like {@link #to}, but finds out why a connection has failed, which may take a few seconds more. */
    static Dialer explaining(HostPort target, Endpoint endpoint) {
        Dialer dialer = to(target, endpoint.socketFactory());
        return client -> {
            try {
                return dialer.dial(client);
            } catch (IOException e) {
                throw withCause(e, target, endpoint);
            }
        };
    }

    private static IOException withCause(IOException failure, HostPort target, Endpoint endpoint) {
        try {
            Explanation explanation = endpoint.explain(target.toString());
            if (explanation.verdict() == Verdict.UNREACHABLE) {
                // The socket's own message may already end with a less precise cause.
                String message = String.valueOf(failure.getMessage());
                int end = message.indexOf(": ", (target + ": ").length());
                String symptom = failure.getCause() instanceof UnknownHostException
                        ? target + ": unknown host"
                        : message.substring(0, end < 0 ? message.length() : end);
                return new IOException(symptom + ": " + explanation.cause().orElseThrow(), failure);
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            failure.addSuppressed(e); // The name is not a valid one, or the endpoint has been closed.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return failure;
    }
}
