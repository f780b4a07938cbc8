package io.dunlin.ipsec.aead;

import io.dunlin.vxlan.wire.Memory;

/**
 * AES-GCM (NIST SP 800-38D) with a fixed key, 12-byte nonces and 16-byte tags. All memory passed in must be off-heap.
 * Native engines do not allocate; the others document what they allocate.
 *
 * <p>The ciphers of {@link AeadEngines} are thread-safe, and hold their own monitor during each call.
 * This is the bare algorithm, which accepts any key and nonce. Never encrypt twice with the same nonce: an attacker who sees both ciphertexts can forge
 * messages.
 */
public interface Aead extends AutoCloseable {
    /** The length of a nonce in bytes. */
    int NONCE_LENGTH = 12;

    /** The length of an authentication tag in bytes. */
    int TAG_LENGTH = 16;

    /**
     * The offset of the nonce in the parameter block. The parameter block is the buffer that passes the nonce and the
     * additional authenticated data to {@link #seal} and {@link #open}.
     */
    int NONCE = 0;
    /** The offset of the additional authenticated data in the parameter block. */
    int AAD = 16;

    /**
     * Encrypts a plaintext and appends the authentication tag. Encryption can be in place, or to a different offset so
     * that the caller avoids a copy.
     *
     * @param memory the memory that holds {@code length} bytes of plaintext at offset {@code from}
     * @param to the output offset, with space for {@value #TAG_LENGTH} additional bytes; it must equal {@code from}, or
     *     the output must not overlap the input
     * @param beside the parameter block: the nonce, and {@code aadLength} bytes of additional authenticated data at
     *     offset {@value #AAD}
     */
    void seal(Memory memory, int from, int length, int to, Memory beside, int aadLength);

    /**
     * Verifies the tag that follows a ciphertext, and decrypts the ciphertext in place.
     *
     * @param length the length of the ciphertext, without the tag
     * @return whether the tag is valid; if not, the contents of the buffer are undefined and must be discarded
     */
    boolean open(Memory memory, int at, int length, Memory beside, int aadLength);

    /** Wipes the key. */
    @Override
    void close();
}
