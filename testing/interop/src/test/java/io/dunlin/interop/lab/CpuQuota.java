package io.dunlin.interop.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A control group of version 1 or 2 that limits CPU time, as a container's does. */
public final class CpuQuota implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final boolean IS_VERSION_2 = Files.exists(ROOT.resolve("cgroup.controllers"));
    private static final int PERIOD_MICROS = 100_000;

    private final Path group;
    private final Path quota;

    public CpuQuota() throws IOException {
        group = Files.createTempDirectory(IS_VERSION_2 ? ROOT : ROOT.resolve("cpu"), "dlt");
        quota = group.resolve(IS_VERSION_2 ? "cpu.max" : "cpu.cfs_quota_us");
    }

    /** Returns the reason why no quota can be set here, if there is one. */
    public static Optional<String> obstacle() {
        try (var trial = new CpuQuota()) {
            return Files.exists(trial.quota) ? Optional.empty() : Optional.of("the cpu controller is not delegated");
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    public void limit(long pid, int percentOfCore) throws IOException {
        Files.writeString(quota, Integer.toString(PERIOD_MICROS / 100 * percentOfCore));
        Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
    }

    public void lift() throws IOException {
        Files.writeString(quota, IS_VERSION_2 ? "max" : "-1");
    }

    /** Removes the group, whose process must have ended. */
    @Override
    public void close() throws IOException {
        Files.delete(group);
    }
}
