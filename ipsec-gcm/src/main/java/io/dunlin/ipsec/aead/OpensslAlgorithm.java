package io.dunlin.ipsec.aead;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;

/**
 * A cipher of the provider that OpenSSL's configuration selects.
 *
 * @param functions the address of its {@code OSSL_DISPATCH} array
 */
record OpensslAlgorithm(String providerName, long providerContext, long functions) {
    private static final int OSSL_OP_CIPHER = 2;

    // OSSL_ALGORITHM is {names, properties, functions, description}, and OSSL_DISPATCH is {int number, function}.
    private static final int ALGORITHM_SIZE = 32;
    private static final int ALGORITHM_FUNCTIONS = 16;
    private static final int DISPATCH_SIZE = 16;
    private static final int DISPATCH_FUNCTION = 8;

    /**
     * Finds a cipher. Its reference is never released, which keeps its provider loaded.
     *
     * @throws NoSuchElementException if no provider has the cipher
     */
    static OpensslAlgorithm fetch(NativeLibrary library, String name) {
        try (var arena = Arena.ofConfined()) {
            long cipher =
                    library.call("EVP_CIPHER_fetch", 0, string(arena, name).address(), 0);
            if (cipher == 0) {
                throw new NoSuchElementException("no provider in OpenSSL's configuration has " + name);
            }
            long provider = library.call("EVP_CIPHER_get0_provider", cipher);
            long algorithms = library.call(
                    "OSSL_PROVIDER_query_operation",
                    provider,
                    OSSL_OP_CIPHER,
                    arena.allocate(JAVA_INT).address());
            return new OpensslAlgorithm(
                    text(library.call("OSSL_PROVIDER_get0_name", provider)),
                    library.call("OSSL_PROVIDER_get0_provider_ctx", provider),
                    functionsOf(algorithms, name));
        }
    }

    private static MemorySegment string(Arena arena, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        return arena.allocate(bytes.length + 1L).copyFrom(MemorySegment.ofArray(bytes));
    }

    private static long functionsOf(long algorithms, String name) {
        for (long at = algorithms; at != 0 && pointer(at) != 0; at += ALGORITHM_SIZE) {
            if (names(pointer(at)).contains(name)) {
                return pointer(at + ALGORITHM_FUNCTIONS);
            }
        }
        throw new NoSuchElementException("OpenSSL's provider does not list " + name);
    }

    private static List<String> names(long string) {
        return List.of(text(string).toUpperCase(Locale.ROOT).split(":", -1));
    }

    private static String text(long string) {
        MemorySegment bytes = NativeLibrary.memory(string, Short.MAX_VALUE);
        var text = new StringBuilder();
        while (bytes.get(JAVA_BYTE, text.length()) != 0) {
            text.append((char) bytes.get(JAVA_BYTE, text.length()));
        }
        return text.toString();
    }

    /** Returns the address of the function with the given number. */
    long function(int wanted) {
        for (long at = functions; ; at += DISPATCH_SIZE) {
            int number = NativeLibrary.memory(at, Integer.BYTES).get(JAVA_INT, 0);
            if (number == wanted) {
                return pointer(at + DISPATCH_FUNCTION);
            } else if (number == 0) {
                throw new NoSuchElementException("OpenSSL's cipher lacks function " + wanted);
            }
        }
    }

    private static long pointer(long at) {
        return NativeLibrary.memory(at, Long.BYTES).get(JAVA_LONG, 0);
    }
}
