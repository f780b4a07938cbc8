package io.dunlin.agent.node;

import io.dunlin.agent.options.AgentOptions;
import io.dunlin.node.PathStatus;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Warns a JVM of the private Kustomize component where it behaves differently from what its manifests say. Each warning
 * is given once, when it begins to apply. Thread-safe.
 */
final class ComponentWarnings {
    private static final String REMEDY = "move to the label dunlin/encryption";

    private final Consumer<String> warnings;
    private final AtomicBoolean mayWarnOfProbes;
    private final AtomicBoolean mayWarnOfRelay;

    ComponentWarnings(AgentOptions options, Consumer<String> warnings) {
        boolean isOnKubernetes = options.names().domain().isPresent();
        this.warnings = warnings;
        this.mayWarnOfProbes =
                new AtomicBoolean(isOnKubernetes && options.ready().isEmpty());
        this.mayWarnOfRelay = new AtomicBoolean(isOnKubernetes);
    }

    /** Notes that somebody has asked the agent whether the application is ready. */
    void onReadinessProbe() {
        if (mayWarnOfProbes.getAndSet(false)) {
            warnings.accept(
                    "the readiness probe asks the agent, which knows only whether the application listens, so a broken"
                            + " release can roll out: set DUNLIN_READY to the application's own probe, or " + REMEDY);
        }
    }

    /** Looks for a peer that is reached in a way that no NetworkPolicy sees. Call it periodically. */
    void review(Supplier<List<PathStatus>> paths) {
        if (!mayWarnOfRelay.get()) {
            return;
        }
        for (PathStatus path : paths.get()) {
            boolean isIndirect = path.kind() != PathStatus.Kind.DIRECT && path.kind() != PathStatus.Kind.NONE;
            if (isIndirect && mayWarnOfRelay.getAndSet(false)) {
                warnings.accept("the path to " + path.peer() + " is not direct, and may bypass a NetworkPolicy:"
                        + " restate the policy in DUNLIN_ALLOW_FROM, or " + REMEDY);
            }
        }
    }
}
