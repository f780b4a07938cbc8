package io.dunlin.agent.pod;

import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.node.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The problems that a pod adds to its node's health, which holds one for each kind and subject. */
final class PodProblems {
    private PodProblems() {}

    /** Returns one problem for all failures of the watch, if there are any. */
    static List<Problem> ofView(List<String> failures, Optional<Duration> staleness) {
        String age = staleness
                .map(time -> "calls follow a view that is " + time.toSeconds() + " s old; ")
                .orElse("");
        return failures.isEmpty()
                ? List.of()
                : List.of(new Problem(Problem.MANAGER, "view of the cluster", age + String.join("; ", failures)));
    }

    static Problem ofClearText(UnencryptedPeers.Entry entry) {
        return new Problem(
                Problem.SECURITY,
                entry.peer(),
                "traffic is not encrypted " + entry.describe() + " (DUNLIN_UNENCRYPTED_PORT=" + entry.port()
                        + " acknowledges this)");
    }

    static Problem ofListener(int port) {
        return new Problem(
                Problem.SECURITY,
                "port " + port,
                "this strict pod serves anyone on port " + port
                        + ", whose listener belongs to another program, to native"
                        + " code or to an earlier agent: bind it to loopback, or set DUNLIN_HOST_PORT=" + port);
    }

    static Problem ofSocketTable(String cause) {
        return new Problem(
                Problem.SECURITY,
                "socket table",
                "cannot read the socket table, so clear text may go unreported: " + cause);
    }

    static Problem ofFailedCall(String cause) {
        return new Problem(Problem.NODE, "calls", "calls fail, because " + cause);
    }

    /** Returns a problem as one sentence, which begins with the subject unless the detail names it. */
    static String textOf(Problem problem) {
        return problem.detail().contains(problem.subject())
                ? problem.detail()
                : problem.subject() + ": " + problem.detail();
    }
}
