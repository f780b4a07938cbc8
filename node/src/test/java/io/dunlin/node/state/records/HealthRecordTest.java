package io.dunlin.node.state.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.Problem;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthRecordTest {
    @Test
    void theLargestReportFitsInARowAndCountsWhatItOmits() {
        var problem = new Problem(Problem.SECURITY, "€".repeat(10_000), "€".repeat(10_000));
        var record = new HealthRecord(Collections.nCopies(1000, problem), 0);
        assertThat(record.encode().length()).isLessThan(16 << 10);
        assertThat(record.problems()).hasSize(HealthRecord.MAX_PROBLEMS);
        assertThat(record.omitted()).isEqualTo(1000 - HealthRecord.MAX_PROBLEMS);
        assertThat(HealthRecord.decode(record.encode())).contains(record);
    }

    @Test
    void aNodeCanNeitherInventKindsNorSendControlCharacters() {
        var out = new RecordWriter().number(1, 1).number(0, 4).number(1, 1);
        for (String text : List.of("new", "a\nb", "\u001b[2J")) {
            out.number(0, 1).string(text);
        }
        Problem decoded =
                HealthRecord.decode(out.bytes()).orElseThrow().problems().getFirst();
        assertThat(decoded.kind()).isEqualTo(Problem.ERROR);
        assertThat(decoded.subject() + decoded.detail()).doesNotContain("\n", "\u001b");
    }

    @Test
    void aTruncatedRowIsMalformed() {
        byte[] row = new HealthRecord(List.of(new Problem(Problem.ERROR, "disk", "full")), 0)
                .encode()
                .array();
        for (int length = 0; length < row.length; length++) {
            assertThat(HealthRecord.decode(Bytes.wrap(Arrays.copyOf(row, length))))
                    .isEmpty();
        }
    }
}
