package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One execution of a task on a {@link SimulatedHost}. Its specification names its behavior. */
final class SimulatedProcess {
    /** The host on which {@link Behavior#FAILS_ON_ONE_HOST} fails. */
    private static final String BAD_HOST = "h1";

    final String task;
    final String service;
    final String slot;
    final String version;
    final Behavior behavior;
    final SimulatedHost host;

    private final Lockstep time;
    private final long readyAt;
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

    /** Every bad behavior shows within three seconds of being ready, and so within the monitor period. */
    enum Behavior {
        GOOD,
        COMPLETES,
        FAILS_ON_ONE_HOST,
        CRASHES,
        CANNOT_START,
        NEVER_LISTENS,
        NEVER_HEALTHY,
        TURNS_UNHEALTHY;

        boolean isBad() {
            return compareTo(CRASHES) >= 0;
        }

        TaskSpec spec(int version) {
            TaskSpec spec = TaskSpec.program(name(), "v" + version).stop(null, Duration.ofSeconds(2));
            return this != NEVER_HEALTHY && this != TURNS_UNHEALTHY
                    ? spec
                    : spec.set(TaskOption.HEALTH_CMD, List.of("check"))
                            .set(TaskOption.HEALTH_INTERVAL, Duration.ofSeconds(1))
                            .set(TaskOption.HEALTH_RETRIES, 2);
        }

        static Behavior of(TaskSpec spec) {
            return valueOf(spec.command().getFirst());
        }
    }

    /**
     * Starts the process.
     *
     * @throws IOException if its behavior is not to start on this host
     */
    SimulatedProcess(Lockstep time, SimulatedHost host, TaskOrder order) throws IOException {
        this.time = time;
        this.host = host;
        this.task = order.id();
        this.service = order.service();
        this.slot = order.slot() == 0 ? host.name : Integer.toString(order.slot());
        this.version = String.join(" ", order.spec().command());
        this.behavior = Behavior.of(order.spec());
        this.readyAt = time.now() + (time.random.nextInt(4) == 0 ? time.random.nextInt(300) : 0);
        if (behavior == Behavior.CANNOT_START || behavior == Behavior.FAILS_ON_ONE_HOST && host.name.equals(BAD_HOST)) {
            throw new IOException("no such program");
        }
        if (behavior == Behavior.CRASHES) {
            time.after(time.random.nextInt(3000), () -> exit(1));
        } else if (behavior == Behavior.COMPLETES) {
            time.after(time.random.nextInt(20_000), () -> exit(0));
        }
    }

    boolean isAlive() {
        return !exitCode.isDone();
    }

    boolean isHealthy() {
        return isAlive() && !behavior.isBad() && time.now() >= readyAt;
    }

    void exit(int code) {
        exitCode.complete(code);
    }

    @Override
    public String toString() {
        return service + "." + slot + " " + task.substring(0, 6) + " (" + version + ") on " + host.name;
    }

    /** Fails if the process cannot be controlled, because its agent has died or the container engine is down. */
    interface Access {
        void require() throws IOException;
    }

    /** Returns an agent's handle on this process. */
    RunningTask handle(Access access) {
        return new RunningTask() {
            @Override
            public String endpoint() {
                return task;
            }

            @Override
            public CompletableFuture<Integer> ended() {
                return exitCode.copy();
            }

            @Override
            public boolean listens(Set<Integer> ports) {
                return isAlive() && behavior != Behavior.NEVER_LISTENS && time.now() >= readyAt;
            }

            @Override
            public ProbeResult probe(List<String> command, Duration timeout) throws IOException {
                access.require();
                return new ProbeResult(behavior == Behavior.TURNS_UNHEALTHY && time.now() < readyAt + 1200, "");
            }

            @Override
            public void end(Duration grace) throws IOException {
                access.require();
                try {
                    if (isAlive()) {
                        time.sleep(Duration.ofMillis(time.random.nextInt(1000)));
                    }
                } catch (InterruptedException e) {
                    throw (IOException) new InterruptedIOException().initCause(e);
                }
                access.require();
                exit(143);
                host.processes.remove(SimulatedProcess.this);
            }
        };
    }
}
