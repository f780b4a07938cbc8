package io.dunlin.examples.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.grpc.OverlayGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A client of the store. Its messages are text, so that the example needs no generated code. */
public record Store(Channel channel) {
    static final String SERVICE = "store";
    static final int PORT = 9090;
    static final int SHARDS = 16;
    static final MethodDescriptor<String, String> GET = method("Get");
    static final MethodDescriptor<String, String> PUT = method("Put");

    public String get(String key) {
        return call(GET, key, key);
    }

    public void put(String key, String value) {
        call(PUT, key, key + "=" + value);
    }

    /** Calls the replica that has published the key's shard, and waits for one if there is none. */
    private String call(MethodDescriptor<String, String> method, String key, String request) {
        String shard = String.valueOf(shardOf(key));
        CallOptions options = CallOptions.DEFAULT
                .withOption(
                        OverlayGrpc.ONLY,
                        member -> List.of(member.metadata()
                                        .getOrDefault("shards", "")
                                        .split(","))
                                .contains(shard))
                .withWaitForReady()
                .withDeadlineAfter(30, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(channel, method, options, request);
    }

    static int shardOf(String key) {
        return Math.floorMod(key.hashCode(), SHARDS);
    }

    private static MethodDescriptor<String, String> method(String name) {
        return MethodDescriptor.newBuilder(new Text(), new Text())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(SERVICE + "/" + name)
                .build();
    }

    private record Text() implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String text) {
            return new ByteArrayInputStream(text.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream bytes) {
            try {
                return new String(bytes.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
