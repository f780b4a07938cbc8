package io.dunlin.overlay.input;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.syntax.files.KeyFileReader;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reports the errors of {@link KeyFileReader} as {@link BadInput}. */
public final class KeyFile {
    private KeyFile() {}

    public static KeyRing read(Path file, Consumer<String> log) {
        return BadInput.validated(() -> KeyFileReader.read(file, log));
    }

    public static KeyRing read(Path file) {
        return BadInput.validated(() -> KeyFileReader.read(file));
    }

    public static byte[] key(String what, String base64) {
        return BadInput.validated(() -> KeyFileReader.key(what, base64));
    }
}
