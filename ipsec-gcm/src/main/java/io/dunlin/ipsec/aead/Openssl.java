package io.dunlin.ipsec.aead;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.util.Locale;
import java.util.Objects;

/** An AES-GCM engine backed by OpenSSL's libcrypto version 3, which is installed on almost every Linux system. */
final class Openssl implements AeadEngine {
    private static final String FILE = "libcrypto.so.3";
    private static final int MAJOR = 3;

    private final String name;

    private Openssl(String name) {
        this.name = name;
    }

    /** Returns the engine, or the reason why it is unavailable. */
    static AeadEngines.Probe probe() {
        NativeLibrary library = NativeLibrary.load(FILE);
        if (library == null) {
            return new AeadEngines.Probe.Missing("OpenSSL", "cannot find " + FILE + " (Debian: libssl3)");
        }
        long version = version(library);
        long major = version >>> 28;
        if (major != MAJOR) {
            return new AeadEngines.Probe.Missing("OpenSSL", "version " + major + " is not supported: expected 3");
        }
        String text =
                String.format(Locale.ROOT, "OpenSSL %d.%d.%d", major, version >>> 20 & 0xff, version >>> 4 & 0xff);
        return new AeadEngines.Probe.Found(new Openssl(text));
    }

    private static long version(NativeLibrary library) {
        try {
            return (long) library.link("OpenSSL_version_num", FunctionDescriptor.of(JAVA_LONG))
                    .invokeExact();
        } catch (Throwable t) {
            throw NativeLibrary.unexpected(t);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Aead withKey(MemorySegment key) {
        return new KeyedCipher(key);
    }

    private static final class KeyedCipher implements Aead {
        // Closing a shared arena would interrupt every thread of the JVM, once for each peer and key.
        private final Arena arena = Arena.ofAuto();
        private final MemorySegment written = arena.allocate(JAVA_INT);
        private final long encryptContext;
        private final long decryptContext;
        private boolean isClosed;

        KeyedCipher(MemorySegment key) {
            boolean isAes256 = KeyLength.of(key) == KeyLength.AES_256;
            encryptContext = Functions.newContext(isAes256, key.address(), true);
            decryptContext = Functions.newContext(isAes256, key.address(), false);
        }

        @Override
        public void seal(Memory memory, int from, int length, int to, Memory parameters, int aadLength) {
            try {
                EncryptionBounds.check(memory, from, length, to);
                long base = NativeAddresses.base(memory, isClosed);
                long tag = base + to + length;
                long nonce = NativeAddresses.parametersAddress(parameters, aadLength);
                boolean isDone = Functions.begin(encryptContext, nonce)
                        && Functions.update(encryptContext, 0, written.address(), nonce + AAD, aadLength)
                        && Functions.update(encryptContext, base + to, written.address(), base + from, length)
                        && Functions.finish(encryptContext, tag, written.address())
                        && Functions.tag(encryptContext, Functions.GET_TAG, tag);
                if (!isDone) {
                    throw new IllegalStateException("OpenSSL failed to encrypt " + length + " bytes");
                }
            } finally {
                Reference.reachabilityFence(memory);
                Reference.reachabilityFence(parameters);
                Reference.reachabilityFence(this);
            }
        }

        @Override
        public boolean open(Memory memory, int at, int length, Memory parameters, int aadLength) {
            try {
                long text = NativeAddresses.address(memory, at, length, isClosed);
                long nonce = NativeAddresses.parametersAddress(parameters, aadLength);
                boolean isReady = Functions.begin(decryptContext, nonce)
                        && Functions.update(decryptContext, 0, written.address(), nonce + AAD, aadLength)
                        && Functions.update(decryptContext, text, written.address(), text, length)
                        && Functions.tag(decryptContext, Functions.SET_TAG, text + length);
                if (!isReady) {
                    throw new IllegalStateException("OpenSSL failed to decrypt " + length + " bytes");
                }
                boolean isAuthentic = Functions.finish(decryptContext, text + length, written.address());
                return isAuthentic;
            } finally {
                Reference.reachabilityFence(memory);
                Reference.reachabilityFence(parameters);
                Reference.reachabilityFence(this);
            }
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                Functions.free(encryptContext); // also wipes the key
                Functions.free(decryptContext);
            }
        }
    }

    /**
     * The EVP functions (EVP_EncryptInit(3)). This class must be initialized only after the version has been checked.
     */
    private static final class Functions {
        static final int GET_TAG = 0x10;
        static final int SET_TAG = 0x11;

        private static final NativeLibrary LIBRARY = Objects.requireNonNull(NativeLibrary.load(FILE));
        private static final MethodHandle NEW = LIBRARY.link("EVP_CIPHER_CTX_new", FunctionDescriptor.of(JAVA_LONG));
        private static final MethodHandle FREE =
                LIBRARY.link("EVP_CIPHER_CTX_free", FunctionDescriptor.ofVoid(JAVA_LONG));
        /** The handle for {@code int EVP_CipherInit_ex(ctx, cipher, engine, key, iv, enc)}. */
        private static final MethodHandle INIT = LIBRARY.linkCritical(
                "EVP_CipherInit_ex",
                FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT));
        /** The handle for {@code int EVP_CipherUpdate(ctx, out, outl, in, inl)}. */
        private static final MethodHandle UPDATE = LIBRARY.linkCritical(
                "EVP_CipherUpdate",
                FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT));
        /** The handle for {@code int EVP_CipherFinal_ex(ctx, out, outl)}. */
        private static final MethodHandle FINAL = LIBRARY.linkCritical(
                "EVP_CipherFinal_ex", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));
        /** The handle for {@code int EVP_CIPHER_CTX_ctrl(ctx, cmd, length, data)}. */
        private static final MethodHandle CONTROL = LIBRARY.linkCritical(
                "EVP_CIPHER_CTX_ctrl", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_LONG));

        private static final long AES_128 = cipher("EVP_aes_128_gcm");
        private static final long AES_256 = cipher("EVP_aes_256_gcm");

        private static final int KEEP_DIRECTION = -1;

        private static long cipher(String name) {
            try {
                return ((MemorySegment) LIBRARY.link(name, FunctionDescriptor.of(ADDRESS))
                                .invokeExact())
                        .address();
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }

        static long newContext(boolean isAes256, long key, boolean encrypts) {
            long context;
            int result;
            try {
                context = (long) NEW.invokeExact();
                result = (int) INIT.invokeExact(context, isAes256 ? AES_256 : AES_128, 0L, key, 0L, encrypts ? 1 : 0);
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
            if (result != 1) {
                free(context);
                throw new IllegalStateException("OpenSSL failed to initialize AES-GCM");
            }
            return context;
        }

        static void free(long context) {
            try {
                FREE.invokeExact(context);
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }

        static boolean begin(long context, long nonce) {
            try {
                return (int) INIT.invokeExact(context, 0L, 0L, 0L, nonce, KEEP_DIRECTION) == 1;
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }

        /**
         * Calls EVP_CipherUpdate and returns whether it succeeded.
         *
         * @param out the output address, or 0 if {@code in} is additional authenticated data
         */
        static boolean update(long context, long out, long written, long in, int length) {
            try {
                return (int) UPDATE.invokeExact(context, out, written, in, length) == 1;
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }

        /** Finishes the operation. For decryption, returns whether the tag is valid. */
        static boolean finish(long context, long out, long written) {
            try {
                return (int) FINAL.invokeExact(context, out, written) == 1;
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }

        static boolean tag(long context, int command, long tag) {
            try {
                return (int) CONTROL.invokeExact(context, command, Aead.TAG_LENGTH, tag) == 1;
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }
    }
}
