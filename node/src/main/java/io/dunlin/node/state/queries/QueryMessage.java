package io.dunlin.node.state.queries;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import java.util.Optional;

/**
 * A query or its response, sent as a gossip user message:
 * <pre>
 * magic "dq" (2) │ version (1) │ kind (1) │ topic (1) │ ID (7) │ sender, receiver: length (1), name each │
 * content: length (3), bytes │ proof: length (2), bytes
 * </pre>
 *
 * @param id a random number that ties a response to its query. A member that forwards the message can read it
 * @param proof the sender's signature; empty for {@link Kind#BUSY}, and outside a swarm
 */
@SuppressWarnings("EnumOrdinal") // Kinds are only appended.
record QueryMessage(Kind kind, int topic, long id, String from, String to, Bytes content, Bytes proof) {
    static final int ID_BYTES = 7;

    private static final int MAGIC = 0x6471;
    private static final int VERSION = 1;
    private static final int CONTENT_LENGTH_BYTES = 3;

    /** The position of a constant is its code. */
    enum Kind {
        QUERY,
        ANSWER,
        /** A response whose content is the reason, as text. */
        REFUSAL,
        /**
         * A response without content, which is not signed because the gossip thread sends it. A node that could forge
         * it could also drop the query.
         */
        BUSY
    }

    QueryMessage withProof(byte[] signature) {
        return new QueryMessage(kind, topic, id, from, to, content, Bytes.wrap(signature));
    }

    QueryMessage response(Kind responseKind, Bytes responseContent) {
        return new QueryMessage(responseKind, topic, id, to, from, responseContent, Bytes.EMPTY);
    }

    /** Returns what the proof covers. The magic number distinguishes it from the other digests that a node signs. */
    byte[] digest() {
        return Sha256.of(unsigned().bytes().array());
    }

    Bytes encode() {
        return unsigned().number(proof.length(), Short.BYTES).raw(proof).bytes();
    }

    private RecordWriter unsigned() {
        return new RecordWriter()
                .number(MAGIC, Short.BYTES)
                .number(VERSION, 1)
                .number(kind.ordinal(), 1)
                .number(topic, 1)
                .number(id, ID_BYTES)
                .string(from)
                .string(to)
                .number(content.length(), CONTENT_LENGTH_BYTES)
                .raw(content);
    }

    /** Returns the message, or empty if the bytes are malformed, too long or of another protocol. */
    static Optional<QueryMessage> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        if (in.number(Short.BYTES) != MAGIC || in.number(1) != VERSION) {
            return Optional.empty();
        }
        int kind = (int) in.number(1);
        int topic = (int) in.number(1);
        long id = in.number(ID_BYTES);
        String from = in.string();
        String to = in.string();
        int length = (int) in.number(CONTENT_LENGTH_BYTES);
        int limit = kind == Kind.QUERY.ordinal() ? PeerQueries.MAX_QUERY_BYTES : PeerQueries.MAX_ANSWER_BYTES;
        if (kind >= Kind.values().length || length > limit) {
            return Optional.empty();
        }
        Bytes content = in.raw(length);
        Bytes proof = in.raw((int) in.number(Short.BYTES));
        return in.isMalformed() || !in.isAtEnd()
                ? Optional.empty()
                : Optional.of(new QueryMessage(Kind.values()[kind], topic, id, from, to, content, proof));
    }
}
