package io.dunlin.tcp.sockets.internal;

import java.io.IOException;
import java.io.InputStream;

/** The input stream of a socket. */
final class SocketInput extends InputStream {
    private final SocketOverTcp socket;

    SocketInput(SocketOverTcp socket) {
        this.socket = socket;
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return socket.read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int at, int bytes) throws IOException {
        return socket.read(into, at, bytes);
    }

    @Override
    public int available() throws IOException {
        return socket.available();
    }

    @Override
    public void close() {
        socket.close();
    }
}
