package io.dunlin.links.protocol;

import io.dunlin.links.streams.ByteStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** A stream that reads prepared bytes and records what is written, in pieces of a chosen size. */
final class MemoryStream implements ByteStream {
    final ByteArrayOutputStream written = new ByteArrayOutputStream();

    /** The maximum number of bytes per read. */
    int step = Integer.MAX_VALUE;

    /** The number of bytes that may still be written. */
    int room = Integer.MAX_VALUE;

    private final ByteBuffer input;

    MemoryStream(byte... input) {
        this.input = ByteBuffer.wrap(input);
    }

    @Override
    public int read(ByteBuffer target) {
        if (!input.hasRemaining()) {
            return -1;
        }
        byte[] piece = new byte[Math.min(step, Math.min(input.remaining(), target.remaining()))];
        input.get(piece);
        target.put(piece);
        return piece.length;
    }

    @Override
    public boolean write(ByteBuffer source) {
        byte[] piece = new byte[Math.min(room, source.remaining())];
        source.get(piece);
        written.writeBytes(piece);
        room -= piece.length;
        return !source.hasRemaining();
    }
}
