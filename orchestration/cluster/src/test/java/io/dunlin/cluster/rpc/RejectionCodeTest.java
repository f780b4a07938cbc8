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
    @CsvSource(delimiter = '|', textBlock = """
            0 | OTHER                 | node n runs a version that is too old to manage this swarm: upgrade it first
            0 | OTHER                 | node n is running twice, and this process is the clone: it uses
            1 | REMOVED               | node n was removed from this swarm
            2 | UNKNOWN_NODE          | node n is no part of this swarm
            3 | JOIN_OF_DEPARTED_NODE | node n has departed from this swarm: join again with a new id
            4 | JOIN_OF_REMOVED_NODE  | node n was removed from this swarm: run "swarm leave" on it
            5 | OUTAGE                | no quorum: 2 of 3 managers are needed
            5 | OUTAGE                | this manager is stopped, because its disk is full
            6 | UNKNOWN_REQUEST       | this manager does not know what is asked for, upgrade it: 17
            6 | UNKNOWN_REQUEST       | this manager cannot parse the request, so upgrade it: 17
            7 | UNKNOWN_NETWORK       | network shop not found: create it on a manager
            8 | CLONE                 | node n is running twice, and this process is the clone: it started later, from
            """)
    void theSentenceCountsOnlyIfAReplyHasNoCode(int number, RejectionCode code, String sentence) {
        assertThat(Link.encodeRejection(new RejectedException(code, sentence)))
                .isEqualTo(new ByteWriter()
                        .bool(false)
                        .string(sentence)
                        .int32(number)
                        .toBytes());
        assertThat(read(new ByteWriter().string("reworded").int32(number))).isEqualTo(code);
        assertThat(read(new ByteWriter().string(sentence))).isEqualTo(code);
        assertThat(read(new ByteWriter().string(sentence).int32(1000))).isEqualTo(RejectionCode.OTHER);
    }
}
