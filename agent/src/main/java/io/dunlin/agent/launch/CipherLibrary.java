package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.ipsec.aead.AeadEngines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Loads ipsec-mb from a directory that the system's dynamic linker does not search. When the node then asks for the
 * library by name, glibc returns this copy. {@code LD_LIBRARY_PATH} would replace the application's own value.
 */
final class CipherLibrary {
    // The size of Elf64_Ehdr, and the offset of its field e_shoff (elf(5)).
    private static final int HEADER_BYTES = 64;
    private static final int SECTION_TABLE = 40;

    private CipherLibrary() {}

    /** The library is only an optimization, and exists only for x86-64, so the directory need not have it. */
    @SuppressWarnings("restricted") // The launcher has enabled native access.
    static void loadFrom(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "libIPSec_MB.so*")) {
            for (Path file : files) {
                requireComplete(file);
                System.load(file.toAbsolutePath().toString());
            }
        } catch (IOException | UnsatisfiedLinkError e) {
            Console.warn("cannot load ipsec-mb from the cipher-directory, so encryption may be slower: " + e);
        }
    }

    /** The dynamic linker crashes on a truncated library. The section table follows everything that it maps. */
    static void requireComplete(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            var header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            if (header.limit() < HEADER_BYTES || header.getLong(SECTION_TABLE) > Files.size(file)) {
                throw new IOException(file + " is not a complete library: copy it again");
            }
        }
    }

    /** Logs why the unavailable engines cannot be used. This loads all others, which takes a few tenths of a second. */
    static void logMissingEngines() {
        for (var missing : AeadEngines.find(System::nanoTime).missing()) {
            Console.notice("the cipher engine " + missing.engine() + " is unavailable: " + missing.why());
        }
    }
}
