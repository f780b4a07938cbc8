package io.dunlin.node.state.security;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.Problem;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.CRC32;

/**
 * Applies the changes of a secret file, and reports a file that cannot be applied.
 *
 * <p>It compares contents, because platforms replace a secret by swapping a symbolic link somewhere in its path. A change
 * counts only when two polls in a row have seen it, because the beginning of a half-written key can be a valid key.
 */
public abstract class FollowedFile implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(FollowedFile.class);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** More than a valid file has. */
    private static final int MAX_BYTES = 8192;

    private static final long UNREADABLE = -1;

    protected final Path file;
    final String subject;
    private volatile Consumer<String> report;
    private final Flag closed = new Flag();
    private volatile List<Problem> problems = List.of();

    // The checksums of the contents, guarded by this. The first polls apply the file, which may have changed already.
    private OptionalLong seen = OptionalLong.empty();
    private OptionalLong applied = OptionalLong.empty();

    protected FollowedFile(String kind, Path file, Consumer<String> report) {
        this.file = file;
        this.subject = kind + " " + file;
        this.report = report;
    }

    /**
     * Reads the file and applies it. Returns a description of the change, or empty if the secret is the same.
     *
     * @throws IllegalArgumentException if the file is unusable, in which case nothing has changed
     */
    protected abstract Optional<String> apply();

    /** Replaces the listener for the changes. */
    public final void reportTo(Consumer<String> listener) {
        report = listener;
    }

    /** Follows the file until this is closed. */
    public final void start(Supervisor supervisor) {
        supervisor
                .loop("dunlin-secret-file", Loop.OnFailure.RESTART, this::step)
                .start();
    }

    private boolean step() throws InterruptedException {
        var _ = closed.await(POLL_NANOS);
        synchronized (this) {
            boolean isOpen = !closed.isSet();
            if (isOpen) {
                poll();
            }
            return isOpen;
        }
    }

    /** Looks at the file once. */
    public synchronized void poll() {
        OptionalLong previous = seen;
        seen = OptionalLong.of(checksum());
        if (!seen.equals(previous) || (seen.equals(applied) && problems.isEmpty())) {
            return;
        }
        var _ = tryToApply();
    }

    /** Applies the file without waiting for a second poll, because a user says that it is complete. Returns the change. */
    public final synchronized Optional<String> reload() {
        seen = OptionalLong.of(checksum());
        return closed.isSet() ? Optional.empty() : tryToApply();
    }

    private Optional<String> tryToApply() {
        Optional<String> change;
        try {
            change = apply().map(detail -> subject + " has changed: " + detail);
        } catch (IllegalArgumentException e) {
            fail(e.getMessage() + "; its previous contents stay in use");
            return Optional.empty();
        }
        applied = seen;
        problems = List.of();
        change.ifPresent(report);
        return change;
    }

    private long checksum() {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] contents = in.readNBytes(MAX_BYTES);
            var checksum = new CRC32();
            checksum.update(contents);
            Arrays.fill(contents, (byte) 0);
            return checksum.getValue();
        } catch (IOException _) {
            return UNREADABLE; // Applying the file reports why.
        }
    }

    private void fail(String detail) {
        List<Problem> current = List.of(new Problem(Problem.ERROR, subject, detail));
        if (!current.equals(problems)) {
            problems = current;
            LOG.warn("{}", detail);
        }
    }

    /** Returns why the secret in use differs from the file. */
    public List<Problem> problems() {
        return problems;
    }

    /** Waits for a running poll, so that the caller can then wipe the secret. */
    @Override
    public final synchronized void close() {
        closed.set();
    }
}
