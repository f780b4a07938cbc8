package io.dunlin.interop.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A program whose connections are idle unless it is told to write. It listens, connects to each host in its arguments,
 * prints what it reads on any connection, and writes each line of its input to all of them.
 */
public final class Feed {
    private static final int PORT = 7000;
    private static final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private Feed() {}

    public static void main(String[] hosts) throws IOException {
        var server = new ServerSocket(PORT, 50, InetAddress.getLocalHost());
        Thread.ofPlatform().daemon().start(() -> accept(server));
        for (String host : hosts) {
            follow(host, new Socket(host, PORT));
        }
        System.out.println("ready as " + InetAddress.getLocalHost().getHostAddress());
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            for (Socket socket : sockets) {
                socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
            }
        }
    }

    private static void accept(ServerSocket server) {
        try {
            for (int clients = 1; ; clients++) {
                follow("client " + clients, server.accept());
            }
        } catch (IOException e) {
            System.out.println("cannot accept: " + e);
        }
    }

    private static void follow(String peer, Socket socket) {
        sockets.add(socket);
        System.out.println(peer + " is connected");
        Thread.ofPlatform().daemon().start(() -> {
            try (socket) {
                var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    System.out.println(peer + " says " + line);
                }
                sockets.remove(socket);
                System.out.println(peer + " ended with end of stream");
            } catch (IOException e) {
                sockets.remove(socket);
                System.out.println(peer + " ended with " + e.getMessage());
            }
        });
    }
}
