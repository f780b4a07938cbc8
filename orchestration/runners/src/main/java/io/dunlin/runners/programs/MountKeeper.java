package io.dunlin.runners.programs;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.runners.programs.ProgramSandbox.Mount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps a task's own files mounted over the host's, until its program exits or its node closes.
 * When the host replaces a file, as DHCP
 * clients do with resolv.conf, Linux removes the mounts on it in all other namespaces (mount_namespaces(7)).
 */
final class MountKeeper {
    private static final PrintableLog LOG = PrintableLog.of(MountKeeper.class);
    private static final ReplacedFiles HOST_FILES = new ReplacedFiles();

    /** Bounds the delay after a failure, and after a change that is not watched, such as a replaced directory. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    private static final int MOUNT_POINT_COLUMN = 4;

    private final Supervisor supervisor;
    private final String task;
    private final SessionLeader leader;
    private final Supplier<List<Mount>> mounts;
    private final Flag changes = new Flag();
    private final Runnable listener = changes::set;
    private boolean isFailing;

    private MountKeeper(Supervisor supervisor, String task, SessionLeader leader, Supplier<List<Mount>> mounts) {
        this.supervisor = supervisor;
        this.task = task;
        this.leader = leader;
        this.mounts = mounts;
    }

    static void start(Supervisor supervisor, String task, SessionLeader leader, Supplier<List<Mount>> mounts) {
        var keeper = new MountKeeper(supervisor, task, leader, mounts);
        var _ = leader.ended().whenComplete((_, _) -> keeper.listener.run());
        supervisor
                .loop("dunlin-task-mounts", Loop.OnFailure.RESTART, keeper::step)
                .onExit(keeper::stopWatching)
                .start();
    }

    private boolean step() throws InterruptedException {
        if (leader.ended().isDone() || supervisor.isClosed()) {
            return false;
        }
        check();
        changes.awaitAndClear(CHECK_INTERVAL.toNanos());
        return true;
    }

    private void stopWatching() {
        try {
            HOST_FILES.remove(listener);
        } catch (IOException e) {
            LOG.warn("cannot stop watching the host's files: {}", e.getMessage());
        }
    }

    private void check() throws InterruptedException {
        try {
            List<Mount> wanted = mounts.get();
            try {
                for (Mount mount : wanted) {
                    HOST_FILES.watch(supervisor, Path.of(mount.target()), listener);
                }
            } finally {
                restore(wanted); // Without a watch, the periodic check still does its work.
            }
            isFailing = false;
        } catch (IOException e) {
            // Every step fails while the program is exiting, which is no problem.
            if (!SessionLeader.completesWithin(leader.ended(), Duration.ofSeconds(1)) && !isFailing) {
                isFailing = true;
                LOG.warn("cannot keep the resolver files of task {} mounted, and will retry: {}", task, e.getMessage());
            }
        }
    }

    private void restore(List<Mount> wanted) throws IOException, InterruptedException {
        boolean hasPidNamespace = leader.awaitNamespaces(CHECK_INTERVAL);
        Path table = Path.of("/proc", Long.toString(leader.pid()), "mountinfo");
        List<String> mounted = Files.readAllLines(table, StandardCharsets.ISO_8859_1).stream()
                .map(line -> line.split(" ", -1)[MOUNT_POINT_COLUMN])
                .toList();
        for (Mount mount : wanted) {
            Path target = Path.of(mount.target());
            if (Files.exists(target) && !mounted.contains(target.toRealPath().toString())) {
                ProgramLauncher.mount(leader.identity(), hasPidNamespace, mount);
            }
        }
    }
}
