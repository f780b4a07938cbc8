package io.dunlin.common.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs on every operating system. */
class PrivateFilesTest {
    private static final byte[] OLD = {1, 2};
    private static final byte[] NEW = {3};

    @TempDir
    private Path directory;

    @Test
    void onlyTheOwnerHasAccess() throws IOException {
        Path state = directory.resolve("a/b");
        Path file = directory.resolve("key");
        PrivateFiles.createDirectories(state);
        PrivateFiles.create(file, OLD);

        assertPrivate(state, "rwx------");
        assertPrivate(file, "rw-------");
        assertThat(PrivateFiles.excessiveMode(file)).isEmpty();
    }

    @Test
    void aReplacementIgnoresWhatACrashLeftBehind() throws IOException {
        Path file = Files.write(directory.resolve("ring"), OLD);
        Path leftover = Files.write(directory.resolve("ring.new"), OLD);

        PrivateFiles.replace(file, List.of(NEW, NEW).iterator());

        assertThat(file).hasBinaryContent(new byte[] {3, 3});
        assertPrivate(file, "rw-------");
        assertThat(leftover).doesNotExist();
    }

    @Test
    void aFailedWriteKeepsTheOldContentAndLeavesNoPartialFile() throws IOException {
        Path file = Files.write(directory.resolve("ring"), OLD);

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> PrivateFiles.replace(file, List.of(NEW).iterator()))
                    .isInstanceOf(ClosedByInterruptException.class);
        } finally {
            Thread.interrupted();
        }

        assertThat(file).hasBinaryContent(OLD);
        assertThat(directory.resolve("ring.new")).doesNotExist();
    }

    @Test
    void creatingNeverTouchesAnExistingFile() throws IOException {
        Path file = Files.write(directory.resolve("key"), OLD);

        assertThatThrownBy(() -> PrivateFiles.create(file, NEW)).isInstanceOf(FileAlreadyExistsException.class);

        assertThat(file).hasBinaryContent(OLD);
    }

    private static void assertPrivate(Path path, String mode) throws IOException {
        if (PrivateFiles.isPosix(path)) {
            assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString(mode));
        } else {
            var view = Objects.requireNonNull(Files.getFileAttributeView(path, AclFileAttributeView.class));
            assertThat(view.getAcl())
                    .extracting(AclEntry::principal)
                    .filteredOn(user -> !user.getName().equals("NT AUTHORITY\\SYSTEM")) // Wine always adds it.
                    .containsOnly(view.getOwner());
        }
    }
}
