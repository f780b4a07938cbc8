package io.dunlin.interop.lifecycle;

import io.dunlin.overlay.Overlay;
import java.io.IOException;

/** A {@link StreamEnd} on an {@link Overlay}. Its arguments are its role, its address and that of the reader. */
public final class LibraryStreamEnd {
    private LibraryStreamEnd() {}

    public static void main(String[] arguments) throws IOException {
        Overlay overlay = Overlay.named(arguments[0])
                .address(arguments[1])
                .join(arguments[2])
                .start();
        StreamEnd.run(arguments[0], overlay.socketFactory(), overlay.serverSocketFactory(), command -> {
            switch (command) {
                case "close-overlay" -> overlay.close();
                case "detach" -> overlay.endpoint().close();
                default -> throw new IllegalArgumentException(command);
            }
        });
    }
}
