package io.dunlin.agent.pod;

import io.dunlin.kubernetes.routing.UnencryptedPeers;
import io.dunlin.node.Problem;
import java.util.List;

/** The problems that a pod adds to its node's health, which holds one for each kind and subject. */
final class PodProblems {
    private PodProblems() {}

    /** Returns one problem for all failures of the watch, if there are any. */
    static List<Problem> ofView(List<String> failures) {
        return failures.isEmpty()
                ? List.of()
                : List.of(new Problem(Problem.MANAGER, "view of the cluster", String.join("; ", failures)));
    }

    static Problem ofClearText(UnencryptedPeers.Entry entry) {
        return new Problem(Problem.SECURITY, entry.peer(), "traffic is not encrypted " + entry.describe());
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
