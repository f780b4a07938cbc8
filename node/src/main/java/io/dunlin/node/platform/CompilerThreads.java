package io.dunlin.node.platform;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects whether the JVM's optimizing JIT compiler is busy, by reading Linux's /proc. The JVM itself reports only
 * completed compilations, not queued ones.
 *
 * @param tasks the directory that lists the process's threads, normally {@code /proc/self/task}
 */
record CompilerThreads(Path tasks) {
    /** The name of the compiler's threads, truncated to 15 bytes as in proc(5). */
    private static final String OPTIMIZING = "C2 CompilerThre";

    /** Returns whether a compiler thread is running or runnable. Returns false if that cannot be determined. */
    boolean areBusy() {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(tasks)) {
            for (Path task : all) {
                if (isBusy(task)) {
                    return true;
                }
            }
        } catch (IOException e) {
            return false;
        }
        return false;
    }

    private static boolean isBusy(Path task) {
        try {
            // The format is "PID (thread name) STATE ...", where state R means running or runnable.
            String stat = Files.readString(task.resolve("stat"));
            int name = stat.indexOf('(') + 1;
            return stat.startsWith(OPTIMIZING + ") R", name);
        } catch (IOException e) {
            return false; // the thread has exited
        }
    }
}
