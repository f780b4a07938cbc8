package io.dunlin.overlay.attach;

import io.dunlin.common.threads.Loop;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.overlay.ready.CheckLoop;
import io.dunlin.overlay.ready.CheckResults;
import io.dunlin.overlay.ready.ReadinessCheck;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the program is ready, for the load balancer, {@code Overlay.health()} and the status ports. Thread-safe.
 *
 * <ol>
 *   <li>A program that is joining or draining is not ready.
 *   <li>If it has supplied a check, its last answer decides. If the check stops answering, other backends are preferred.
 *   <li>Otherwise, it becomes a backend when it listens on any port, or at once if no other backend is serving.
 *   <li>A program with a service is ready only while it is a healthy backend, which an operator can also end.
 * </ol>
 */
public final class ProgramReadiness {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final ApplicationPorts ports = new ApplicationPorts();
    private volatile @Nullable ReadinessCheck check;
    private volatile CheckResults results = CheckResults.NONE;
    private volatile boolean startsBeforeMain;
    private volatile BooleanSupplier isListening = () -> false;
    private volatile @Nullable ServiceBackend backend;
    private volatile boolean hasJoined;
    private volatile boolean isDraining;

    ProgramReadiness() {}

    /** Lets the application's evidence decide. Call this before the member starts. */
    public void use(ReadinessCheck evidence) {
        check = evidence;
    }

    /** Declares that the member joins before the application has run, so that only a listener shows that it has started. */
    public void startBeforeMain() {
        startsBeforeMain = true;
    }

    /** Keeps a TCP port from counting as the sign that the program can serve. Call this before the port is opened. */
    public void ignorePort(int port) {
        ports.ignore(port);
    }

    /** Begins to follow the application, and to apply its readiness to its backend, if it has a service. */
    void start(OverlayNode node, SocketStack sockets, @Nullable ServiceBackend own) throws InterruptedException {
        long begin = System.nanoTime();
        isListening = () -> ports.isListening(sockets, begin);
        backend = own;
        ReadinessCheck evidence = check;
        if (evidence != null) {
            node.health().include(this::problems);
            new CheckLoop(
                            node.supervisor(),
                            node.name(),
                            evidence,
                            sockets,
                            () -> !isDraining && !sockets.isClosed(),
                            this::onResults)
                    .start();
        } else if (own != null && own.hasHealthyPeer()) {
            node.supervisor()
                    .loop("dunlin-backend-registration", Loop.OnFailure.RESTART, () -> admitWhenListening(own, sockets))
                    .start();
        } else if (own != null) {
            own.admit(BackendAdmission.ALL);
        }
    }

    private boolean admitWhenListening(ServiceBackend own, SocketStack sockets) throws InterruptedException {
        if (!isListening.getAsBoolean() && !sockets.isClosed()) {
            Thread.sleep(POLL_INTERVAL);
            return true;
        }
        own.admit(BackendAdmission.ALL);
        return false;
    }

    private void onResults(CheckResults latest) {
        results = latest;
        ServiceBackend own = backend;
        if (own != null) {
            own.admit(admission(latest, own::hasHealthyPeer));
        }
    }

    /** Silence only suggests that the application hangs, so it never leaves a service without a backend. */
    static BackendAdmission admission(CheckResults results, BooleanSupplier hasHealthyPeer) {
        if (results.whyNotReady().isPresent()) {
            return BackendAdmission.UNREADY;
        }
        return results.isUnresponsive() && hasHealthyPeer.getAsBoolean()
                ? BackendAdmission.UNRESPONSIVE
                : BackendAdmission.ALL;
    }

    private List<Problem> problems() {
        CheckResults latest = results;
        return latest
                .fault()
                .map(fault -> new Problem(Problem.ERROR, "application", fault))
                .or(() -> latest.whyNotReady().map(reason -> new Problem(Problem.WAITING, "application", reason)))
                .stream()
                .toList();
    }

    void onJoined() {
        hasJoined = true;
    }

    void onDraining() {
        isDraining = true;
    }

    /** Returns why the program should fail a readiness probe, or empty if it is ready. Never waits for the application. */
    public Optional<String> whyNotReady() {
        if (!hasJoined || isDraining) {
            return Optional.of(hasJoined ? "draining" : "joining the cluster");
        }
        ServiceBackend own = backend;
        CheckResults latest = results;
        if (check != null && latest.whyNotReady().isPresent()) {
            return latest.fault().or(latest::whyNotReady);
        }
        if (own == null) {
            return latest.fault();
        }
        if (check == null && startsBeforeMain && !isListening.getAsBoolean()) {
            return Optional.of("the application does not listen on the overlay");
        }
        return own.isHealthy()
                ? Optional.empty()
                : Optional.of(latest.fault().orElse("not a healthy backend of service " + own.service()));
    }
}
