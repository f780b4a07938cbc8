package io.dunlin.overlay.input;

import io.dunlin.node.syntax.files.SecretFileReader;
import java.nio.file.Path;
import java.util.Optional;

/** Reports the errors of {@link SecretFileReader} as {@link BadInput}. */
public final class SecretFile {
    private SecretFile() {}

    public static byte[] read(Path file, int maxBytes, String hint) {
        return BadInput.validated(() -> SecretFileReader.read(file, maxBytes, hint));
    }

    public static void checkPermissions(Path file) {
        try {
            SecretFileReader.checkPermissions(file);
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }

    public static Optional<String> warning(Path file) {
        return SecretFileReader.warning(file);
    }
}
