package io.dunlin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** Connects an input stream and an output stream to a Unix domain socket. */
final class Pipe {
    private Pipe() {}

    /**
     * Copies {@code in} to the socket and the socket to {@code out} until the peer closes the connection. Returns the
     * number of bytes received.
     */
    static long join(Path socket, InputStream in, OutputStream out) throws IOException {
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            // Use a daemon thread, because reading the input may block forever.
            Thread.ofPlatform().daemon().name("standard-input").start(() -> send(in, channel));
            return Channels.newInputStream(channel).transferTo(out);
        }
    }

    private static void send(InputStream in, SocketChannel channel) {
        try {
            in.transferTo(Channels.newOutputStream(channel));
            channel.shutdownOutput();
        } catch (IOException e) {
            // Safe to ignore: the peer has closed the connection, and the thread that reads the socket also detects
            // this.
        }
    }
}
