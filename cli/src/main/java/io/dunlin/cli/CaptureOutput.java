package io.dunlin.cli;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dunlin.cli.output.Terminal;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.overlay.input.BadInput;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The unbuffered destination of {@code overlay-node capture}: a file, a named pipe or standard output. */
final class CaptureOutput extends OutputStream {
    private static final Path STANDARD_OUTPUT = Path.of("-");

    private final OutputStream out;
    private final String name;

    /** Signals that the program at the other end of a pipe has exited, which is a normal end of a live capture. */
    static final class ReaderExitedException extends IOException {
        private static final long serialVersionUID = 1;

        ReaderExitedException(String name, IOException cause) {
            super("the reader of " + name + " has exited", cause);
        }
    }

    private CaptureOutput(OutputStream out, String name) {
        this.out = out;
        this.name = name;
    }

    /** Rejects a terminal, which would interpret the packets' contents as escape sequences. */
    static void requireNoTerminal(Path file) {
        if (file.equals(STANDARD_OUTPUT) && Terminal.detect() != Terminal.NONE) {
            throw new BadInput("standard output is a terminal, and a capture is binary:"
                    + " use -w FILE, or pipe it into \"tshark -r -\"");
        }
    }

    /** Opens the destination. A new file is readable only by its owner, because it holds unencrypted traffic. */
    static CaptureOutput open(Path file) throws IOException {
        if (file.equals(STANDARD_OUTPUT)) {
            return new CaptureOutput(new FileOutputStream(FileDescriptor.out), "standard output");
        }
        try {
            var channel = PrivateFiles.open(file, CREATE, TRUNCATE_EXISTING, WRITE);
            return new CaptureOutput(Channels.newOutputStream(channel), file.toString());
        } catch (NoSuchFileException e) {
            throw new BadInput("cannot write " + file + ": its directory does not exist", e);
        } catch (AccessDeniedException e) {
            throw new BadInput("cannot write " + file + ": permission denied", e);
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            if (StandardOutput.isClosedPipe(e)) {
                throw new ReaderExitedException(name, e);
            }
            throw new IOException("cannot write " + name + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
