package io.dunlin.interop.lifecycle;

import io.dunlin.overlay.Overlay;
import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.net.ServerSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A backend of the service web that answers one byte with its name, and closes its listener in a shutdown hook. The
 * first line of input opens the listener, and the second closes it. It uses the library if the name is followed by a key
 * file and a seed.
 */
public final class NamedBackend {
    static final int PORT = 7000;

    private NamedBackend() {}

    public static void main(String[] arguments) throws IOException {
        Overlay overlay = arguments.length == 1
                ? null
                : Overlay.named(arguments[0])
                        .service("web")
                        .keyFile(Path.of(arguments[1]))
                        .join(arguments[2])
                        .start();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        System.out.println("in main");
        input.readLine();
        ServerSocket listener = (overlay == null ? ServerSocketFactory.getDefault() : overlay.serverSocketFactory())
                .createServerSocket(PORT);
        var acceptor = new Thread(() -> serve(listener, arguments[0]));
        acceptor.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(overlay, listener, acceptor)));
        if (input.readLine() != null) {
            listener.close();
            System.out.println("listener closed");
            input.readLine();
        }
    }

    private static void serve(ServerSocket listener, String name) {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept()) {
                if (client.getInputStream().read() >= 0) {
                    new DataOutputStream(client.getOutputStream()).writeUTF(name);
                }
            } catch (IOException e) {
                System.out.println(e);
            }
        }
    }

    private static void stop(@Nullable Overlay overlay, ServerSocket listener, Thread acceptor) {
        try (overlay) {
            if (overlay != null) {
                overlay.drain();
            }
            listener.close();
            acceptor.join();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
