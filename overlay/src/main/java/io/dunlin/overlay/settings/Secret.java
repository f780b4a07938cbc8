package io.dunlin.overlay.settings;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.JoinTokenText;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The source of a key or a token.
 *
 * @param reader returns the value to start with
 * @param file the file that the value is read from
 */
public record Secret<T>(Supplier<T> reader, Optional<Path> file) {
    public static <T> Secret<T> fixed(Supplier<T> reader) {
        return new Secret<>(reader, Optional.empty());
    }

    public static Secret<KeyRing> keyFile(Path file, Consumer<String> log) {
        return new Secret<>(() -> BadInput.validated(() -> KeyFileReader.read(file, log)), Optional.of(file));
    }

    public static Secret<String> tokenFile(Path file, Consumer<String> log) {
        return new Secret<>(() -> JoinTokenText.readValid(file, log), Optional.of(file));
    }

    public T read() {
        return reader.get();
    }
}
