package io.dunlin.engine.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.GatheringByteChannel;

/** Writes HTTP/1.1 messages to a blocking channel, without buffering. For one thread at a time. */
public final class MessageWriter {
    /** The JDK copies each write to native memory of the same size, and caches that memory. */
    private static final int MAX_WRITE = 64 * 1024;

    private static final byte[] CRLF = {'\r', '\n'};

    private final GatheringByteChannel channel;
    private final ByteBuffer chunkSize = ByteBuffer.allocate(Integer.BYTES * 2 + CRLF.length);
    private final ByteBuffer chunkEnd = ByteBuffer.wrap(CRLF);
    private final ByteBuffer[] chunk = {chunkSize, chunkEnd, chunkEnd};
    private boolean isChunked;

    public MessageWriter(GatheringByteChannel channel) {
        this.channel = channel;
    }

    /** Starts a request. Its body is sent in chunks if the headers say so. */
    public void writeRequest(String method, String target, HttpHeaders headers) throws IOException {
        writeHead(method + " " + target + " HTTP/1.1", headers);
    }

    /** Starts a response. Its body is sent in chunks if the headers say so. */
    public void writeResponse(HttpResponseStatus status, HttpHeaders headers) throws IOException {
        writeHead("HTTP/1.1 " + status.code() + " " + status.reasonPhrase(), headers);
    }

    private void writeHead(String startLine, HttpHeaders headers) throws IOException {
        var head = new StringBuilder(startLine).append("\r\n");
        headers.forEach(header -> head.append(header.getKey())
                .append(": ")
                .append(header.getValue())
                .append("\r\n"));
        isChunked = false;
        write(ByteBuffer.wrap(head.append("\r\n").toString().getBytes(ISO_8859_1)));
        isChunked = headers.contains(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED, true);
    }

    /** Writes a part of the body, or bytes of the protocol to which the connection was upgraded. */
    public void write(ByteBuffer part) throws IOException {
        int end = part.limit();
        while (part.position() < end) {
            part.limit(Math.min(end, part.position() + MAX_WRITE));
            if (isChunked) {
                writeChunk(part);
            } else {
                channel.write(part);
            }
        }
    }

    /** Ends the body. */
    public void end() throws IOException {
        if (isChunked) {
            writeChunk(ByteBuffer.allocate(0));
            isChunked = false;
        }
    }

    private void writeChunk(ByteBuffer part) throws IOException {
        int size = part.remaining();
        chunkSize.clear();
        for (int shift = (Integer.SIZE - 1 - Integer.numberOfLeadingZeros(size | 1)) / 4 * 4; shift >= 0; shift -= 4) {
            chunkSize.put((byte) Character.forDigit((size >> shift) & 0xf, 16));
        }
        chunkSize.put(CRLF).flip();
        chunk[1] = part;
        chunkEnd.clear();
        while (chunkEnd.hasRemaining()) {
            channel.write(chunk);
        }
    }
}
