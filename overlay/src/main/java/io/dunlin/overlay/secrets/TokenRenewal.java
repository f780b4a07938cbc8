package io.dunlin.overlay.secrets;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.OneLine;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Moves a node to its latest scoped token, and tries again each second until the managers agree (docs/adr/0148). */
public final class TokenRenewal implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(TokenRenewal.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<String> latest;
    private final Managers managers;
    private final Consumer<String> report;
    private final Flag closed = new Flag();
    private volatile List<Problem> problems = List.of();

    // Confined to this object's thread.
    private String inUse;
    private int failures;

    /** The managers of the node's swarm. */
    public interface Managers {
        /** Returns the name of the token that the node now has, or empty if it cannot move at present. */
        Optional<String> moveTo(String token) throws IOException;
    }

    /**
     * Prepares to follow a token.
     *
     * @param inUse the token with which the node has just joined, or an empty string if it has resumed from its state
     */
    public TokenRenewal(Supplier<String> latest, String inUse, Managers managers, Consumer<String> report) {
        this.latest = latest;
        this.inUse = inUse;
        this.managers = managers;
        this.report = report;
    }

    /** Follows the token until this is closed. */
    public void follow(OverlayNode node) {
        node.health().include(this::problems);
        node.supervisor()
                .loop("dunlin-token-renewal", Loop.OnFailure.RESTART, () -> {
                    step();
                    return !closed.await(INTERVAL_NANOS);
                })
                .start();
    }

    void step() {
        String token = latest.get();
        if (token.equals(inUse)) {
            settle();
            return;
        }
        try {
            managers.moveTo(token).ifPresent(name -> {
                inUse = token;
                settle();
                report.accept("this node now uses token " + name);
            });
        } catch (IOException e) {
            fail("this node cannot move to its new token, and leaves the swarm when the old one ends: "
                    + OneLine.of(e));
        }
    }

    private void settle() {
        failures = 0;
        problems = List.of();
    }

    /** The first failure is not reported, because a manager that lags behind the leader does not know a new token yet. */
    private void fail(String detail) {
        List<Problem> current = List.of(new Problem(Problem.ERROR, "token", detail));
        if (++failures > 1 && !closed.isSet() && !current.equals(problems)) {
            problems = current;
            LOG.warn("{}", detail);
        }
    }

    List<Problem> problems() {
        return problems;
    }

    @Override
    public void close() {
        closed.set();
    }
}
