package io.dunlin.node.platform;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Observes the JVM's optimizing compiler through Linux's /proc, because the JVM reports only what it has compiled and
 * not what is queued.
 */
final class CompilerThreads {
    /** The name of the compiler's threads, truncated to 15 bytes as in proc(5). */
    private static final String OPTIMIZING = "C2 CompilerThre";

    private final Path tasks;

    /** @param tasks the directory of the process's threads, {@code /proc/self/task} */
    CompilerThreads(Path tasks) {
        this.tasks = tasks;
    }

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
            String stat = Files.readString(task.resolve("stat")); // "123 (name) R …"
            int name = stat.indexOf('(') + 1;
            return stat.startsWith(OPTIMIZING + ") R", name);
        } catch (IOException e) {
            return false; // the thread has exited
        }
    }
}
