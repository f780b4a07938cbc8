package io.dunlin.ipsec.aead;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * AES-GCM using Intel's multi-buffer crypto library (ipsec-mb), the fastest implementation on x86-64. The library is
 * called through function pointers in a struct whose layout can change between versions. Only
 * {@linkplain IpsecMbVersion#isKnown known} versions are therefore accepted.
 */
final class IpsecMb implements AeadEngine {
    /** The library file names, newest first. */
    private static final List<String> FILES = List.of("libIPSec_MB.so.2", "libIPSec_MB.so.1");

    private IpsecMb() {}

    /** Returns the engine, or the reason why it is unavailable. */
    static AeadEngines.Probe probe() {
        NativeLibrary library = load();
        if (library == null) {
            return missing("cannot find " + String.join(" or ", FILES) + " (Debian: libipsec-mb2 or libipsec-mb1)");
        }
        if (!version(library).isKnown()) {
            return missing("version " + version(library) + " is not supported: expected 1.3.0, 1.4.0, 1.5.0 or 2.0");
        }
        Optional<String> obstacle =
                VectorSupport.obstacle(library.call("imb_get_feature_flags", 0), VectorSupport.CPUINFO);
        if (obstacle.isPresent()) { // The library's initialization may already use these instructions.
            return missing(obstacle.get());
        }
        String fault = Functions.INIT_ERROR;
        return fault == null ? new AeadEngines.Probe.Found(new IpsecMb()) : missing(fault);
    }

    private static AeadEngines.Probe missing(String why) {
        return new AeadEngines.Probe.Missing("ipsec-mb", why);
    }

    /**
     * Loads the newest supported version of the ipsec-mb library. If only unsupported versions are installed, returns
     * one of those. Returns null if the library is not installed.
     */
    private static @Nullable NativeLibrary load() {
        NativeLibrary unknown = null;
        for (String file : FILES) {
            NativeLibrary library = NativeLibrary.load(file);
            if (library != null) {
                if (version(library).isKnown()) {
                    return library;
                }
                unknown = library;
            }
        }
        return unknown;
    }

    private static IpsecMbVersion version(NativeLibrary library) {
        return new IpsecMbVersion((int) library.call("imb_get_version", 0));
    }

    @Override
    public String name() {
        return "ipsec-mb " + Functions.VERSION;
    }

    @Override
    public Aead withKey(MemorySegment key) {
        return new KeyedCipher(key);
    }

    private static final class KeyedCipher implements Aead {
        // The offsets in the block. Struct gcm_context_data has 88 bytes, and the key data must start on a cache line.
        private static final int CONTEXT = 0;
        private static final int TAG = 96;
        private static final int KEY_DATA = 128;

        private final boolean isAes256;
        private boolean isClosed;

        /**
         * The context, the computed tag and the expanded key. With many peers, each further object would be a cache miss. No arena
         * is closed, which would interrupt every thread of the JVM, once for each peer and key.
         */
        private final Memory block = Memory.allocate(KEY_DATA + (int) Functions.VERSION.keyDataSize());

        private final long base = block.address();

        KeyedCipher(MemorySegment key) {
            isAes256 = KeyLength.of(key) == KeyLength.AES_256;
            try {
                Functions.prepare(isAes256, NativeAddresses.keyAddress(key), base + KEY_DATA);
            } finally {
                Reference.reachabilityFence(key);
                Reference.reachabilityFence(this);
            }
        }

        @Override
        public synchronized void seal(Memory memory, int from, int length, int to, Memory parameters, int aadLength) {
            try {
                EncryptionBounds.check(memory, from, length, to);
                long text = NativeAddresses.base(memory, isClosed);
                long nonce = NativeAddresses.parametersAddress(parameters, aadLength);
                Functions.encrypt(
                        isAes256, base + KEY_DATA, base + CONTEXT, text + to, text + from, length, nonce, aadLength);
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
                Functions.decrypt(
                        isAes256, base + KEY_DATA, base + CONTEXT, text, length, nonce, aadLength, base + TAG);
                return matchesTag(memory, at + length);
            } finally {
                Reference.reachabilityFence(memory);
                Reference.reachabilityFence(parameters);
                Reference.reachabilityFence(this);
            }
        }

        /**
         * Returns whether the computed tag equals the one at {@code at}. The comparison runs in constant time to avoid
         * a timing side channel.
         */
        private boolean matchesTag(Memory memory, int at) {
            long difference = (block.hostI64(TAG) ^ memory.hostI64(at))
                    | (block.hostI64(TAG + Long.BYTES) ^ memory.hostI64(at + Long.BYTES));
            return difference == 0;
        }

        @Override
        public synchronized void close() {
            if (!isClosed) {
                isClosed = true;
                block.segment().fill((byte) 0);
            }
        }
    }

    /**
     * The native ipsec-mb functions selected for this CPU. This class must not be initialized until the library version
     * has been checked.
     */
    private static final class Functions {
        // Field offsets in struct IMB_MGR, which are the same in all supported versions (intel-ipsec-mb.h).
        private static final long GCM128_ENC = 256;
        private static final long GCM256_ENC = 272;
        private static final long GCM128_DEC = 280;
        private static final long GCM256_DEC = 296;
        private static final long GCM128_PRE = 448;
        private static final long GCM256_PRE = 464;
        private static final long MANAGER_SIZE = 472;

        /**
         * The native signature of the encrypt and decrypt functions: {@code void (key data, context, out, in, length,
         * nonce, aad, aad length, tag, tag length)}.
         */
        private static final FunctionDescriptor CRYPT = FunctionDescriptor.ofVoid(
                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                JAVA_LONG);

        /** The native signature of the key expansion functions: {@code void (key, key data)}. */
        private static final FunctionDescriptor PREPARE = FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_LONG);

        private static final NativeLibrary LIBRARY = Objects.requireNonNull(load());
        static final IpsecMbVersion VERSION = version(LIBRARY);

        private static final MemorySegment MANAGER;
        private static final boolean MISSES_VAES;
        /** The reason why the library cannot be used on this machine, or null. */
        static final @Nullable String INIT_ERROR;

        static {
            long manager = LIBRARY.call("alloc_mb_mgr", 0);
            LIBRARY.call("init_mb_mgr_auto", manager);
            int errno = (int) LIBRARY.call("imb_get_errno", manager);
            // the IMB_MGR structure is small and is intentionally never freed
            MANAGER = NativeLibrary.memory(manager, MANAGER_SIZE);
            MISSES_VAES = VERSION.missesVaes(LIBRARY.call("imb_get_feature_flags", 0));
            INIT_ERROR = errno == 0 ? null : "initialization failed on this CPU: error " + errno;
        }

        private static final MethodHandle ENCRYPT_128 = link(GCM128_ENC, "aes_gcm_enc_128", CRYPT);
        private static final MethodHandle ENCRYPT_256 = link(GCM256_ENC, "aes_gcm_enc_256", CRYPT);
        private static final MethodHandle DECRYPT_128 = link(GCM128_DEC, "aes_gcm_dec_128", CRYPT);
        private static final MethodHandle DECRYPT_256 = link(GCM256_DEC, "aes_gcm_dec_256", CRYPT);
        private static final MethodHandle PREPARE_128 = link(GCM128_PRE, "aes_gcm_pre_128", PREPARE);
        private static final MethodHandle PREPARE_256 = link(GCM256_PRE, "aes_gcm_pre_256", PREPARE);

        private static MethodHandle link(long offset, String name, FunctionDescriptor type) {
            return MISSES_VAES
                    ? LIBRARY.linkCritical(name + "_vaes_avx2", type)
                    : NativeLibrary.linkCritical(MANAGER.get(ADDRESS, offset), type);
        }

        static void prepare(boolean isAes256, long key, long keyData) {
            try {
                if (isAes256) {
                    PREPARE_256.invokeExact(key, keyData);
                } else {
                    PREPARE_128.invokeExact(key, keyData);
                }
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }

        static void encrypt(
                boolean isAes256, long key, long context, long to, long from, long length, long nonce, long aad) {
            long tag = to + length;
            try {
                if (isAes256) {
                    ENCRYPT_256.invokeExact(key, context, to, from, length, nonce, nonce + Aead.AAD, aad, tag, 16L);
                } else {
                    ENCRYPT_128.invokeExact(key, context, to, from, length, nonce, nonce + Aead.AAD, aad, tag, 16L);
                }
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }

        static void decrypt(
                boolean isAes256, long key, long context, long text, long length, long nonce, long aad, long tag) {
            try {
                if (isAes256) {
                    DECRYPT_256.invokeExact(key, context, text, text, length, nonce, nonce + Aead.AAD, aad, tag, 16L);
                } else {
                    DECRYPT_128.invokeExact(key, context, text, text, length, nonce, nonce + Aead.AAD, aad, tag, 16L);
                }
            } catch (Throwable t) {
                throw NativeLibrary.unexpected(t);
            }
        }
    }
}
