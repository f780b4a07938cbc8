package io.dunlin.ipsec.aead;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** An AES-GCM engine backed by OpenSSL's libcrypto, version 3 or 4, which almost every Linux system has. */
record Openssl(String name) implements AeadEngine {
    /** The library file names, newest first. */
    private static final List<String> FILES = List.of("libcrypto.so.4", "libcrypto.so.3");

    /** Returns the engine, or the reason why it is unavailable. */
    static AeadEngines.Probe probe() {
        if (load() == null) {
            return new AeadEngines.Probe.Missing(
                    "OpenSSL", "cannot find " + String.join(" or ", FILES) + " (Debian: libssl3)");
        }
        long version = OpensslCalls.version();
        return new AeadEngines.Probe.Found(new Openssl(String.format(
                Locale.ROOT, "OpenSSL %d.%d.%d", version >>> 28, version >>> 20 & 0xff, version >>> 4 & 0xff)));
    }

    static @Nullable NativeLibrary load() {
        for (String file : FILES) {
            NativeLibrary library = NativeLibrary.load(file);
            if (library != null) {
                return library;
            }
        }
        return null;
    }

    @Override
    public Aead withKey(MemorySegment key) {
        return new KeyedCipher(key);
    }

    private static final class KeyedCipher implements Aead {
        // The scratch memory begins with two OSSL_PARAM structures: the tag's, and a zeroed one that ends the array.
        private static final int PARAM_KEY = 0;
        private static final int PARAM_TYPE = 8;
        private static final int PARAM_DATA = 16;
        private static final int PARAM_DATA_SIZE = 24;
        private static final int KEY_TEXT = 80;
        private static final int WRITTEN = 88;
        private static final int OSSL_PARAM_OCTET_STRING = 5;

        private final Memory scratch = Memory.allocate(WRITTEN + Long.BYTES);
        private final long tag = scratch.address();
        private final long context;
        private boolean isClosed;

        KeyedCipher(MemorySegment key) {
            scratch.put(KEY_TEXT, "tag".getBytes(StandardCharsets.US_ASCII));
            scratch.hostI64(PARAM_KEY, tag + KEY_TEXT);
            scratch.hostI32(PARAM_TYPE, OSSL_PARAM_OCTET_STRING);
            scratch.hostI64(PARAM_DATA_SIZE, TAG_LENGTH);
            try {
                this.context = OpensslCalls.newContext(key);
            } finally {
                Reference.reachabilityFence(key);
            }
        }

        @Override
        public synchronized void seal(Memory memory, int from, int length, int to, Memory parameters, int aadLength) {
            try {
                EncryptionBounds.check(memory, from, length, to);
                long base = NativeAddresses.base(memory, isClosed);
                long nonce = NativeAddresses.parametersAddress(parameters, aadLength);
                scratch.hostI64(PARAM_DATA, base + to + length);
                OpensslCalls.encrypt(context, nonce, aadLength, base + from, length, base + to, tag, tag + WRITTEN);
            } finally {
                Reference.reachabilityFence(memory);
                Reference.reachabilityFence(parameters);
                Reference.reachabilityFence(this);
            }
        }

        @Override
        public synchronized boolean open(Memory memory, int at, int length, Memory parameters, int aadLength) {
            try {
                long text = NativeAddresses.address(memory, at, length, isClosed);
                long nonce = NativeAddresses.parametersAddress(parameters, aadLength);
                scratch.hostI64(PARAM_DATA, text + length);
                return OpensslCalls.decrypt(context, nonce, aadLength, text, length, tag, tag + WRITTEN);
            } finally {
                Reference.reachabilityFence(memory);
                Reference.reachabilityFence(parameters);
                Reference.reachabilityFence(this);
            }
        }

        @Override
        public synchronized void close() {
            if (!isClosed) {
                isClosed = true;
                OpensslCalls.free(context);
            }
        }
    }
}
