package io.dunlin.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejectionCodeTest {
    private static RejectionCode read(ByteWriter reply) {
        return RejectedException.read(new ByteReader(reply.toBytes())).code();
    }

    @ParameterizedTest
    @CsvSource({
        "0, OTHER",
        "1, REMOVED",
        "2, UNKNOWN_NODE",
        "3, JOIN_OF_DEPARTED_NODE",
        "4, JOIN_OF_REMOVED_NODE",
        "5, OUTAGE",
        "6, UNKNOWN_REQUEST",
        "7, UNKNOWN_NETWORK",
        "8, CLONE"
    })
    void eachCodeKeepsItsNumber(int number, RejectionCode code) {
        String sentence = "node n was removed from this swarm";
        assertThat(Link.encodeRejection(new RejectedException(code, sentence)))
                .isEqualTo(new ByteWriter()
                        .bool(false)
                        .string(sentence)
                        .int32(number)
                        .toBytes());
        assertThat(read(new ByteWriter().string("reworded").int32(number))).isEqualTo(code);
        assertThat(read(new ByteWriter().string(sentence).int32(1000))).isEqualTo(RejectionCode.OTHER);
    }
}
