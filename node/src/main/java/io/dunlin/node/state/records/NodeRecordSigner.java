package io.dunlin.node.state.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import java.nio.ByteBuffer;

/**
 * Signs and verifies the {@link NodeRecord}s of a swarm, so that no member can announce an address or a path key in
 * another node's name.
 * <pre>
 * node record of version 5 or later │ proof │ length of the proof (2)
 * </pre>
 *
 * <p>The proof covers the node's name, its gossip generation and the record. It is made with a key that the node uses in
 * only one swarm. Thread-safe.
 */
public final class NodeRecordSigner {
    /** Distinguishes these digests from the others that a node signs. */
    private static final byte[] CONTEXT = "dunlin node record 1".getBytes(UTF_8);

    private final PeerAuthenticator authenticator;

    public NodeRecordSigner(PeerAuthenticator authenticator) {
        this.authenticator = authenticator;
    }

    /** Encodes this node's record, with a signature if the node has a certificate. */
    public Bytes encode(String name, long generation, NodeRecord record) {
        byte[] content = record.encodeForSigning().array();
        byte[] proof = authenticator.sign(digest(name, generation, ByteBuffer.wrap(content)));
        return proof.length == 0
                ? record.encode()
                : Bytes.wrap(ByteBuffer.allocate(content.length + proof.length + Short.BYTES)
                        .put(content)
                        .put(proof)
                        .putShort((short) proof.length)
                        .array());
    }

    /** Returns whether a row of the node table has its owner's signature, or the managers do not list that node. */
    public boolean accepts(Row row) {
        String signer = authenticator.identity(row.owner()).signer();
        if (signer == null) {
            return true;
        }
        var value = ByteBuffer.wrap(row.value().array());
        int end = value.limit() - Short.BYTES;
        int start = end < 0 ? -1 : end - Short.toUnsignedInt(value.getShort(end));
        if (start < 0) {
            return false;
        }
        var proof = new byte[end - start];
        value.get(start, proof);
        return authenticator.verify(signer, digest(row.owner(), row.generation(), value.limit(start)), proof);
    }

    /** Returns the signer that uses the same key for the metadata of endpoints. */
    public MetadataSigner forMetadata() {
        return new MetadataSigner(authenticator);
    }

    private static byte[] digest(String name, long generation, ByteBuffer record) {
        return digest(CONTEXT, name, generation, record);
    }

    static byte[] digest(byte[] context, String name, long generation, ByteBuffer content) {
        var digest = Sha256.newDigest();
        byte[] owner = name.getBytes(UTF_8);
        digest.update(context);
        digest.update(ByteBuffer.allocate(Integer.BYTES + owner.length + Long.BYTES)
                .putInt(owner.length)
                .put(owner)
                .putLong(generation)
                .array());
        digest.update(content);
        return digest.digest();
    }
}
