package io.dunlin.nio.routing;

import java.io.Closeable;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A connection that the host has accepted, but that the program does not get. Its streams block.
 *
 * @param local the address that the client has connected to
 * @param remote the client's address and port
 * @param connection closes the connection, and ends a blocked read or write
 */
public record RefusedClient(
        InetSocketAddress local,
        InetSocketAddress remote,
        InputStream input,
        OutputStream output,
        Closeable connection) {
    public InetAddress client() {
        return remote.getAddress();
    }
}
