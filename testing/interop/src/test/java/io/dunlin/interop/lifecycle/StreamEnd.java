package io.dunlin.interop.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Random;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;

/** One end of a stream, which knows nothing of the overlay. Its argument is {@code reader} or {@code writer}. */
public final class StreamEnd {
    private static final int PORT = 7000;

    /** Fits into the send buffer, and is several times the reader's window. */
    private static final int BYTES = 1_000_000;

    private static final BufferedReader INPUT = new BufferedReader(new InputStreamReader(System.in, UTF_8));

    /** Carries out a command that only some programs know. */
    interface Commands {
        void run(String command) throws IOException;
    }

    private StreamEnd() {}

    public static void main(String[] arguments) throws IOException {
        run(arguments[0], SocketFactory.getDefault(), ServerSocketFactory.getDefault(), command -> {
            throw new IllegalArgumentException(command);
        });
    }

    static void run(String role, SocketFactory clients, ServerSocketFactory servers, Commands others)
            throws IOException {
        byte[] data = new byte[BYTES];
        new Random(1).nextBytes(data);
        if (role.equals("reader")) {
            read(servers.createServerSocket(PORT), data);
        } else {
            write(clients.createSocket("reader", PORT), data, others);
        }
    }

    /** Reads nothing until a line of input arrives. It stays until the next one, so that its last ACKs are sent. */
    private static void read(ServerSocket listener, byte[] expected) throws IOException {
        System.out.println("listening");
        try (Socket socket = listener.accept()) {
            System.out.println("accepted");
            INPUT.readLine();
            try {
                byte[] received = socket.getInputStream().readNBytes(BYTES);
                System.out.println("data: " + (Arrays.equals(received, expected) ? "complete" : "cut short"));
                System.out.println("end: " + (socket.getInputStream().read() < 0 ? "normal" : "more data"));
            } catch (IOException e) {
                System.out.println("data: failed");
                System.out.println("end: error");
            }
        }
        INPUT.readLine();
    }

    /** Writes everything, and then follows the lines of its input. */
    private static void write(Socket socket, byte[] data, Commands others) throws IOException {
        socket.getOutputStream().write(data);
        System.out.println("written");
        for (String command = INPUT.readLine(); !command.equals("return"); command = INPUT.readLine()) {
            switch (command) {
                case "close-socket" -> socket.close();
                case "exit" -> System.exit(0);
                default -> others.run(command);
            }
            System.out.println("done: " + command);
        }
    }
}
