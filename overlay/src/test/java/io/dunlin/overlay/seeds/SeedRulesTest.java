package io.dunlin.overlay.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.overlay.seeds.MemberQuery.Answer;
import io.dunlin.overlay.seeds.SeedRules.Action;
import io.dunlin.overlay.seeds.SeedRules.Reply;
import io.dunlin.overlay.seeds.SeedRules.Target;
import io.dunlin.overlay.settings.Wording;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedRulesTest implements Wording {
    private static final HostPort SEED = new HostPort("192.0.2.1", 7946);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # answers       | circumstances    | action          | obstacle
            overdue members | incomplete       | JOIN            | ''
            refused linked  | -                | JOIN            | ''
            down            | seed incomplete  | WAIT            | ''
            down            | seed             | FOUND           | ''
            down            | seed guest       | RETRY           | cannot reach
            down            | again            | RETRY           | cannot reach
            down overdue    | seed             | FOUND           | ''
            down overdue    | seed networkless | WAIT            | paused
            down paused     | seed networkless | FOUND           | ''
            overdue         | -                | WAIT            | paused
            down paused     | again            | RETRY_PATIENTLY | paused
            paused          | guest again      | RETRY_PATIENTLY | paused
            refused         | seed             | CONFIRM_REFUSAL | rejects
            refused         | seed again       | FAIL            | rejects
            refused down    | seed waiting     | FAIL            | rejects
            closed          | seed waiting     | RETRY           | closed at once
            down            | seed again       | RETRY           | cannot reach
            members refused | seed waiting     | JOIN            | ''
            swarm           | again            | FAIL            | swarm
            garbled         | seed again       | RETRY           | rejects
            garbled         | guest again      | FAIL            | rejects
            down closed     | seed             | FOUND           | ''
            closed          | again            | RETRY           | a proxy may have no member
            closed          | guest again      | FAIL            | a proxy may have no member
            closed refused  | seed again       | FAIL            | rejects
            own-proxy       | seed             | FOUND           | ''
            down foreign    | -                | RETRY           | options cluster and join
            foreign         | seed             | FOUND           | ''
            namesake        | seed again       | RETRY           | in use
            namesake        | guest again      | FAIL            | in use
            """)
    void theAnswersDecide(String answers, String circumstances, Action action, String obstacle) {
        var rules = new SeedRules(this, true, circumstances.contains("guest"), !circumstances.contains("networkless"));

        SeedRules.Decision decision = rules.decide(
                Stream.of(answers.split(" ", -1)).map(SeedRulesTest::reply).toList(),
                !circumstances.contains("incomplete"),
                circumstances.contains("seed"),
                circumstances.contains("again")
                        ? Action.CONFIRM_REFUSAL
                        : circumstances.contains("waiting") ? Action.FAIL : Action.RETRY);

        assertThat(decision.action()).isEqualTo(action);
        assertThat(decision.obstacle()).contains(obstacle);
    }

    @Test
    void aSeedThatHasRefusedStillRefusesWhileItIsSlow() {
        RefusingSeeds refusing = RefusingSeeds.among(List.of(reply("refused")));

        assertThat(refusing.answerOf(reply("overdue"))).isInstanceOf(Answer.Refused.class);
        assertThat(refusing.answerOf(reply("down"))).isInstanceOf(Answer.Unreachable.class);
        assertThat(RefusingSeeds.among(List.of(reply("down"))).answerOf(reply("overdue")))
                .isInstanceOf(Answer.Unresponsive.class);
    }

    private static Reply reply(String kind) {
        InetAddress address = SEED.address().getAddress();
        Answer answer = switch (kind) {
            case "members" -> new Answer.Members(SEED.address(), address, List.of());
            case "linked" -> new Answer.Linked(SEED, address);
            case "down" -> new Answer.Unreachable("Connection refused");
            case "overdue", "paused" -> new Answer.Unresponsive();
            case "refused" -> new Answer.Refused();
            case "foreign" -> new Answer.OtherCluster("its cluster is named staging");
            case "swarm" -> new Answer.Swarm();
            case "garbled" -> new Answer.Unintelligible();
            case "closed", "own-proxy" -> new Answer.Closed();
            case "namesake" -> new Answer.NameInUse("in use");
            default -> throw new IllegalArgumentException(kind);
        };
        return new Reply(new Target(SEED, address, kind.equals("own-proxy")), answer, !kind.equals("overdue"));
    }

    @Override
    public String option(String name) {
        return name;
    }

    @Override
    public String option(String name, String value) {
        return name + "=" + value;
    }
}
