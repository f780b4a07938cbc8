package io.dunlin.common.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A body of known length, or of chunks. A read never waits for the next chunk while it has bytes to return. */
final class FramedBody extends InputStream {
    private static final int MAX_LINE_BYTES = 8192;
    private static final Pattern CHUNK_SIZE = Pattern.compile("(\\p{XDigit}{1,15})[ \\t]*(?:;.*)?");

    private final InputStream in;
    private boolean hasMoreChunks;
    private boolean isFirstChunk = true;
    private long remaining;

    private FramedBody(InputStream in, boolean isChunked, long length) {
        this.in = in;
        this.hasMoreChunks = isChunked;
        this.remaining = length;
    }

    static FramedBody ofLength(InputStream in, long length) {
        return new FramedBody(in, false, length);
    }

    static FramedBody ofChunks(InputStream in) {
        return new FramedBody(in, true, 0);
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (remaining == 0 && hasMoreChunks) {
            beginChunk();
        }
        if (remaining == 0) {
            return -1;
        }
        int count = in.read(buffer, offset, (int) Math.min(length, remaining));
        if (count < 0) {
            throw HttpHead.endedEarly();
        }
        remaining -= count;
        return count;
    }

    private void beginChunk() throws IOException {
        if (!isFirstChunk && !HttpHead.readLine(in::read, MAX_LINE_BYTES).isEmpty()) {
            throw new ProtocolException("expected a line break after an HTTP chunk");
        }
        isFirstChunk = false;
        Matcher size = CHUNK_SIZE.matcher(HttpHead.readLine(in::read, MAX_LINE_BYTES));
        if (!size.matches()) {
            throw new ProtocolException("expected the size of an HTTP chunk");
        }
        remaining = Long.parseLong(size.group(1), 16);
        hasMoreChunks = remaining > 0;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
