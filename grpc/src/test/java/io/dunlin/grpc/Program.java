package io.dunlin.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.node.Caller;
import io.dunlin.overlay.Overlay;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A program whose server answers each call with its own name, and notes its callers. */
final class Program {
    static final int PORT = 9090;

    private static final MethodDescriptor<String, String> NAME = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test/Name")
            .build();

    final Overlay overlay;
    final OverlayGrpc grpc;
    final Server server;
    final Set<String> callers = ConcurrentHashMap.newKeySet();

    Program(Overlay.Builder settings) throws IOException {
        overlay = settings.start();
        grpc = OverlayGrpc.of(overlay);
        var service = ServerServiceDefinition.builder("test").addMethod(NAME, ServerCalls.asyncUnaryCall((_, reply) -> {
            note("handler");
            reply.onNext(overlay.node().name());
            reply.onCompleted();
        }));
        server = grpc.server(PORT)
                .addService(service.build())
                .intercept(new Noting())
                .build()
                .start();
    }

    static String call(Channel channel, CallOptions options) {
        return ClientCalls.blockingUnaryCall(channel, NAME, options, "");
    }

    private void note(String place) {
        callers.add(place + " " + OverlayGrpc.caller().map(Caller::endpoint).orElse("unknown"));
    }

    /** Stops in the order that the manual gives. */
    void stop() throws IOException, InterruptedException {
        try (overlay;
                grpc) {
            overlay.drain();
            server.shutdown().awaitTermination();
        }
    }

    private final class Noting implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            note("interceptor");
            return next.startCall(call, headers);
        }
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
