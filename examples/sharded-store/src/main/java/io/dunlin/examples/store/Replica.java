package io.dunlin.examples.store;

import io.dunlin.grpc.OverlayGrpc;
import io.dunlin.overlay.Overlay;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Keeps some shards in memory, and publishes their numbers. Any member may read, but only the service "app" may write. */
public final class Replica {
    private final Map<Integer, Map<String, String>> shards = new ConcurrentHashMap<>();
    private final Overlay overlay;
    private final OverlayGrpc grpc;
    private final Server server;

    public Replica(Overlay.Builder settings) throws IOException {
        overlay = settings.service(Store.SERVICE)
                .readyWhen(() -> !shards.isEmpty())
                .start();
        grpc = OverlayGrpc.of(overlay);
        var service = ServerServiceDefinition.builder(Store.SERVICE)
                .addMethod(Store.GET, ServerCalls.asyncUnaryCall((key, reply) -> serve(key, null, reply)))
                .addMethod(Store.PUT, ServerCalls.asyncUnaryCall(this::put));
        server = grpc.server(Store.PORT).addService(service.build()).build().start();
    }

    /** Begins to serve more shards, which are empty. */
    public synchronized void own(int... numbers) {
        for (int number : numbers) {
            shards.putIfAbsent(number, new ConcurrentHashMap<>());
        }
        overlay.setMetadata(
                Map.of("shards", shards.keySet().stream().map(String::valueOf).collect(Collectors.joining(","))));
    }

    private void put(String request, StreamObserver<String> reply) {
        String[] pair = request.split("=", 2);
        if (OverlayGrpc.caller().filter(caller -> caller.isService("app")).isEmpty()) {
            reply.onError(Status.PERMISSION_DENIED.asException());
        } else {
            serve(pair[0], pair[1], reply);
        }
    }

    private void serve(String key, String newValue, StreamObserver<String> reply) {
        Map<String, String> shard = shards.get(Store.shardOf(key));
        if (shard == null) {
            reply.onError(Status.FAILED_PRECONDITION
                    .withDescription("not the owner of " + key)
                    .asException());
            return;
        }
        if (newValue != null) {
            shard.put(key, newValue);
        }
        reply.onNext(shard.getOrDefault(key, ""));
        reply.onCompleted();
    }

    /** Leaves the service, finishes the open calls, and then leaves the cluster. */
    public void stop() throws IOException, InterruptedException {
        try (overlay;
                grpc) {
            overlay.drain();
            server.shutdown().awaitTermination();
        }
    }
}
