package io.dunlin.interop.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Watches the calls and the problems of a {@link Cluster}, and prints each change. Whenever it looks, every member must be
 * running, and none may have a fatal problem, which would fail its liveness probe.
 */
final class Observer {
    static final Duration LIMIT = Duration.ofSeconds(90);

    private static final Duration INTERVAL = Duration.ofMillis(300);

    /** How long a problem may outlast its cause, so that a fault that comes and goes stays visible. */
    private static final Duration AFTERMATH = Duration.ofSeconds(61);

    private final Cluster cluster;
    private final long start = System.nanoTime();
    private String printed = "";

    /**
     * What the members say at one time.
     *
     * @param failures why the calls of those members that can tell have failed
     * @param silent the members that have not reported their problems
     * @param green the members whose calls fail, although they report no problem
     */
    private record Sight(List<String> failures, List<Problem> problems, List<String> silent, List<String> green) {
        boolean callsWork() {
            return failures.isEmpty();
        }

        boolean isHealthy() {
            return problems.isEmpty() && silent.isEmpty();
        }

        boolean explains(String cause) {
            var pattern = Pattern.compile(cause);
            return green.isEmpty()
                    && problems.stream()
                            .anyMatch(problem -> pattern.matcher(problem.subject() + ": " + problem.detail())
                                    .find());
        }
    }

    Observer(Cluster cluster) {
        this.cluster = cluster;
    }

    void awaitAnswer(Member member) {
        while (member.problems().isEmpty()) {
            assertThat(member.process().isAlive() && elapsedSince(start).compareTo(LIMIT) < 0)
                    .as("%s starts", member.host().name())
                    .isTrue();
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    /** Lets an event last. */
    void watch(Duration time) {
        long since = System.nanoTime();
        await("the time to pass", _ -> elapsedSince(since).compareTo(time) >= 0);
    }

    /** Lets an event last on the members' clocks, which advance in growing steps, so that each timeout has its turn. */
    void fastForward(Duration time) {
        for (Duration passed = Duration.ZERO; passed.compareTo(time) < 0; ) {
            Duration step = passed.dividedBy(4).plusSeconds(1);
            cluster.skip(step);
            passed = passed.plus(step);
            var _ = look();
        }
    }

    /** Waits until new calls work. */
    void awaitCalls() {
        forgetCalls();
        await("calls to work", Sight::callsWork);
    }

    /** Waits until calls fail, each caller has a problem, and one of these matches the regular expression. */
    void awaitProblem(String cause) {
        await("failing calls, and a problem like " + cause, sight -> !sight.callsWork() && sight.explains(cause));
    }

    /** Waits until new calls work, or a problem matches the regular expression. */
    void awaitCallsOrProblem(String cause) {
        forgetCalls();
        await("calls to work, or a problem like " + cause, sight -> sight.callsWork() || sight.explains(cause));
    }

    /** Waits until new calls work, and then until no problem is left. */
    void awaitRecovery() {
        forgetCalls();
        if (!await("calls to work", Sight::callsWork).isHealthy()) {
            cluster.skip(AFTERMATH);
            awaitHealth();
        }
    }

    /** Waits until new calls work, and there is no problem at the same time. */
    void awaitHealth() {
        forgetCalls();
        await("calls to work without problems", sight -> sight.callsWork() && sight.isHealthy());
    }

    private void forgetCalls() {
        cluster.members().stream().filter(Member::isListening).forEach(Member::forgetCalls);
    }

    private Sight await(String expectation, Predicate<Sight> isMet) {
        print("waiting for " + expectation);
        long since = System.nanoTime();
        Sight sight = look();
        while (!isMet.test(sight)) {
            if (elapsedSince(since).compareTo(LIMIT) > 0) {
                throw new AssertionError("waited in vain for " + expectation + ": " + sight);
            }
            sight = look();
        }
        return sight;
    }

    private Sight look() {
        LockSupport.parkNanos(INTERVAL.toNanos());
        var sight = new Sight(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        var text = new StringBuilder();
        for (Member member : cluster.members()) {
            String name = member.host().name();
            assertThat(member.process().isAlive()).as("%s is running", name).isTrue();
            Optional<String> failure = member.isListening() ? member.callFailure() : Optional.empty();
            failure.ifPresent(sight.failures()::add);
            Optional<List<Problem>> problems = member.problems();
            problems.ifPresentOrElse(
                    sight.problems()::addAll, () -> sight.silent().add(name));
            if (failure.filter(why -> !why.equals(Workload.UNKNOWN)).isPresent()
                    && problems.equals(Optional.of(List.of()))) {
                sight.green().add(name);
            }
            text.append("\n    " + name + ": " + failure.orElse("no failing calls") + "; "
                    + problems.map(List::toString).orElse("no status"));
        }
        print(text.toString());
        assertThat(sight.problems()).noneMatch(problem -> problem.kind().equals(Problem.FATAL));
        return sight;
    }

    /** Prints a text unless it differs from the previous one only in its counts. */
    private void print(String text) {
        String pattern = text.replaceAll("\\d+", "");
        if (!pattern.equals(printed)) {
            printed = pattern;
            System.out.println("after " + elapsedSince(start).toSeconds() + " s: " + text);
        }
    }

    private static Duration elapsedSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
