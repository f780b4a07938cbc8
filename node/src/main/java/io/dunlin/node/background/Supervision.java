package io.dunlin.node.background;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.Problem;
import java.util.List;

/** Turns the faults of a {@link Supervisor} into problems for the health report. */
public final class Supervision {
    private Supervision() {}

    public static List<Problem> problems(Supervisor supervisor) {
        return supervisor.faults().stream().map(Supervision::problem).toList();
    }

    public static Problem problem(Supervisor.Fault fault) {
        String subject = "thread " + fault.thread();
        String cause = ErrorLog.describe(fault.cause());
        return fault.isFatal()
                ? new Problem(Problem.FATAL, subject, "it has ended after " + cause + ": restart the program")
                : new Problem(
                        Problem.ERROR,
                        subject,
                        "it has failed " + fault.count() + " times, and keeps retrying: " + cause);
    }
}
