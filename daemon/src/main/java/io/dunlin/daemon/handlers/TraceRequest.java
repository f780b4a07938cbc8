package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;

/** The ways of the next packets, a line each as they come, and a last one that says so. The node's worker is never held up by a slow client. */
record TraceRequest(OverlayNode node) implements Request {
    private static final int MOST_PACKETS = 10_000;

    @Override
    public String name() {
        return "trace";
    }

    @Override
    public String form() {
        return "{\"ask\":\"trace\",\"packets\":N}";
    }

    @Override
    public boolean isStream() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        int packets = request.path("packets").asInt(0);
        if (packets < 1 || packets > MOST_PACKETS) {
            throw new BadInput("packets " + request.path("packets") + ": allowed are 1 to " + MOST_PACKETS);
        }
        return client -> send(packets, client);
    }

    /** Returns when the last packet has been written, or the client is gone. */
    private void send(int packets, Client client) throws IOException {
        // Room for every line there will be, so that the worker neither waits nor drops one.
        var waiting = new ArrayBlockingQueue<String>(packets);
        var sender = Thread.currentThread();
        var watch = Thread.ofVirtual().start(() -> {
            client.awaitItsEnd();
            sender.interrupt();
        });
        node.trace(packets, waiting::offer);
        try {
            for (int i = 0; i < packets; i++) {
                client.send(Map.of("line", waiting.take()));
            }
            client.send(Map.of("end", true));
        } catch (InterruptedException e) {
            throw new IOException("the reader is gone", e);
        } finally {
            watch.interrupt();
        }
    }
}
