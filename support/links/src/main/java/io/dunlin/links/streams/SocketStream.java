package io.dunlin.links.streams;

import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.Channel;
import java.nio.channels.SocketChannel;

/** A stream on a TCP connection, whose channel determines whether the stream blocks. */
public sealed interface SocketStream extends ByteStream permits TcpStream, TlsStream {
    SocketChannel channel();

    /** Returns a view of this blocking stream as a socket. Closing the socket closes the connection. */
    Socket asSocket() throws IOException;

    /** Closes the connection at once, from any thread. */
    default void close() {
        close(channel());
    }

    /** Closes a channel. A failure leaves nothing to undo, so it is only logged. */
    static void close(Channel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            PrintableLog.of(SocketStream.class).debug("could not close the socket of a link", e);
        }
    }
}
