package io.dunlin.kubernetes.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.Backend;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.ServicePort;
import io.dunlin.kubernetes.pairs.Answer;
import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DispatcherTest {
    private static final InetSocketAddress WEB = new InetSocketAddress(ip("10.96.0.5"), 80);
    private static final Pod OWN = pod(1, false);
    private static final Pod A = pod(2, false);
    private static final Pod B = pod(3, false);
    private static final Pod STRICT = pod(4, true);
    private static final Backend PLAIN = new Backend(new InetSocketAddress(ip("10.1.0.9"), 8080), null);

    private final Map<Pod, Answer> answers = new HashMap<>();
    private final List<Pod> asked = new ArrayList<>();
    private final Set<Pod> prepared = new HashSet<>();
    private final Queue<Consumer<ProxyTrials.Outcome>> trials = new ArrayDeque<>();
    private long now;
    private boolean isViewCurrent = true;
    private final Dispatcher dispatcher = new Dispatcher(
            OWN.address(),
            new Dispatcher.Agents() {
                @Override
                public Answer ask(Pod pod, int port, long since) {
                    asked.add(pod);
                    return peek(pod, port);
                }

                @Override
                public Answer peek(Pod pod, int port) {
                    return answers.getOrDefault(pod, new Answer.Served(pod.uid(), false));
                }

                @Override
                public void prepare(Pod pod) {
                    prepared.add(pod);
                }
            },
            new ProxyTrials((_, onOutcome) -> trials.add(onOutcome), () -> now),
            this::isViewCurrent,
            () -> now,
            new Random(1));

    private boolean isViewCurrent() {
        return isViewCurrent;
    }

    private Decision decide(ClusterView view, InetSocketAddress destination) {
        return dispatcher.call(destination, now).decide(view);
    }

    private static InetAddress ip(String text) {
        return IpAddress.parse(text).toInetAddress();
    }

    private static Pod pod(int number, boolean isStrict) {
        return new Pod("uid" + number, "shop", "pod" + number, ip("10.1.0." + number), isStrict);
    }

    private static InetSocketAddress at(Pod pod) {
        return new InetSocketAddress(pod.address(), 8080);
    }

    private static Backend backend(Pod pod) {
        return new Backend(at(pod), pod);
    }

    private static ClusterView view(Duration affinity, Backend... backends) {
        List<Pod> members = Stream.of(backends)
                .flatMap(each -> Stream.ofNullable(each.member()))
                .toList();
        return ClusterView.of(
                List.of(OWN, A, B, STRICT),
                Map.of(WEB, new ServicePort("web.shop", List.of(backends), members, affinity)));
    }

    private static ClusterView view(Backend... backends) {
        return view(Duration.ZERO, backends);
    }

    @Test
    void aSurveyListsExactlyTheDecisionsThatConnectionsGet() {
        List<Answer> possible = List.of(
                new Answer.Served(A.uid(), false),
                new Answer.Served(A.uid(), true),
                new Answer.Served("its successor", false),
                new Answer.Waiting(false),
                new Answer.Waiting(true),
                new Answer.Unserved(Obstacle.NO_AGENT, "refused", false),
                new Answer.Unserved(Obstacle.SILENT, "silent", true));
        answers.put(STRICT, new Answer.Unserved(Obstacle.WRONG_KEY, "another key", false));
        for (Answer answer : possible) {
            answers.put(A, answer);
            for (ClusterView view : List.of(
                    view(),
                    view(PLAIN),
                    view(backend(A)),
                    view(backend(STRICT)),
                    view(backend(A), backend(B), PLAIN, backend(OWN)),
                    view(backend(STRICT), backend(A), backend(B)))) {
                List<Decision> decided =
                        Stream.generate(() -> decide(view, WEB)).limit(4).toList();

                assertThat(dispatcher.survey(view, WEB, now, 8).taken()).hasSameElementsAs(decided);
            }
        }
    }

    @Test
    void aSurveyIsLimitedAndTakesNoTurn() {
        ClusterView view = view(backend(A), backend(B));
        Decision before = decide(view, WEB);

        assertThat(dispatcher.survey(view, WEB, now, 1).taken()).hasSize(1);

        assertThat(decide(view, WEB)).isNotEqualTo(before);
    }

    @Test
    void aDeniedPortNeverGetsClearTextAndItsPodIsAvoided() {
        answers.put(A, unserved(Obstacle.PORT_BLOCKED, false));
        answers.put(B, unserved(Obstacle.PORT_REFUSED, false));

        assertThat(decide(view(), at(A))).isInstanceOf(Decision.Undecided.class);
        assertThat(decide(view(), at(B))).isInstanceOf(Decision.Refused.class);
        assertThat(decide(view(backend(A), backend(B)), WEB)).isInstanceOf(Decision.Undecided.class);
        assertThat(spread(view(backend(A), backend(B), backend(STRICT)), WEB)).containsOnlyKeys("encrypted 10.1.0.4");
    }

    private static Answer unserved(Obstacle obstacle, boolean isTransient) {
        return new Answer.Unserved(obstacle, "it is so", isTransient);
    }

    /** Counts where six connections go, such as "encrypted 10.1.0.2". */
    private Map<String, Long> spread(ClusterView view, InetSocketAddress destination) {
        return Stream.generate(() -> decide(view, destination))
                .limit(6)
                .collect(Collectors.groupingBy(DispatcherTest::describe, Collectors.counting()));
    }

    private static String describe(Decision decision) {
        return switch (decision) {
            case Decision.Encrypted(var target) ->
                "encrypted " + target.getAddress().getHostAddress();
            case Decision.Local(var target) -> "local " + target.getAddress().getHostAddress();
            case Decision.Unencrypted other ->
                other.reason().key() + " " + other.target().getAddress().getHostAddress();
            case Decision.Refused _ -> "refused";
            case Decision.Undecided _ -> "undecided";
        };
    }

    @Test
    void whatHasNoMemberGoesToTheKernelWithoutAQuestion() {
        assertThat(spread(view(PLAIN), WEB)).containsOnlyKeys("not-a-member 10.96.0.5");
        assertThat(spread(view(), WEB)).containsOnlyKeys("not-a-member 10.96.0.5");
        assertThat(spread(view(PLAIN), PLAIN.address())).containsOnlyKeys("not-a-member 10.1.0.9");
        assertThat(spread(ClusterView.EMPTY, at(A))).containsOnlyKeys("no-view 10.1.0.2");
        assertThat(spread(view(), at(OWN))).containsOnlyKeys("local 10.1.0.1");
        assertThat(asked).isEmpty();
    }

    @Test
    void aPodThatDoesNotServeIsCalledInClearTextUnlessItIsStrict() {
        assertThat(decide(view(), at(STRICT))).isEqualTo(new Decision.Encrypted(at(STRICT)));
        answers.put(A, unserved(Obstacle.TCP_BLOCKED, false));
        answers.put(STRICT, unserved(Obstacle.TCP_BLOCKED, false));

        assertThat(spread(view(), at(A))).containsOnlyKeys("tcp-blocked 10.1.0.2");
        assertThat(spread(view(), at(STRICT))).containsOnlyKeys("undecided");
        answers.put(STRICT, unserved(Obstacle.WRONG_KEY, false));
        assertThat(spread(view(), at(STRICT))).containsOnlyKeys("refused");
        assertThat(spread(view(backend(STRICT)), WEB)).containsOnlyKeys("refused");
        assertThat(spread(view(backend(STRICT), backend(B)), WEB)).containsOnlyKeys("encrypted 10.1.0.3");
    }

    @Test
    void eachBackendGetsItsShare() {
        assertThat(spread(view(backend(A), backend(OWN), PLAIN), WEB))
                .isEqualTo(Map.of("encrypted 10.1.0.2", 2L, "local 10.1.0.1", 2L, "not-a-member 10.1.0.9", 2L));
        answers.put(B, unserved(Obstacle.NO_AGENT, false));
        assertThat(spread(view(backend(A), backend(B)), WEB))
                .isEqualTo(Map.of("encrypted 10.1.0.2", 3L, "no-agent 10.1.0.3", 3L));
    }

    @Test
    void kubeProxyIsBypassedWhileItCouldChooseAStrictPod() {
        assertThat(spread(view(backend(STRICT), PLAIN), WEB))
                .isEqualTo(Map.of("encrypted 10.1.0.4", 3L, "not-a-member 10.1.0.9", 3L));
    }

    @Test
    void aStrictPodThatIsAboutToBeReadyGetsNoClearText() {
        Function<List<Backend>, ClusterView> starting = backends -> ClusterView.of(
                List.of(OWN, STRICT),
                Map.of(WEB, new ServicePort("web.shop", backends, List.of(STRICT), Duration.ZERO)));

        assertThat(spread(starting.apply(List.of()), WEB)).containsOnlyKeys("refused");
        assertThat(spread(starting.apply(List.of(PLAIN)), WEB)).containsOnlyKeys("not-a-member 10.1.0.9");
    }

    @Test
    void aServiceWhoseMembersAreNotReadyMayHaveBackendsElsewhere() {
        ClusterView starting = ClusterView.of(
                List.of(OWN, A), Map.of(WEB, new ServicePort("web.shop", List.of(), List.of(A), Duration.ZERO)));

        assertThat(spread(starting, WEB)).containsOnlyKeys("undecided");
        trials.remove().accept(ProxyTrials.Outcome.REFUSED);
        assertThat(spread(starting, WEB)).containsOnlyKeys("refused");

        now++;
        assertThat(spread(starting, WEB)).containsOnlyKeys("undecided");
        trials.remove().accept(ProxyTrials.Outcome.ACCEPTED);
        assertThat(spread(starting, WEB)).as("while the view may lag").containsOnlyKeys("undecided");
        now += ProxyTrials.VIEW_LAG.toNanos();
        assertThat(spread(starting, WEB)).containsOnlyKeys("not-a-member 10.96.0.5");

        now += ProxyTrials.LIFETIME.toNanos();
        assertThat(spread(starting, WEB)).containsOnlyKeys("undecided");
        isViewCurrent = false;
        assertThat(spread(starting, WEB)).containsOnlyKeys("not-a-member 10.96.0.5");
    }

    @Test
    void kubeProxyKeepsAServiceThatNoAgentServes() {
        answers.put(A, unserved(Obstacle.NO_AGENT, false));

        assertThat(spread(view(backend(A), PLAIN), WEB))
                .containsOnlyKeys("no-agent 10.96.0.5", "not-a-member 10.96.0.5");
    }

    @Test
    void anOldViewUsesTheKernelOnlyWhenNoBackendAnswers() {
        isViewCurrent = false;
        answers.put(A, unserved(Obstacle.NO_AGENT, false));
        assertThat(spread(view(backend(A), backend(B)), WEB)).containsOnlyKeys("encrypted 10.1.0.3");

        answers.put(B, unserved(Obstacle.TCP_BLOCKED, false));
        assertThat(spread(view(backend(A), backend(B)), WEB))
                .containsOnlyKeys("no-agent 10.96.0.5", "tcp-blocked 10.96.0.5");
    }

    @Test
    void aCallKeepsItsTurnWhileItWaitsUnlessTheAnswerIsOverdue() {
        ClusterView view = view(backend(A), backend(B));
        answers.put(A, new Answer.Waiting(false));
        List<Dispatcher.Call> calls = List.of(dispatcher.call(WEB, now), dispatcher.call(WEB, now));
        Supplier<List<String>> decisions =
                () -> calls.stream().map(call -> describe(call.decide(view))).toList();
        assertThat(decisions.get()).containsExactlyInAnyOrder("undecided", "encrypted 10.1.0.3");

        answers.put(A, new Answer.Waiting(true));
        assertThat(decisions.get()).containsOnly("encrypted 10.1.0.3");
        assertThat(spread(view(backend(A)), WEB)).containsOnlyKeys("undecided");

        answers.clear();
        assertThat(decisions.get()).containsExactlyInAnyOrder("encrypted 10.1.0.2", "encrypted 10.1.0.3");
    }

    @Test
    void aServiceIsServedOnlyIfEveryBackendIs() {
        assertThat(dispatcher.isServed(view(backend(A), backend(B)), WEB)).isTrue();
        assertThat(dispatcher.isServed(view(backend(A), PLAIN), WEB)).isFalse();
        assertThat(dispatcher.isServed(view(), WEB)).isFalse();

        answers.put(A, unserved(Obstacle.NO_AGENT, false));
        assertThat(dispatcher.isServed(view(), at(A))).isFalse();
    }

    @Test
    void aBackendThatIsExitingOrGoneIsTheLastResort() {
        answers.put(A, new Answer.Served(A.uid(), true));
        assertThat(spread(view(backend(A), backend(B)), WEB)).containsOnlyKeys("encrypted 10.1.0.3");

        answers.put(B, unserved(Obstacle.NO_AGENT, true));
        assertThat(spread(view(backend(A), backend(B)), WEB)).containsOnlyKeys("encrypted 10.1.0.2");
        assertThat(spread(view(backend(B)), WEB)).containsOnlyKeys("no-agent 10.96.0.5");
    }

    @Test
    void aBackendOfTheOtherFamilyIsCalledAtItsPodsPrimaryAddress() {
        var other = new Backend(new InetSocketAddress(ip("fd00::2"), 8080), A);
        var own = new Backend(new InetSocketAddress(ip("fd00::1"), 8080), OWN);

        assertThat(spread(view(other, own), WEB)).containsOnlyKeys("encrypted 10.1.0.2", "local fd00:0:0:0:0:0:0:1");
    }

    @Test
    void aReusedAddressGetsNoneOfItsPredecessorsCalls() {
        answers.put(A, new Answer.Served("another", false));

        assertThat(spread(view(backend(A), backend(B)), WEB)).containsOnlyKeys("encrypted 10.1.0.3");
        assertThat(spread(view(backend(A)), WEB)).containsOnlyKeys("no-view 10.96.0.5");
    }

    @Test
    void affinityHoldsUntilItExpiresOrItsBackendLeaves() {
        ClusterView view = view(Duration.ofHours(3), backend(A), backend(B));
        Decision first = decide(view, WEB);
        now += Duration.ofHours(2).toNanos();
        dispatcher.prepareCalled(view);
        assertThat(spread(view, WEB)).containsOnlyKeys(describe(first));

        Pod chosen = first.equals(new Decision.Encrypted(at(A))) ? A : B;
        answers.put(chosen, unserved(Obstacle.NO_AGENT, true));
        Decision second = decide(view, WEB);
        answers.clear();
        assertThat(second).isNotEqualTo(first);
        assertThat(spread(view, WEB)).containsOnlyKeys(describe(second));

        var later = new HashSet<Decision>();
        for (int i = 0; i < 2; i++) {
            now += Duration.ofHours(4).toNanos();
            later.add(decide(view, WEB));
        }
        assertThat(later).hasSize(2);
    }

    @Test
    void onlyTheMembersOfAServiceInUseArePairedInAdvance() {
        dispatcher.prepareCalled(view(backend(A)));
        assertThat(prepared).isEmpty();

        var _ = decide(view(backend(A)), WEB);
        dispatcher.prepareCalled(view(backend(A), backend(B), backend(OWN)));
        assertThat(prepared).containsOnly(A, B);

        prepared.clear();
        now += Duration.ofMinutes(6).toNanos();
        dispatcher.prepareCalled(view(backend(A)));
        assertThat(prepared).isEmpty();
    }
}
