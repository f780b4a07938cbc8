package io.dunlin.cli;

import io.dunlin.daemon.forward.ForwardingNode.PrivateSocket;
import io.dunlin.daemon.forward.ResponseFrames;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;

/** Connects an input stream and an output stream to a Unix domain socket. */
final class Pipe {
    private Pipe() {}

    /**
     * Copies {@code in} to the socket and the socket to {@code out} until the peer closes the connection.
     *
     * @return false if there was neither data nor a frame, as after a failure to connect on a node that sends no frames
     * @throws EOFException if a framed response is cut
     */
    static boolean join(PrivateSocket socket, InputStream in, OutputStream out) throws IOException {
        try (var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket.path()));
            // Use a daemon thread, because reading the input may block forever.
            Thread.ofPlatform().daemon().name("standard-input").start(() -> send(in, channel));
            InputStream response = Channels.newInputStream(channel);
            if (socket.isFramed()) {
                ResponseFrames.transfer(response, out);
                return true;
            }
            return response.transferTo(out) > 0;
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
