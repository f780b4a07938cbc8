package io.dunlin.ipsec.aead;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.LongSupplier;

/**
 * Tests an engine before it is used: runs known-answer tests, checks that a tampered message is rejected, and measures
 * the speed.
 */
final class SelfTest {
    /**
     * The message length for the speed measurement, in bytes. The message is long so that encryption time outweighs the
     * call overhead, which is high before JIT compilation. Short messages would make OpenSSL appear faster than it is
     * relative to the other engines.
     */
    private static final int TEXT_LENGTH = 64 << 10;

    private static final int RUNS = 20;

    /**
     * Test cases 4 and 16 of the GCM specification (McGrew and Viega), which use the same plaintext, nonce and
     * additional data with both key lengths.
     */
    private static final byte[] KEY_256 = hex("feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308");

    private static final byte[] KEY_128 = hex("feffe9928665731c6d6a8f9467308308");
    private static final byte[] NONCE = hex("cafebabefacedbaddecaf888");
    private static final byte[] AAD = hex("feedfacedeadbeeffeedfacedeadbeefabaddad2");
    private static final byte[] PLAINTEXT = hex("d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a72"
            + "1c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b39");
    private static final byte[] CIPHERTEXT_128 = hex("42831ec2217774244b7221b784d0d49ce3aa212f2c02a4e035c17e2329aca12e"
            + "21d514b25466931c7d8f6a5aac84aa051ba30b396a0aac973d58e091" + "5bc94fbc3221a5db94fae95ae7121a47");
    private static final byte[] CIPHERTEXT_256 = hex("522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa"
            + "8cb08e48590dbb3da7b08b1056828838c5f61e6393ba7a0abcc9f662" + "76fc6ece0f4e1768cddf8853bb2d551b");

    private SelfTest() {}

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    /** Returns the engine if it passes the known-answer tests, and throws {@link IllegalStateException} otherwise. */
    static AeadEngine checked(AeadEngine engine) {
        try (var arena = Arena.ofConfined()) {
            check(engine, arena, KEY_128, CIPHERTEXT_128);
            check(engine, arena, KEY_256, CIPHERTEXT_256);
            return engine;
        }
    }

    /**
     * Runs the self-test and measures the engine's speed. Returns the time to encrypt one kilobyte, in nanoseconds,
     * taking the best of {@value #RUNS} runs.
     */
    static long run(AeadEngine engine, LongSupplier nanoTime) {
        try (var arena = Arena.ofConfined()) {
            return measure(checked(engine), arena, nanoTime);
        }
    }

    private static void check(AeadEngine engine, Arena arena, byte[] key, byte[] expected) {
        Memory memory = Memory.copyOf(arena, expected);
        memory.put(0, PLAINTEXT);
        Memory parameters = Memory.allocate(Aead.AAD + AAD.length);
        parameters.put(Aead.NONCE, NONCE);
        parameters.put(Aead.AAD, AAD);
        try (Aead aead = engine.withKey(Memory.copyOf(arena, key).segment())) {
            aead.seal(memory, 0, PLAINTEXT.length, 0, parameters, AAD.length);
            boolean isSealed = Arrays.equals(memory.toArray(), expected);
            boolean isOpened = aead.open(memory, 0, PLAINTEXT.length, parameters, AAD.length)
                    && Arrays.equals(memory.toArray(0, PLAINTEXT.length), PLAINTEXT);
            memory.put(0, expected);
            memory.u8(expected.length - 1, ~expected[expected.length - 1]);
            if (!isSealed || !isOpened || aead.open(memory, 0, PLAINTEXT.length, parameters, AAD.length)) {
                throw new IllegalStateException(
                        engine.name() + " failed its self-test with a key of " + key.length + " bytes");
            }
        }
    }

    private static long measure(AeadEngine engine, Arena arena, LongSupplier nanoTime) {
        Memory memory = Memory.allocate(TEXT_LENGTH + Aead.TAG_LENGTH);
        Memory parameters = Memory.allocate(Aead.AAD);
        long best = Long.MAX_VALUE;
        try (Aead aead = engine.withKey(Memory.copyOf(arena, KEY_128).segment())) {
            for (int run = 0; run < RUNS; run++) {
                parameters.i64(Aead.NONCE, run);
                long before = nanoTime.getAsLong();
                aead.seal(memory, 0, TEXT_LENGTH, 0, parameters, 0);
                best = Math.min(best, nanoTime.getAsLong() - before);
            }
        }
        return best / (TEXT_LENGTH >> 10);
    }
}
