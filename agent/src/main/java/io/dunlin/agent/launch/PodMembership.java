package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.pod.JvmRoster;
import io.dunlin.agent.pod.Membership;
import io.dunlin.agent.pod.PodCandidate;
import io.dunlin.agent.pod.PodMember;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.threads.Supervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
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
    private volatile boolean hasSteppedAside;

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

    /** Prepares the start, and returns when little is left for the first socket to do. */
    void loadEarly() throws InterruptedException {
        try {
            threads.submit("dunlin-start", () -> {
                        PodCandidate created = candidates.call();
                        candidate = created;
                        created.loadEarly();
                        return created;
                    })
                    .get();
        } catch (ExecutionException e) {
            // A strict JVM that never uses the network may continue. Any other meets the same failure again.
            if (!isStrict) {
                stepAside(e);
            }
        }
    }

    private PodMember start() throws Exception {
        PodCandidate early = candidate;
        PodMember started = PodMember.start(early == null ? candidates.call() : early);
        if (!outcome.complete(Optional.of(started))) {
            started.close(); // The JVM has stepped aside meanwhile.
            return started;
        }
        Console.notice(started.summary());
        started.onFatal(fault -> onFatal(started, fault));
        NativeHeap.link().ifPresent(heap -> heap.trimAfterStart(threads));
        return started;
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
        boolean isInterrupted = false;
        while (!outcome.isDone()) {
            try {
                var _ = outcome.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                isInterrupted = true;
            } catch (TimeoutException | ExecutionException _) {
                stepAside("the node did not start within " + START_TIMEOUT.toSeconds() + " s");
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return member();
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

    /** Steps aside, and also stops a member that has started, because its threads could not work in a sandbox. */
    void withdraw(String cause) {
        stepAside(cause);
        member().ifPresent(started ->
                threads.runBounded("stopping the node", () -> stop(started), AgentThreads.STOP_TIMEOUT));
    }

    private static void stop(PodMember started) {
        try (started) {
            started.stepAside();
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
            announce(roster, cause);
        } finally {
            PodCandidate unused = candidate;
            if (outcome.complete(Optional.empty()) && unused != null) {
                unused.close();
            }
        }
    }

    /** Tells the log and the pod's status that this JVM has stepped aside. */
    static void announce(JvmRoster roster, String cause) {
        roster.enter(JvmRoster.Role.ASIDE, cause);
        Console.warn("the agent steps aside, so this JVM's traffic is not encrypted: " + cause);
    }
}
