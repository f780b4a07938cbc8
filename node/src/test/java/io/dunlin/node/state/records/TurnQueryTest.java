package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class TurnQueryTest {
    private static final byte[] GOLDEN =
            HexFormat.ofDelimiter(" ").parseHex("00 10 00 02 64 62 00 00 00 00 00 07 00 01 00 00 00 00 01 02 02 6e 31");
    private static final TurnQuery QUERY = new TurnQuery(4096, "db", 7, false, new Revision(258, "n1"));

    @Test
    void theEncodingFollowsTheDiagram() {
        assertThat(QUERY.encode().array()).isEqualTo(GOLDEN);
        assertThat(TurnQuery.decode(Bytes.wrap(Arrays.copyOf(GOLDEN, GOLDEN.length + 1))))
                .contains(QUERY);
        var end = new TurnQuery(1, "db", 1, true, null);
        assertThat(TurnQuery.decode(end.encode())).contains(end);
    }

    @Test
    void everyTruncationIsMalformed() {
        for (int length = 0; length < GOLDEN.length; length++) {
            assertThat(TurnQuery.decode(Bytes.wrap(Arrays.copyOf(GOLDEN, length))))
                    .isEmpty();
        }
    }
}
