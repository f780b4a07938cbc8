package io.dunlin.tcp.sockets.internal;

import java.io.IOException;
import java.io.OutputStream;

/** The output stream of a socket. */
final class SocketOutput extends OutputStream {
    private final SocketOverTcp socket;

    SocketOutput(SocketOverTcp socket) {
        this.socket = socket;
    }

    @Override
    public void write(int one) throws IOException {
        socket.write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] from, int at, int bytes) throws IOException {
        socket.write(from, at, bytes);
    }

    @Override
    public void close() {
        socket.close();
    }
}
