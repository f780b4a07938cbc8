package io.dunlin.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the demo's locked directory inside a temporary directory that is shared with other users. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the demo needs Linux")
class HeldDirectoryTest {
    private static final String PREFIX = "dlnd-";
    private static final int OTHER_UID = 54_321;

    @TempDir
    private Path shared;

    /** Creates a directory as a killed demo would leave it. */
    private Path abandoned(String name) throws IOException {
        Path directory = shared.resolve(PREFIX + name);
        Files.createDirectories(directory.resolve("files"));
        Files.createFile(directory.resolve("lock"));
        Files.writeString(directory.resolve("files").resolve("sent"), "bytes");
        return directory;
    }

    private static void give(Path path, int user) throws IOException {
        try {
            Files.setAttribute(path, "unix:uid", user);
        } catch (IOException e) {
            assumeThat(e).as("only root gives files away").isNull();
        }
    }

    @Test
    void findsAndDeletesAnAbandonedDirectory() throws IOException {
        Path dead = abandoned("1");
        Files.createDirectory(shared.resolve("other"));
        assertThat(LockedDirectory.abandoned(shared, PREFIX)).containsExactly(dead);
        LockedDirectory.delete(dead);
        assertThat(shared).isDirectoryNotContaining(path -> path.equals(dead));
        assertThat(LockedDirectory.abandoned(shared.resolve("none"), PREFIX)).isEmpty();
    }

    @Test
    void removesItsOwnWhenItIsClosed() throws IOException {
        try (var first = LockedDirectory.create(shared, PREFIX + 1);
                var second = LockedDirectory.create(shared, PREFIX + 1)) {
            assertThat(second.name()).isEqualTo(first.name() + ".2");
            Files.createDirectory(first.path().resolve("more"));
        }
        assertThat(shared).isEmptyDirectory();
    }

    @Test
    void leavesAnotherUsersDirectoryAlone() throws IOException {
        Path theirs = abandoned("2");
        give(theirs, OTHER_UID);
        assertThat(LockedDirectory.abandoned(shared, PREFIX)).isEmpty();
        assertThatThrownBy(() -> LockedDirectory.delete(theirs))
                .hasMessage("directory " + theirs + " is owned by another user and was not deleted");
        assertThat(theirs.resolve("files").resolve("sent")).hasContent("bytes");
    }

    @Test
    void deletesOtherUsersFilesInItsOwnDirectory() throws IOException {
        Path own = abandoned("3");
        give(own.resolve("files"), OTHER_UID);
        LockedDirectory.delete(own);
        assertThat(shared).isEmptyDirectory();
    }

    @Test
    void followsNoLink() throws IOException {
        Path precious = abandoned("4");
        Path elsewhere = Files.createDirectory(shared.resolve("elsewhere"));
        Path moved = Files.move(precious, elsewhere.resolve("precious"));
        Files.createSymbolicLink(precious, moved);
        assertThat(LockedDirectory.abandoned(shared, PREFIX)).isEmpty();
        assertThatThrownBy(() -> LockedDirectory.delete(precious)).isInstanceOf(IOException.class);

        Path own = abandoned("5");
        Files.createSymbolicLink(own.resolve("files").resolve("link"), moved);
        LockedDirectory.delete(own);
        assertThat(own).doesNotExist();
        assertThat(moved.resolve("files").resolve("sent")).hasContent("bytes");
    }

    /** Opening a FIFO blocks until its other end is opened. */
    @Test
    void aFifoAsLockFileDoesNotBlock() throws IOException, InterruptedException {
        Path lock = abandoned("6").resolve("lock");
        Files.delete(lock);
        assertThat(new ProcessBuilder("mkfifo", lock.toString()).start().waitFor())
                .isZero();
        assertThat(LockedDirectory.abandoned(shared, PREFIX)).isEmpty();
    }
}
