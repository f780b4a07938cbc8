package io.dunlin.node.edge.dns;

import io.dunlin.common.host.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Overwrites a small text file without replacing its inode. {@code ip netns exec} bind-mounts the files in
 * {@code /etc/netns} once, so running programs would never see a replacement file.
 *
 * <p>A reader sees either the old or the new contents, at worst followed by blank lines. To achieve this, the file is
 * first padded with blank lines if it must grow. The new contents are then written with a single system call, and any
 * trailing padding is truncated. The file stays valid if the process is killed between these steps.
 */
final class InPlaceWriter {
    private InPlaceWriter() {}

    /** Writes the text to the file, creating it with mode 0600 if necessary. Does not follow symbolic links. */
    static void write(Path file, byte[] text) throws IOException {
        try (var channel = PrivateFiles.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            int before = Math.toIntExact(channel.size());
            if (before > 0 && before < text.length) {
                write(channel, before, blankLines(text.length - before));
            }
            byte[] padded = Arrays.copyOf(text, Math.max(before, text.length));
            Arrays.fill(padded, text.length, padded.length, (byte) '\n');
            write(channel, 0, padded);
            channel.truncate(text.length);
        }
    }

    private static byte[] blankLines(int count) {
        var lines = new byte[count];
        Arrays.fill(lines, (byte) '\n');
        return lines;
    }

    private static void write(FileChannel channel, int at, byte[] bytes) throws IOException {
        var buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) { // One iteration suffices unless the disk is full.
            channel.write(buffer, at + buffer.position());
        }
    }
}
