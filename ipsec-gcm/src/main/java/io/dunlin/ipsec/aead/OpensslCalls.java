package io.dunlin.ipsec.aead;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * Calls AES-GCM in OpenSSL's provider (provider-cipher(7)). The EVP functions call the same code, but in OpenSSL 3.0 they
 * add a third to a packet's time, mostly by looking up parameters by name.
 */
final class OpensslCalls {
    private static final NativeLibrary LIBRARY = Objects.requireNonNull(Openssl.load());
    private static final OpensslAlgorithm AES_128 = OpensslAlgorithm.fetch(LIBRARY, "AES-128-GCM");
    private static final OpensslAlgorithm AES_256 = OpensslAlgorithm.fetch(LIBRARY, "AES-256-GCM");

    // The numbers are those of OSSL_FUNC_CIPHER_* in openssl/core_dispatch.h, which are part of the binary interface.
    private static final MethodHandle NEWCTX_128 = NativeLibrary.linkCritical(AES_128.function(1));
    private static final MethodHandle NEWCTX_256 = NativeLibrary.linkCritical(AES_256.function(1));
    private static final MethodHandle ENCRYPT_INIT = linkCommon(2);
    private static final MethodHandle DECRYPT_INIT = linkCommon(3);
    private static final MethodHandle UPDATE = linkCommon(4);
    private static final MethodHandle FINAL = linkCommon(5);
    private static final MethodHandle FREECTX = linkCommon(7);
    private static final MethodHandle GET_CTX_PARAMS = linkCommon(10);

    private static final long NONCE_LENGTH = Aead.NONCE_LENGTH;

    private OpensslCalls() {}

    /** A native call is fastest if its target is a constant, so both key lengths share the function. */
    private static MethodHandle linkCommon(int number) {
        if (AES_128.function(number) != AES_256.function(number)) {
            throw new NoSuchElementException("OpenSSL's provider has no common function " + number + " for AES-GCM");
        }
        return NativeLibrary.linkCritical(AES_128.function(number));
    }

    static long version() {
        return LIBRARY.call("OpenSSL_version_num", 0);
    }

    /** Returns a context that can both encrypt and decrypt with the key. */
    static long newContext(MemorySegment key) {
        int length = KeyLength.of(key);
        long address = NativeAddresses.keyAddress(key);
        long context = length == KeyLength.AES_256
                ? NativeLibrary.call(NEWCTX_256, AES_256.providerContext(), 0, 0)
                : NativeLibrary.call(NEWCTX_128, AES_128.providerContext(), 0, 0);
        if (context == 0) {
            throw new IllegalStateException("OpenSSL failed to create a context for AES-GCM");
        }
        if (!isOk(NativeLibrary.call(ENCRYPT_INIT, context, address, length))) {
            free(context);
            throw new IllegalStateException("OpenSSL failed to initialize AES-GCM");
        }
        return context;
    }

    /** Frees a context, and wipes its key. */
    static void free(long context) {
        var _ = NativeLibrary.call(FREECTX, context, 0, 0);
    }

    /**
     * Encrypts a message.
     *
     * @param nonce the address of the {@linkplain Aead#NONCE parameter block}
     * @param tag the address of an {@code OSSL_PARAM} array that says where the tag is
     * @param written the address of a {@code size_t} that is overwritten
     */
    static void encrypt(
            long context, long nonce, long aadLength, long from, long length, long to, long tag, long written) {
        try {
            if (isOk((long) ENCRYPT_INIT.invokeExact(context, 0L, 0L, nonce, NONCE_LENGTH, 0L))
                    && isOk((long) UPDATE.invokeExact(context, 0L, written, aadLength, nonce + Aead.AAD, aadLength))
                    && isOk((long) UPDATE.invokeExact(context, to, written, length, from, length))
                    && isOk((long) FINAL.invokeExact(context, to + length, written, 0L, 0L, 0L))
                    && isOk((long) GET_CTX_PARAMS.invokeExact(context, tag, 0L, 0L, 0L, 0L))) {
                return;
            }
        } catch (Throwable t) {
            throw NativeLibrary.unexpected(t);
        }
        throw new IllegalStateException("OpenSSL failed to encrypt " + length + " bytes");
    }

    /** Decrypts a message in place, and returns whether its tag is valid. The parameters are those of {@link #encrypt}. */
    static boolean decrypt(long context, long nonce, long aadLength, long text, long length, long tag, long written) {
        try {
            if (isOk((long) DECRYPT_INIT.invokeExact(context, 0L, 0L, nonce, NONCE_LENGTH, tag))
                    && isOk((long) UPDATE.invokeExact(context, 0L, written, aadLength, nonce + Aead.AAD, aadLength))
                    && isOk((long) UPDATE.invokeExact(context, text, written, length, text, length))) {
                return isOk((long) FINAL.invokeExact(context, text + length, written, 0L, 0L, 0L));
            }
        } catch (Throwable t) {
            throw NativeLibrary.unexpected(t);
        }
        throw new IllegalStateException("OpenSSL failed to decrypt " + length + " bytes");
    }

    private static boolean isOk(long result) {
        return (int) result == 1;
    }
}
