package com.example.library;

import java.io.IOException;
import java.net.Socket;
import java.util.Collections;

/** Connections that carry one call each. The server closes them, so that the client keeps no ports in TIME-WAIT. */
record ShortConnections(BlockingCalls calls) implements Load {
    @Override
    public void serve() throws IOException {
        calls.serve(1);
    }

    @Override
    public Client connect(int callers) {
        return turn -> calls.threads().forEach(Collections.nCopies(callers, turn), _ -> {
            do {
                try (Socket socket = calls.open()) {
                    socket.getInputStream().readAllBytes();
                }
            } while (turn.count(1));
        });
    }
}
