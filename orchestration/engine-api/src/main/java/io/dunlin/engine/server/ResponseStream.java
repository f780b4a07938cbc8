package io.dunlin.engine.server;

import io.dunlin.engine.http.Response;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Sends a streamed answer. If its body fails, the last chunk is not sent, so the client sees that it is incomplete. */
final class ResponseStream {
    private final Client client;
    private final Response.Streamed response;

    ResponseStream(Client client, Response.Streamed response) {
        this.client = client;
        this.response = response;
    }

    void send(LongRequests.Slot slot) throws IOException {
        HttpHeaders headers = new DefaultHttpHeaders().set("Content-Type", response.contentType());
        if (client.isHttp11()) {
            headers.set("Transfer-Encoding", "chunked");
        }
        try {
            client.sendHead(HttpResponseStatus.OK, headers);
        } catch (IOException e) {
            abandon();
            throw e;
        }
        client.readInBackground(() -> cancelOnDisconnect(slot));
        var out = new BufferedOutputStream(new Chunks());
        try {
            response.body().writeTo(out);
        } catch (InterruptedException e) {
            throw new InterruptedIOException("the stream was cancelled");
        }
        out.flush();
        client.writer().end();
    }

    /** Like Docker, this takes the end of the client's input for a disconnection. */
    private void cancelOnDisconnect(LongRequests.Slot slot) {
        try {
            while (client.reader().readPart() != null) {
                // The handler did not want the body.
            }
            if (client.reader().awaitInput()) {
                return; // the next request has begun
            }
        } catch (IOException e) {
            // The connection is broken, which also ends the stream.
        }
        slot.cancel();
    }

    /** Runs the body as if the client had already gone, so that it releases what its handler opened. */
    void abandon() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        Thread.currentThread().interrupt();
        try {
            response.body().writeTo(closed);
        } catch (IOException | InterruptedException e) {
            // This is how a body ends without a client.
        } finally {
            Thread.interrupted();
        }
    }

    private final class Chunks extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            client.writer().write(ByteBuffer.wrap(bytes, offset, length));
        }
    }
}
