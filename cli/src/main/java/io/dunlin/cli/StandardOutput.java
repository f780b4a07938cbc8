package io.dunlin.cli;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Remembers why a write to standard output has failed, which a {@code PrintWriter} does not reveal. */
final class StandardOutput extends FilterOutputStream {
    private volatile @Nullable IOException failure;

    StandardOutput(OutputStream out) {
        super(out);
    }

    /** Returns whether the reader of a pipe has exited. The JDK reports EPIPE only by its message. */
    static boolean isClosedPipe(IOException failure) {
        // The message depends on the locale, so it is compared with that of a pipe which is known to be closed.
        try {
            Pipe pipe = Pipe.open();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                pipe.source().close();
                var _ = sink.write(ByteBuffer.allocate(1));
                return false;
            }
        } catch (IOException closedPipe) {
            return Objects.equals(closedPipe.getMessage(), failure.getMessage());
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Returns the message for a failed write. A closed pipe is not an error, because its reader has seen enough. */
    Optional<String> error() {
        return Optional.ofNullable(failure)
                .filter(e -> !isClosedPipe(e))
                .map(e -> "cannot write standard output: " + e.getMessage());
    }
}
