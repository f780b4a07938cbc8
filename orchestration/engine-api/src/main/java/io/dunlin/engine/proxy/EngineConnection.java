package io.dunlin.engine.proxy;

import io.dunlin.engine.wire.MessageReader;
import io.dunlin.engine.wire.MessageWriter;
import io.netty.handler.codec.http.HttpResponse;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;

/**
 * A connection to the host's engine that carries one request. One thread may write the request while another reads the
 * response.
 */
public final class EngineConnection implements Closeable {
    private final SocketChannel channel;
    private final MessageReader reader;
    private final MessageWriter writer;
    private final Consumer<HttpResponse> observer;

    EngineConnection(SocketChannel channel, String method, Consumer<HttpResponse> observer) {
        this.channel = channel;
        this.reader = MessageReader.ofResponses(channel, method);
        this.writer = new MessageWriter(channel);
        this.observer = observer;
    }

    public MessageWriter writer() {
        return writer;
    }

    public MessageReader reader() {
        return reader;
    }

    /** Reads the head of the response, and skips interim responses other than an upgrade. */
    public HttpResponse readResponse() throws IOException {
        while (reader.readHead() instanceof HttpResponse response) {
            if (response.status().code() >= 200 || response.status().code() == 101) {
                observer.accept(response);
                return response;
            }
        }
        throw new EOFException("the connection was closed");
    }

    /** Tells the engine that nothing more will be sent. */
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
