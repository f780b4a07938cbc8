package io.dunlin.daemon.forward;

import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where connections come in.
 *
 * @param listener listens
 * @param directory made for its socket; null: it is a port
 */
public record Entrance(
        ServerSocketChannel listener, @Nullable Path directory) implements AutoCloseable {
    private static final String SOCKET = "s";

    /** A port of the host. */
    public static Entrance at(HostPort address) throws IOException {
        var listener = ServerSocketChannel.open();
        try {
            return new Entrance(listener.bind(find(address)), null);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Finds the address of the host that a name stands for. */
    static InetSocketAddress find(HostPort address) throws IOException {
        var found = new InetSocketAddress(address.host(), address.port());
        if (found.isUnresolved()) {
            throw new UnknownHostException("nobody knows the name " + address.host());
        }
        return found;
    }

    /** A Unix domain socket that only this program's user gets at: its directory is closed to others from the beginning. */
    public static Entrance hidden() throws IOException {
        Path directory = Files.createTempDirectory("dunlin-");
        var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            return new Entrance(listener.bind(UnixDomainSocketAddress.of(directory.resolve(SOCKET))), directory);
        } catch (IOException e) {
            listener.close();
            Files.delete(directory);
            throw e;
        }
    }

    /** {@code ADDRESS:PORT}, or a path. */
    public String text() throws IOException {
        return listener.getLocalAddress() instanceof InetSocketAddress address
                ? HostPort.text(address)
                : String.valueOf(listener.getLocalAddress());
    }

    @Override
    public void close() throws IOException {
        listener.close();
        if (directory != null) {
            Files.deleteIfExists(directory.resolve(SOCKET));
            Files.deleteIfExists(directory);
        }
    }
}
