package io.dunlin.interop.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Lab;
import io.dunlin.node.Problem;
import io.dunlin.testkit.Await;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the {@link Contract} for every event and entrance that {@link ContractNamespaceTest} leaves out. */
@Tag("slow")
@Timeout(600)
class LongContractNamespaceTest {
    @RegisterExtension
    final Lab lab = new Lab();

    static Stream<Contract> cases() {
        return Stream.of(Event.values())
                .flatMap(event -> Stream.of(Entrance.values()).map(entrance -> new Contract(event, entrance)))
                .filter(contract -> !ContractNamespaceTest.CASES.contains(contract));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void callsRecoverAndProblemsSayWhyTheyFail(Contract contract) throws Exception {
        contract.check(lab);
    }

    /** Nothing probes the liveness of the daemon or of a pod's agent, so they exit. */
    @ParameterizedTest
    @EnumSource
    void aFatalFailureFailsLivenessOrEndsTheProcess(Entrance entrance) throws Exception {
        var cluster = new Cluster(lab, entrance);
        cluster.start();
        new Observer(cluster).awaitHealth();
        Member member = cluster.first();

        member.process().send("fail-loops");

        if (entrance == Entrance.DAEMON || entrance == Entrance.POD) {
            assertThat(member.process().awaitExit()).isEqualTo(1);
            assertThat(member.process().output()).contains("has ended after java.lang.AssertionError");
        } else {
            Await.await(() -> hasFatalProblem(member));
        }
        assertThat(hasFatalProblem(cluster.second())).isFalse();
    }

    private static boolean hasFatalProblem(Member member) {
        return member.problems().orElse(List.of()).stream()
                .anyMatch(problem -> problem.kind().equals(Problem.FATAL));
    }
}
