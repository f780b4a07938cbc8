package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.common.crypto.Sha256;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * A swarm backup, which contains the cluster state and the root CA with its private key. Anyone with the backup can add
 * nodes to the swarm. This class is not a record, because a record's {@code toString} would reveal the key.
 * <pre>
 * "dunlin swarm" │ version │ root CA (PEM) │ Raft log index │ state │ SHA-256 of the preceding bytes (since version 2)
 * </pre>
 */
public final class Backup {
    private static final byte[] MAGIC = new ByteWriter().string("dunlin swarm").toBytes();
    private static final int VERSION_WITHOUT_CHECKSUM = 1;
    private static final int VERSION = 2;
    private static final int MAX_ROOT_BYTES = 64 << 10;

    /**
     * The approximate heap needed for a restore, as a multiple of the encoded cluster state's size. The raw bytes, the
     * parsed state and the encoded Raft snapshot are all in memory at once.
     */
    private static final int COPIES_OF_STATE = 6;

    private final String root;
    private final long index;
    private final byte[] state;

    Backup(String root, long index, byte[] state) {
        this.root = root;
        this.index = index;
        this.state = state;
    }

    RootCa root() throws IOException {
        return RootCa.read(root);
    }

    long index() {
        return index;
    }

    public ClusterState state() throws IOException {
        try {
            return ClusterState.read(state);
        } catch (MalformedBytesException e) {
            throw new IOException(
                    "the state in the backup is corrupt, or was written by a later version: " + e.getMessage(), e);
        }
    }

    /**
     * Encodes the backup. The result contains the root CA's private key, so it must be stored with owner-only
     * permissions.
     */
    public byte[] toBytes() {
        ByteWriter out = new ByteWriter()
                .bytes(MAGIC)
                .int32(VERSION)
                .string(root)
                .int64(index)
                .byteArray(state);
        return out.bytes(Sha256.of(out.toBytes())).toBytes();
    }

    /**
     * Parses the output of {@link #toBytes}.
     *
     * @throws IOException if the bytes are not a backup, are corrupt, or were written by a later version
     */
    public static Backup read(byte[] bytes) throws IOException {
        return read(new ByteArrayInputStream(bytes), bytes.length);
    }

    /**
     * Reads a backup file. The header is validated first, so an unrelated file is rejected without being read in full.
     *
     * @throws IOException if the file is not a backup, is corrupt, or was written by a later version
     */
    public static Backup read(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        if (!attributes.isRegularFile()) {
            throw corrupt("it is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, attributes.size());
        }
    }

    private static Backup read(InputStream source, long size) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        var in = new DataInputStream(new DigestInputStream(source, digest));
        try {
            if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
                throw corrupt("the backup header is missing");
            }
            int version = in.readInt();
            if (version != VERSION && version != VERSION_WITHOUT_CHECKSUM) {
                throw new IOException("unsupported or corrupt backup version " + version + ": expected "
                        + VERSION_WITHOUT_CHECKSUM + " to " + VERSION);
            }
            int checksumBytes = version == VERSION ? digest.getDigestLength() : 0;
            int rootBytes = in.readInt();
            if (rootBytes < 0 || rootBytes > MAX_ROOT_BYTES) {
                throw corrupt("invalid root CA length of " + rootBytes + " bytes");
            }
            String root = new String(readFully(in, rootBytes), StandardCharsets.UTF_8);
            long index = in.readLong();
            int stateBytes = in.readInt();
            long header = MAGIC.length + 3L * Integer.BYTES + rootBytes + Long.BYTES;
            if (stateBytes < 0 || header + stateBytes + checksumBytes != size) {
                throw corrupt("it has " + size + " bytes, expected " + (header + stateBytes + checksumBytes));
            }
            requireHeapFor(stateBytes);
            byte[] state = readFully(in, stateBytes);
            if (checksumBytes > 0 && !Arrays.equals(digest.digest(), source.readNBytes(checksumBytes))) {
                throw corrupt("its checksum does not match its content; use another copy or an earlier backup");
            }
            return new Backup(root, index, state);
        } catch (EOFException e) {
            throw corrupt("it is truncated after " + size + " bytes");
        }
    }

    private static void requireHeapFor(int stateBytes) throws IOException {
        long needed = (long) stateBytes * COPIES_OF_STATE;
        long heap = Runtime.getRuntime().maxMemory();
        if (needed > heap) {
            throw new IOException("restoring this backup needs a heap of " + (needed >> 20) + " MiB, and the node has "
                    + (heap >> 20) + " MiB: start it with a larger -Xmx");
        }
    }

    private static byte[] readFully(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static IOException corrupt(String finding) {
        return new IOException("not a swarm backup, or a corrupt one: " + finding);
    }
}
