package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.node.syntax.EndpointPairs;
import java.util.Map;

/**
 * What an endpoint's workload says about itself, as a part of an {@link EndpointRecord}.
 * <pre>
 * entries: count (1), each, sorted by key: length (1), key │ length (1), value
 * proof: length (2), bytes
 * </pre>
 *
 * @param proof the node's {@linkplain MetadataSigner signature} in a swarm, and else empty. A node adds it only to what it sends
 */
public record Metadata(Map<String, String> entries, Bytes proof) {
    public static final Metadata NONE = new Metadata(Map.of(), Bytes.EMPTY);

    private static final int LENGTH_BYTES = 2;

    public Metadata {
        entries = entries.isEmpty() ? Map.of() : EndpointPairs.METADATA.checked(entries);
        proof = entries.isEmpty() ? Bytes.EMPTY : proof;
    }

    /** Returns unsigned metadata, or throws IllegalArgumentException if the entries are invalid. */
    public static Metadata of(Map<String, String> entries) {
        return new Metadata(entries, Bytes.EMPTY);
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    void write(RecordWriter out) {
        out.pairs(entries).number(proof.length(), LENGTH_BYTES).raw(proof);
    }

    static Metadata read(RecordReader in) {
        Map<String, String> entries = in.pairs(EndpointPairs.METADATA);
        int length = (int) in.number(LENGTH_BYTES);
        if (length > PeerAuthenticator.MAX_PROOF_LENGTH) {
            in.markMalformed();
            return NONE;
        }
        return new Metadata(entries, in.raw(length));
    }
}
