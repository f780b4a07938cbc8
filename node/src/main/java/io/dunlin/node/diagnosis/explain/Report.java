package io.dunlin.node.diagnosis.explain;

import io.dunlin.common.log.PrintableText;
import io.dunlin.node.Explanation;
import io.dunlin.node.Explanation.Stage;
import io.dunlin.node.Explanation.Status;
import io.dunlin.node.Explanation.Step;
import io.dunlin.node.Explanation.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects the steps of an explanation. The first failure is the cause. Not thread-safe. */
public final class Report {
    private final List<Step> steps = new ArrayList<>();
    private Verdict verdict = Verdict.REACHABLE;
    private String cause = "";
    private String remedy = "";

    private record Line(Stage stage, Status status, String detail) implements Step {
        @Override
        public String toString() {
            return String.format("%-14s  %-9s  %s", wordsOf(stage), wordsOf(status), detail);
        }
    }

    private record Result(Verdict verdict, List<Step> steps, Optional<String> cause, Optional<String> remedy)
            implements Explanation {
        @Override
        public String toString() {
            return steps.stream().map(step -> step + "\n").collect(Collectors.joining())
                    + wordsOf(verdict)
                    + cause.map(text -> ": " + text).orElse("")
                    + remedy.map(text -> "\nfix: " + text).orElse("");
        }
    }

    private static String wordsOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    public void add(Stage stage, Status status, String detail) {
        steps.add(new Line(stage, status, PrintableText.of(detail)));
    }

    public void ok(Stage stage, String detail) {
        add(stage, Status.OK, detail);
    }

    public void unchecked(Stage stage, String reason) {
        add(stage, Status.UNCHECKED, reason);
    }

    public void fail(Stage stage, String why, String fix) {
        add(stage, Status.FAILED, why);
        conclude(Verdict.UNREACHABLE, why, fix);
    }

    /** Records that the result cannot be known. A failure takes precedence. */
    public void doubt(String why, String fix) {
        conclude(Verdict.UNKNOWN, why, fix);
    }

    /** Sets the result, unless an earlier one is at least as bad. */
    void conclude(Verdict result, String why, String fix) {
        if (severityOf(result) > severity()) {
            verdict = result;
            cause = why;
            remedy = fix;
        }
    }

    /** Replaces the cause of a failure with one that underlies it. */
    void blame(String why, String fix) {
        cause = why;
        remedy = fix;
    }

    /** Appends another report, and adds a remark to its cause. */
    void append(Report other, String remark) {
        steps.addAll(other.steps);
        conclude(other.verdict, other.cause + remark, other.remedy);
    }

    boolean hasFailed() {
        return verdict == Verdict.UNREACHABLE;
    }

    int severity() {
        return severityOf(verdict);
    }

    private static int severityOf(Verdict result) {
        return switch (result) {
            case REACHABLE -> 0;
            case UNKNOWN -> 1;
            case UNREACHABLE -> 2;
        };
    }

    public Explanation finish() {
        return new Result(verdict, List.copyOf(steps), textOf(cause), textOf(remedy));
    }

    private static Optional<String> textOf(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(PrintableText.of(text));
    }
}
