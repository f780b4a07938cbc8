package com.example.library;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Calls over blocking sockets, with a thread for each connection at both ends. */
record BlockingCalls(Network network, int port, Threads threads) implements Load {
    @Override
    public void serve() throws IOException {
        serve(Long.MAX_VALUE);
    }

    /** Closes each connection after the given number of calls, unless the client does so first. */
    void serve(long calls) throws IOException {
        threads.serve(network.listeners().createServerSocket(port, BACKLOG), socket -> respond(socket, calls));
    }

    private static void respond(Socket socket, long calls) throws IOException {
        socket.setTcpNoDelay(true);
        InputStream in = socket.getInputStream();
        OutputStream out = socket.getOutputStream();
        var buffer = new byte[Messages.MAX_LENGTH];
        int read;
        for (long left = calls; left > 0 && (read = in.read(buffer)) > 0; left--) {
            readFully(in, buffer, read, Messages.requestLength(buffer));
            out.write(buffer, 0, Messages.responseLength(buffer));
        }
    }

    @Override
    public Client connect(int callers) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        while (sockets.size() < callers) {
            sockets.add(open());
        }
        return new Client() {
            @Override
            public void run(Turn turn) throws Exception {
                threads.forEach(sockets, socket -> {
                    var buffer = new byte[Messages.MAX_LENGTH];
                    do {
                        call(socket, buffer);
                    } while (turn.count(1));
                });
            }

            @Override
            public void close() throws IOException {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
        };
    }

    /** Opens a connection and makes one call, which includes the handshake of TLS. */
    Socket open() throws IOException {
        Socket socket = network.sockets().createSocket(network.server(), port);
        socket.setTcpNoDelay(true);
        call(socket, new byte[Messages.MAX_LENGTH]);
        return socket;
    }

    static void call(Socket socket, byte[] buffer) throws IOException {
        socket.getOutputStream().write(buffer, 0, Messages.newRequest(buffer));
        readFully(socket.getInputStream(), buffer, 0, Messages.responseLength(buffer));
    }

    private static void readFully(InputStream in, byte[] buffer, int from, int to) throws IOException {
        if (in.readNBytes(buffer, from, to - from) < to - from) {
            throw new EOFException("the peer has closed the connection within a call");
        }
    }
}
