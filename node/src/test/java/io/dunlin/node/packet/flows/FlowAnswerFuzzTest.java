package io.dunlin.node.packet.flows;

import static io.dunlin.node.FlowVerdict.ALLOWED;
import static io.dunlin.node.FlowVerdict.DENIED;
import static io.dunlin.node.packet.flows.Tables.START;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.RecentFlow;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FlowAnswerFuzzTest {
    private static final TableSnapshot TABLE = new Tables("n")
            .call("api.1@m", "db.1@n", 5432, ALLOWED)
            .call("api.1@m", "db.1@n", 22, DENIED)
            .snapshot();
    private static final byte[] ANSWER = FlowAnswer.encode(TABLE, 1000, START).array();

    @FuzzTest
    void whatIsAcceptedIsSafeToShowAndToRun(byte[] bytes) {
        FlowAnswer.decode("n", Bytes.wrap(bytes), START).ifPresent(table -> {
            for (RecentFlow flow : MergedFlows.of(List.of(table), Map.of()).flows()) {
                String text = flow.network()
                        + flow.rule().map(Object::toString).orElse("")
                        + flow.caller().endpoint()
                        + flow.caller().node()
                        + String.join("", flow.target().services());
                assertThat(text).matches("[\\w.:/=-]*");
            }
        });
    }

    @Test
    void mutatedAnswersAreRejectedOrSafe() {
        var random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = ANSWER.clone();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            whatIsAcceptedIsSafeToShowAndToRun(bytes);
        }
    }

    @Test
    void aTruncatedAnswerIsRejectedAndAnExtendedOneIsNot() {
        for (int length = 0; length < ANSWER.length; length++) {
            assertThat(FlowAnswer.decode("n", Bytes.wrap(Arrays.copyOf(ANSWER, length)), START))
                    .isEmpty();
        }
        assertThat(FlowAnswer.decode("n", Bytes.wrap(Arrays.copyOf(ANSWER, ANSWER.length + 9)), START)
                        .orElseThrow()
                        .flows())
                .containsExactlyInAnyOrderElementsOf(TABLE.flows());
    }

    @Test
    void redispatchedCallsAreCountedApartAndStayWithinTheSize() {
        FlowRow copy = Tables.row("api.1@m", "db.2@n");
        copy.isRedispatched = true;
        TableSnapshot table = new Tables("n")
                .call(copy, 80, false)
                .call("api.1@m", "db.1@n", 80, ALLOWED)
                .snapshot();
        Bytes answer = FlowAnswer.encode(table, 1000, START);

        assertThat(FlowAnswer.decode("n", answer, START).orElseThrow().flows())
                .extracting(flow -> flow.target().endpoint() + " " + flow.count() + "+" + flow.redispatched())
                .containsExactlyInAnyOrder("db.1 1+0", "db.2 0+1");
        for (int size = FlowAnswer.HEADER_BYTES; size <= answer.array().length; size++) {
            assertThat(FlowAnswer.encode(table, size, START).array()).hasSizeLessThanOrEqualTo(size);
        }
    }

    @Test
    void aNodeCannotReportTheCallsOfOthers() {
        assertThat(FlowAnswer.decode("liar", Bytes.wrap(ANSWER), START)
                        .orElseThrow()
                        .flows())
                .isEmpty();
    }
}
