package io.dunlin.engine.proxy;

import io.dunlin.docker.engine.EngineVersions;
import io.dunlin.engine.wire.MessageReader;
import io.dunlin.engine.wire.MessageWriter;
import io.netty.handler.codec.http.HttpResponse;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.SocketChannel;

/**
 * A connection to the host's engine that carries one request. One thread may write the request while another reads the
 * response.
 */
public final class EngineConnection implements Closeable {
    private final SocketChannel channel;
    private final MessageReader reader;
    private final MessageWriter writer;
    private final EngineVersions versions;

    EngineConnection(SocketChannel channel, String method, EngineVersions versions) {
        this.channel = channel;
        this.reader = MessageReader.ofResponses(channel, method);
        this.writer = new MessageWriter(channel);
        this.versions = versions;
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
                versions.observe(response.status().code(), response.headers().get(EngineVersions.HEADER));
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
