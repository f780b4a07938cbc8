package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads ipsec-mb from a directory that the system's dynamic linker does not search. When the node then asks for the
 * library by name, glibc returns this copy. {@code LD_LIBRARY_PATH} would replace the application's own value.
 */
final class CipherLibrary {
    private CipherLibrary() {}

    /** The library is only an optimization, and exists only for x86-64, so the directory need not have it. */
    @SuppressWarnings("restricted") // The launcher has enabled native access.
    static void loadFrom(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "libIPSec_MB.so*")) {
            for (Path file : files) {
                System.load(file.toAbsolutePath().toString());
            }
        } catch (IOException | UnsatisfiedLinkError e) {
            Console.warn("cannot load ipsec-mb from the cipher-directory, so encryption may be slower: " + e);
        }
    }
}
