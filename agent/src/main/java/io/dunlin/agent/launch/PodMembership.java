package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.pod.JvmRoster;
import io.dunlin.agent.pod.Membership;
import io.dunlin.agent.pod.PodCandidate;
import io.dunlin.agent.pod.PodMember;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Takes a JVM from its start to being its pod's member. If that fails at any time, or a thread of the member fails fatally, a
 * permissive JVM logs why and continues with the kernel's sockets. A strict one exits. Thread-safe.
 */
final class PodMembership implements Membership {
    /** The start waits for nothing but the CPU, so this limit only guards against a lock that the program holds. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    private final boolean isStrict;
    private final JvmRoster roster;
    private final AgentThreads threads;
    private final Callable<PodCandidate> candidates;
    private final CompletableFuture<Optional<PodMember>> outcome = new CompletableFuture<>();
    private final AtomicBoolean isClaimed = new AtomicBoolean();

    /** Created before {@code main}, so that it inherits nothing from the program's threads. */
    private final Thread starter;

    private volatile @Nullable PodCandidate candidate;
    private volatile Future<Boolean> loading = CompletableFuture.completedFuture(true);
    private volatile boolean hasSteppedAside;
    private volatile boolean hasWithdrawn;

    PodMembership(boolean isStrict, JvmRoster roster, AgentThreads threads, Callable<PodCandidate> candidates) {
        this.isStrict = isStrict;
        this.roster = roster;
        this.threads = threads;
        this.candidates = candidates;
        this.starter = threads.create("dunlin-start", new FutureTask<>(this::start) {
            @Override
            protected void setException(Throwable failure) {
                stepAside(failure);
            }
        });
    }

    /** Begins to prepare the start, so that little is left for the first socket to do. */
    void loadEarly() {
        loading = threads.submit("dunlin-start", () -> {
            try {
                PodCandidate created = candidates.call();
                candidate = created;
                created.loadEarly();
            } catch (IOException | RuntimeException | LinkageError e) {
                // A strict JVM that never uses the network may continue. Any other meets the same failure again.
                if (!isStrict) {
                    stepAside(e);
                }
            }
            return true;
        });
    }

    /** Waits for {@link #loadEarly}, if that has been called. */
    void awaitLoading() {
        await(loading);
    }

    private boolean start() throws Exception {
        awaitLoading();
        if (outcome.isDone()) {
            return false;
        }
        PodCandidate early = candidate;
        PodMember started = PodMember.start(early == null ? candidates.call() : early);
        if (!outcome.complete(Optional.of(started))) {
            started.close(); // The JVM has stepped aside meanwhile.
            return false;
        }
        Console.notice(started.summary());
        started.onFatal(fault -> onFatal(started, fault));
        started.onClaimant(() -> {
            threads.create("dunlin-stop", () -> withdraw("the pod's own program needs port 7948"))
                    .start();
            started.onClaimant(() -> {});
        });
        NativeHeap.link().ifPresent(heap -> heap.trimAfterStart(threads));
        return true;
    }

    @Override
    public void claim() {
        if (!outcome.isDone() && isClaimed.compareAndSet(false, true)) {
            try {
                starter.start();
            } catch (OutOfMemoryError e) {
                stepAside(e);
            }
        }
    }

    @Override
    public Optional<PodMember> await() {
        claim();
        await(outcome);
        return member();
    }

    /** An interrupt stays set, and does not end the wait. */
    private void await(Future<?> step) {
        boolean isInterrupted = false;
        while (!step.isDone() && !outcome.isDone()) {
            try {
                var _ = step.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                isInterrupted = true;
            } catch (ExecutionException e) {
                stepAside(e);
            } catch (TimeoutException _) {
                stepAside("the node did not start within " + START_TIMEOUT.toSeconds() + " s");
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Optional<PodMember> member() {
        return outcome.getNow(Optional.empty());
    }

    @Override
    public void whenSettled(Runnable task) {
        if (outcome.isDone()) {
            task.run();
        } else {
            var _ = outcome.thenRun(task).exceptionally(failure -> {
                Console.log(Console.Level.ERROR, "a connection has not got its route", failure);
                return null;
            });
        }
    }

    boolean hasSteppedAside() {
        return hasSteppedAside;
    }

    private void onFatal(PodMember failed, Supervisor.Fault fault) {
        if (!isStrict) {
            try {
                failed.stepAside();
            } catch (IOException e) {
                Console.log(Console.Level.WARN, "cannot close the pairing port", e);
            }
        }
        stepAside("thread " + fault.thread() + " has ended after " + fault.cause());
    }

    /** Stops a member that has started, which frees its port and ends its threads, and then steps aside. */
    private void withdraw(String cause) {
        awaitLoading();
        if (isClaimed.get()) {
            await(outcome);
        }
        member().ifPresent(started ->
                threads.runBounded("stopping the node", () -> stop(started), AgentThreads.STOP_TIMEOUT));
        hasWithdrawn = true;
        stepAside(cause);
    }

    boolean hasWithdrawn() {
        return hasWithdrawn;
    }

    private static void stop(PodMember started) {
        try {
            started.withdraw();
        } catch (IOException e) {
            Console.log(Console.Level.WARN, "cannot stop the node", e);
        }
    }

    void stepAside(Throwable failure) {
        Throwable cause =
                failure instanceof ExecutionException && failure.getCause() != null ? failure.getCause() : failure;
        Console.log(Console.Level.DEBUG, "the agent has failed", cause);
        stepAside(OneLine.of(cause));
    }

    void stepAside(String cause) {
        if (isStrict) {
            try {
                Console.fatal("this pod is strict, but the agent cannot protect it: " + cause);
            } finally {
                // Shutdown hooks could wait for the thread that is opening the first socket, or open sockets
                // themselves.
                Runtime.getRuntime().halt(ExitCode.FAILED);
            }
        }
        if (hasSteppedAside) {
            return;
        }
        hasSteppedAside = true;
        try {
            roster.enter(JvmRoster.Role.ASIDE, cause);
            Console.warn("the agent steps aside, so this JVM's traffic is not encrypted: " + cause);
        } finally {
            PodCandidate unused = candidate;
            if (outcome.complete(Optional.empty()) && unused != null) {
                unused.close();
            }
        }
    }
}
