package io.dunlin.runners.programs;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The shell that leads a task's session, waits for the program and records its exit code. It runs as root, in all of the
 * task's namespaces except its PID namespace. Version 0.2.0 started its programs under an equivalent shell.
 *
 * @param ended completes with the program's exit code
 */
record SessionLeader(ProcessHandle process, ProcessIdentity identity, CompletableFuture<Integer> ended) {
    /** 128 + SIGKILL, as shells report it. */
    static final int KILLED_EXIT_CODE = 137;

    private static final Duration EXIT_POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration LAUNCH_POLL_INTERVAL = Duration.ofMillis(10);

    /** The beginning of the shell's script, in this version and in 0.2.0. */
    private static final String SCRIPT_START = "status=$1;";

    // The shell's command line is: sh -c SCRIPT sh STATUS COMMAND...
    private static final int SCRIPT_ARGUMENT = 2;
    private static final int STATUS_ARGUMENT = 4;

    /** Returns the leader of a session that this JVM has started. */
    static SessionLeader of(Process process, TaskFiles files) throws IOException {
        return new SessionLeader(
                process.toHandle(),
                ProcessIdentity.of(process.toHandle()),
                process.onExit().thenApply(_ -> files.exitCode(process.exitValue())));
    }

    /** Returns the leader that an earlier run of the node has started, or empty if the program has exited. */
    static Optional<ProcessHandle> find(ProcessIdentity started, TaskFiles files) throws IOException {
        Optional<ProcessHandle> found = started.process();
        if (found.isEmpty() && started.isLegacy()) {
            // Earlier versions stored only a start time that shifts when the clock is set.
            Path shell = Path.of(HostCommand.require("sh")).toRealPath();
            found = started.candidate().filter(process -> supervises(process, shell, files));
        }
        return found.filter(process -> isRunning(process, files));
    }

    /** The executable is checked too, because any user can choose the arguments of a set-user-ID program. */
    private static boolean supervises(ProcessHandle process, Path shell, TaskFiles files) {
        List<String> arguments = arguments(process);
        return script(arguments).startsWith(SCRIPT_START)
                && arguments.indexOf(files.status().toString()) == STATUS_ARGUMENT
                && process.info()
                        .command()
                        .filter(path -> path.equals(shell.toString()) || path.equals(shell + " (deleted)"))
                        .isPresent();
    }

    private static String script(List<String> arguments) {
        return arguments.size() > SCRIPT_ARGUMENT ? arguments.get(SCRIPT_ARGUMENT) : "";
    }

    /** The status file also reveals the exit if the orphaned shell is never reaped. */
    private static boolean isRunning(ProcessHandle process, TaskFiles files) {
        return !Files.exists(files.status()) && Processes.mayBeAlive(process);
    }

    /**
     * Returns a leader that is not a child of this JVM. Its exit is polled for, because {@link ProcessHandle#onExit}
     * is slow and can be {@linkplain Processes#mayBeAlive wrong}. The polling ends with the node, whose successor adopts the
     * program again.
     */
    static SessionLeader adopted(Supervisor supervisor, ProcessHandle process, TaskFiles files) throws IOException {
        ProcessIdentity identity = ProcessIdentity.of(process);
        var ended = new CompletableFuture<Integer>();
        supervisor
                .loop("dunlin-adopted-program", Loop.OnFailure.RESTART, () -> {
                    if (!isRunning(process, files)) {
                        ended.complete(files.exitCode(KILLED_EXIT_CODE));
                    }
                    return !completesWithin(ended, EXIT_POLL_INTERVAL) && !supervisor.isClosed();
                })
                .start();
        return new SessionLeader(process, identity, ended);
    }

    long pid() {
        return process.pid();
    }

    /**
     * Waits until the launch has passed the steps that enter the task's namespaces. Until then, the process has those of
     * the host.
     *
     * @return whether the task has a PID namespace
     * @throws IOException if the program has exited, or the launch does not get that far in time
     */
    boolean awaitNamespaces(Duration timeout) throws IOException, InterruptedException {
        for (long polls = timeout.dividedBy(LAUNCH_POLL_INTERVAL); ; polls--) {
            String script = script(arguments(process));
            if (ended.isDone() || !process.isAlive()) {
                throw new IOException("the program has exited");
            }
            boolean hasPidNamespace = script.contains(ProgramLauncher.MOUNT_PROC);
            if (script.startsWith(SCRIPT_START) && (!hasPidNamespace || hasOwnProc())) {
                return hasPidNamespace;
            }
            if (polls <= 0) {
                throw new IOException("the program has not started yet");
            }
            var _ = completesWithin(ended, LAUNCH_POLL_INTERVAL);
        }
    }

    /** A {@code /proc} of another PID namespace lists that namespace's first process, but not this JVM. */
    private boolean hasOwnProc() {
        Path proc = Path.of("/proc", Long.toString(pid()), "root/proc");
        return !Files.exists(proc.resolve("self")) && Files.exists(proc.resolve("1"));
    }

    static boolean completesWithin(CompletableFuture<?> future, Duration limit) throws InterruptedException {
        try {
            var _ = future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // The future's state tells which of the two it was.
        }
        return future.isDone();
    }

    /** Returns a process's command line (proc(5), cmdline). {@link ProcessHandle#info} omits one that is long. */
    private static List<String> arguments(ProcessHandle process) {
        try {
            Path file = Path.of("/proc", Long.toString(process.pid()), "cmdline");
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            return text.isEmpty() ? List.of() : List.of(text.split("\0", -1));
        } catch (IOException e) {
            return List.of(); // The process has exited.
        }
    }
}
