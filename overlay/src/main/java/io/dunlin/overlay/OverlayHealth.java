package io.dunlin.overlay;

import io.dunlin.node.Problem;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The health of an {@link Overlay} at one moment. The failure of another member affects neither its liveness nor its
 * readiness, so one failure cannot restart a whole cluster. Immutable.
 */
public final class OverlayHealth {
    private final List<Problem> problems;
    private final Optional<String> whyNotServing;
    private final InetAddress address;

    OverlayHealth(List<Problem> problems, Optional<String> whyNotServing, InetAddress address) {
        this.problems = List.copyOf(problems);
        this.whyNotServing = whyNotServing;
        this.address = address;
    }

    /** Returns false if the program should be restarted, because it has a {@linkplain Problem#FATAL fatal} problem. */
    public boolean isLive() {
        return problems.stream().noneMatch(problem -> problem.kind().equals(Problem.FATAL));
    }

    /**
     * Returns whether the program is live, has not drained, passes its {@linkplain Overlay.Builder#readyWhen own check}
     * and, if it has a service, receives that service's new connections.
     */
    public boolean isReady() {
        return whyNotReady().isEmpty();
    }

    /** Returns why the program is not {@linkplain #isReady ready}, as human-readable text, or empty if it is ready. */
    public Optional<String> whyNotReady() {
        return isLive() ? whyNotServing : Optional.of("not live");
    }

    /** Returns all problems that the node knows, including those of other members. */
    public List<Problem> problems() {
        return problems;
    }

    /** Returns the program's address, which changes if it loses a conflict. */
    public InetAddress address() {
        return address;
    }

    /** Ignores the details of problems, which may contain counts and durations. */
    boolean differsFrom(OverlayHealth other) {
        return whyNotServing.isPresent() != other.whyNotServing.isPresent()
                || !address.equals(other.address)
                || !subjects().equals(other.subjects());
    }

    private Set<List<String>> subjects() {
        return problems.stream()
                .map(problem -> List.of(problem.kind(), problem.subject()))
                .collect(Collectors.toSet());
    }

    @Override
    public String toString() {
        return (isReady() ? "ready" : isLive() ? "not ready" : "not live") + " at " + address.getHostAddress()
                + problems.stream()
                        .map(each -> "; " + each.subject() + ": " + each.detail())
                        .collect(Collectors.joining());
    }
}
