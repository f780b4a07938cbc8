package io.dunlin.node.diagnosis.explain;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.AccessRule;
import io.dunlin.node.diagnosis.explain.Attempt.Outcome;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Access;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Listener;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MessagesFuzzTest {
    @FuzzTest
    void whatIsAcceptedIsBoundedAndPrintable(byte[] input) {
        Bytes bytes = Bytes.wrap(input);
        Query.decode(bytes)
                .ifPresent(query -> assertThat(Query.decode(query.encode())).contains(query));
        BackendAnswer.decode(bytes).ifPresent(answer -> {
            assertThat(BackendAnswer.decode(answer.encode())).contains(answer);
            assertThat(answer.toString()).matches("[ -~]{1,500}");
        });
        PortAnswer.decode(bytes).ifPresent(answer -> {
            assertThat(PortAnswer.decode(answer.encode())).contains(answer);
            assertThat(answer.service()).matches("[\\w.-]{0,63}");
        });
    }

    @Test
    void mutationsOfValidMessagesAreSafe() {
        List<Bytes> valid = List.of(
                new Query.OfBackend(1, IpAddress.parse("fd00::2"), IpAddress.parse("10.0.0.3"), new Port(6, 80))
                        .encode(),
                new BackendAnswer(
                                Access.ALLOWED,
                                AccessRule.parse("label=a=b:80/tcp"),
                                Listener.NONE,
                                List.of(1),
                                EspCounts.NONE)
                        .encode(),
                new PortAnswer(1, "web", 80, false, true, Outcome.ACCEPTED).encode());
        var random = new Random(64);
        for (int i = 0; i < 10_000; i++) {
            byte[] mutated = valid.get(i % valid.size()).array().clone();
            for (int changes = random.nextInt(3); changes >= 0; changes--) {
                mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            }
            whatIsAcceptedIsBoundedAndPrintable(mutated);
        }
    }
}
