package io.dunlin.interop.services;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The listener of a backend. It greets with its name, and then echoes requests. A request says whether it is the last
 * one, how many milliseconds it takes, and how long its body is.
 */
final class Server {
    static final String SERVICE = "web";
    static final int PORT = 7000;
    private static final int BACKLOG = 1024;

    private final String name;
    private final ServerSocket listener = new ServerSocket(PORT, BACKLOG);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Future<?> acceptor;

    Server(String name) throws IOException {
        this.name = name;
        acceptor = threads.submit(this::accept);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                threads.execute(() -> serve(client));
            } catch (IOException e) {
                System.out.println("accept: " + e);
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            var in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            var out = new DataOutputStream(client.getOutputStream());
            out.writeUTF(name);
            boolean isLast = false;
            while (!isLast) {
                isLast = in.readBoolean();
                Thread.sleep(in.readInt());
                out.write(in.readNBytes(in.readInt()));
            }
        } catch (IOException | InterruptedException e) {
            System.out.println("serve: " + e);
        }
    }

    /** Closes the listener, and returns as soon as the last response has been written. */
    void shutDown() throws Exception {
        listener.close();
        acceptor.get();
        System.out.println(Member.LISTENER_CLOSED);
        threads.shutdown();
        if (!threads.awaitTermination(Caller.PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("connections are still open");
        }
    }
}
