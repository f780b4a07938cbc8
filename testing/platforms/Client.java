import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Callable;

/** Runs under the agent, and checks an echo from {@code Library} through each of the JDK's TCP APIs. An outdated Java runs it too. */
public class Client {
    static final int PORT = 7;
    static final int CONNECTIONS = 3;

    public static void main(String[] args) throws Exception {
        var server = new InetSocketAddress("server", PORT);
        try (var socket = new Socket("server", PORT)) {
            checkEcho(socket.getInputStream(), socket.getOutputStream());
        }
        try (var socket = SocketChannel.open(server).socket()) {
            checkEcho(socket.getInputStream(), socket.getOutputStream());
        }
        try (var channel = AsynchronousSocketChannel.open()) {
            channel.connect(server).get();
            checkEcho(Channels.newInputStream(channel), Channels.newOutputStream(channel));
        }
        System.out.println("echoed");
    }

    static void checkEcho(InputStream in, OutputStream out) throws IOException {
        var sent = new byte[512 << 10];
        new Random(1).nextBytes(sent);
        inBackground(() -> {
            out.write(sent);
            return null;
        });
        var received = new byte[sent.length];
        new DataInputStream(in).readFully(received);
        if (!Arrays.equals(sent, received)) {
            throw new IOException("the echo differs at byte " + Arrays.mismatch(sent, received));
        }
    }

    static void inBackground(Callable<?> task) {
        var thread = new Thread(() -> {
            try {
                task.call();
            } catch (Exception e) {
                e.printStackTrace();
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
