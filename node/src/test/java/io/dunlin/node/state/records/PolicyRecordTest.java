package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.AccessRule;
import io.dunlin.node.state.records.PolicyRecord.Revision;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PolicyRecordTest {
    private static final byte[] GOLDEN = HexFormat.ofDelimiter(" ")
            .parseHex("01 00 00 00 00 01 02 02 6e 31 01 00 01 00 02 03 61 70 69 04 64 62 3a 31");
    private static final PolicyRecord RECORD =
            new PolicyRecord(new Revision(258, "n1"), true, 0, 1, List.of("api", "db:1"), List.of());

    @Test
    void theEncodingFollowsTheDiagram() {
        assertThat(RECORD.encode().array()).isEqualTo(GOLDEN);
        assertThat(PolicyRecord.decode(Bytes.wrap(GOLDEN))).contains(RECORD);
    }

    @Test
    void aCommandAppendsItsHistory() {
        var record = new PolicyRecord(RECORD.revision(), true, 0, 1, RECORD.rules(), List.of(259L));
        byte[] golden = Arrays.copyOf(GOLDEN, GOLDEN.length + 9);
        golden[0] = 2;
        ByteBuffer.wrap(golden, GOLDEN.length, 9).put((byte) 1).putLong(259);
        assertThat(record.encode().array()).isEqualTo(golden);
        assertThat(PolicyRecord.decode(Bytes.wrap(golden))).contains(record);
        for (int length = 0; length < golden.length; length++) {
            assertThat(PolicyRecord.decode(Bytes.wrap(Arrays.copyOf(golden, length))))
                    .isEmpty();
        }
    }

    @Test
    void everyTruncationIsMalformed() {
        for (int length = 0; length < GOLDEN.length; length++) {
            assertThat(PolicyRecord.decode(Bytes.wrap(Arrays.copyOf(GOLDEN, length))))
                    .as("%d bytes", length)
                    .isEmpty();
        }
    }

    @Test
    void onlyALaterVersionMayAppendFields() {
        byte[] longer = Arrays.copyOf(GOLDEN, GOLDEN.length + 3);
        assertThat(PolicyRecord.decode(Bytes.wrap(longer))).isEmpty();
        longer[0] = 3;
        assertThat(PolicyRecord.decode(Bytes.wrap(longer))).contains(RECORD);
    }

    @Test
    void theLongestPolicyFitsInItsRows() {
        List<String> rules = IntStream.range(0, AccessPolicy.MAX_RULES)
                .mapToObj(i -> ("label=k" + i + "=" + "v".repeat(255)).substring(0, AccessRule.MAX_LENGTH))
                .toList();
        List<PolicyRecord> parts = PolicyRecord.split(
                new Revision(1, "n".repeat(63)),
                AccessPolicy.allowFrom(rules.toArray(String[]::new)),
                Collections.nCopies(PolicyRecord.MAX_HISTORY, Long.MAX_VALUE));
        assertThat(parts).allSatisfy(part -> {
            assertThat(part.encode().length()).isLessThanOrEqualTo(TableCodec.MAX_VALUE);
            assertThat(PolicyRecord.decode(part.encode())).contains(part);
        });
        assertThat(parts.stream().flatMap(part -> part.rules().stream())).isEqualTo(rules);
    }
}
