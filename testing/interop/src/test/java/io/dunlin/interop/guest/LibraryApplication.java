package io.dunlin.interop.guest;

import io.dunlin.overlay.Overlay;
import java.net.Socket;
import java.nio.file.Path;

/** Changes the settings of its JVM, then joins a swarm through the library and calls an {@link Application}. */
public final class LibraryApplication {
    private LibraryApplication() {}

    public static void main(String[] arguments) throws Exception {
        String provider = Application.customize();
        try (Overlay overlay = Overlay.named("library")
                        .network("backend")
                        .address(arguments[0])
                        .join(arguments[1])
                        .tokenFile(Path.of(arguments[2]))
                        .start();
                Socket socket = overlay.socketFactory().createSocket("server", 7000)) {
            socket.getOutputStream().write(42);
            System.out.println(provider + " got " + socket.getInputStream().read());
        }
    }
}
