package io.dunlin.daemon.forward;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.local.UnixAcceptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The listening socket of a forwarded port.
 *
 * @param listener the bound server socket
 * @param directory the temporary directory of a Unix domain socket, or null for a TCP port
 * @param acceptor accepts the connections of a Unix domain socket, or null for a TCP port
 * @param isFramed whether the clients get their responses as {@link ResponseFrames}
 */
public record ForwardListener(
        ServerSocketChannel listener,
        @Nullable Path directory,
        @Nullable UnixAcceptor acceptor,
        boolean isFramed) implements AutoCloseable {
    private static final String SOCKET = "s";

    /** Listens on a TCP port of the host. */
    public static ForwardListener bind(HostPort address) throws IOException {
        var listener = ServerSocketChannel.open();
        try {
            return new ForwardListener(listener.bind(resolve(address)), null, null, false);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Resolves an address with the host's resolver. */
    static InetSocketAddress resolve(HostPort address) throws IOException {
        var found = new InetSocketAddress(address.host(), address.port());
        if (found.isUnresolved()) {
            throw new UnknownHostException("unknown host " + address.host());
        }
        return found;
    }

    /**
     * Listens on a Unix domain socket that only the current user can access. Its directory is created with owner-only
     * permissions.
     */
    public static ForwardListener privateSocket(boolean isFramed) throws IOException {
        Path directory = Files.createTempDirectory("dunlin-");
        var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            listener.bind(UnixDomainSocketAddress.of(directory.resolve(SOCKET)));
            return new ForwardListener(listener, directory, new UnixAcceptor(listener), isFramed);
        } catch (IOException e) {
            listener.close();
            Files.deleteIfExists(directory.resolve(SOCKET));
            Files.delete(directory);
            throw e;
        }
    }

    /** Returns the listen address: {@code ADDRESS:PORT}, or the path of a Unix domain socket. */
    public String listenAddress() throws IOException {
        return listener.getLocalAddress() instanceof InetSocketAddress address
                ? HostPort.text(address)
                : String.valueOf(listener.getLocalAddress());
    }

    SocketChannel accept() throws IOException {
        return acceptor == null ? listener.accept() : acceptor.accept();
    }

    @Override
    public void close() throws IOException {
        (acceptor == null ? listener : acceptor).close();
        if (directory != null) {
            Files.deleteIfExists(directory.resolve(SOCKET));
            Files.deleteIfExists(directory);
        }
    }
}
