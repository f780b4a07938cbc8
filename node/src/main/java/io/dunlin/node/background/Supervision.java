package io.dunlin.node.background;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.Problem;
import io.dunlin.vxlan.threads.Supervised;
import io.dunlin.vxlan.threads.Supervisor;
import java.util.List;

/** Connects a {@link Supervisor}, whose module has no logger, to the log and to the health report. */
public final class Supervision {
    private static final PrintableLog LOG = PrintableLog.of(Supervision.class);

    private Supervision() {}

    /** Returns a supervisor for threads that start before their node, or outlive it. It logs each distinct failure once. */
    public static Supervisor outsideNode() {
        var logged = new LogOnce();
        return new Supervisor(System::nanoTime, (thread, failure) -> {
            boolean isNew;
            synchronized (logged) {
                isNew = logged.isNew(thread + ": " + failure);
            }
            if (isNew) {
                LOG.warn("thread {} has failed: {}", thread, failure.toString());
                LOG.debug("thread {} has failed", thread, failure);
            }
        });
    }

    /**
     * Returns the supervisor of a {@link Supervised} object. An application's own implementation gets one that only
     * logs.
     */
    public static Supervisor of(Object owner) {
        return owner instanceof Supervised supervised ? supervised.supervisor() : outsideNode();
    }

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
