package io.dunlin.node.state.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import java.nio.ByteBuffer;

/**
 * Signs and verifies the {@link Metadata} of a swarm's endpoints. Any member can write a row in another's name, and unlike
 * labels, metadata cannot be compared with what the managers have granted. The proof covers the node's name, its gossip
 * generation, the row's key and the entries. Thread-safe.
 */
public final class MetadataSigner {
    /** Distinguishes these digests from the others that a node signs. */
    private static final byte[] CONTEXT = "dunlin endpoint metadata 1".getBytes(UTF_8);

    private final PeerAuthenticator authenticator;

    MetadataSigner(PeerAuthenticator authenticator) {
        this.authenticator = authenticator;
    }

    /** Returns the metadata of one of this node's rows, with a proof if the node has a certificate. */
    public Metadata sign(String node, long generation, String key, Metadata metadata) {
        return new Metadata(
                metadata.entries(), Bytes.wrap(authenticator.sign(digest(node, generation, key, metadata))));
    }

    /** Returns whether a row's metadata is empty or has its owner's signature, or the managers do not list that node. */
    public boolean accepts(Row row, Metadata metadata) {
        String signer =
                metadata.isEmpty() ? null : authenticator.identity(row.owner()).signer();
        return signer == null
                || authenticator.verify(
                        signer,
                        digest(row.owner(), row.generation(), row.key(), metadata),
                        metadata.proof().array());
    }

    private static byte[] digest(String node, long generation, String key, Metadata metadata) {
        Bytes content = new RecordWriter().string(key).pairs(metadata.entries()).bytes();
        return NodeRecordSigner.digest(CONTEXT, node, generation, ByteBuffer.wrap(content.array()));
    }
}
