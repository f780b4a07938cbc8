package com.example.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.netty.channel.epoll.Epoll;
import io.netty.util.Version;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * A gRPC server and client, once on the Netty of the class path and once on gRPC's shaded copy. For each host name on
 * the standard input, it sends the text of its argument to that host's servers.
 */
public final class EchoPeer {
    private static final int PLAIN_PORT = 8011;
    private static final int SHADED_PORT = 8012;
    private static final int REPETITIONS = 40_000;

    private static final MethodDescriptor<String, String> ECHO = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Example/Echo")
            .build();

    private EchoPeer() {}

    public static void main(String[] arguments) throws IOException {
        ServerServiceDefinition service = ServerServiceDefinition.builder("Example")
                .addMethod(ECHO, ServerCalls.asyncUnaryCall((request, response) -> {
                    response.onNext(request);
                    response.onCompleted();
                }))
                .build();
        NettyServerBuilder.forPort(PLAIN_PORT).addService(service).build().start();
        io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder.forPort(SHADED_PORT)
                .addService(service)
                .build()
                .start();
        System.out.println("epoll: plain " + Epoll.isAvailable() + ", shaded "
                + io.grpc.netty.shaded.io.netty.channel.epoll.Epoll.isAvailable());
        System.out.println("listening with Netty "
                + Version.identify().get("netty-transport-native-epoll").artifactVersion());

        String body = arguments[0].repeat(REPETITIONS);
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String host = input.readLine(); host != null; host = input.readLine()) {
            System.out.println("plain: " + call(NettyChannelBuilder.forAddress(host, PLAIN_PORT), body));
            System.out.println("shaded: "
                    + call(io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder.forAddress(host, SHADED_PORT), body));
        }
    }

    private static String call(ManagedChannelBuilder<?> builder, String body) {
        ManagedChannel channel = builder.usePlaintext().build();
        try {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS);
            return ClientCalls.blockingUnaryCall(channel, ECHO, options, body).equals(body) ? "echoed" : "corrupted";
        } finally {
            channel.shutdown();
        }
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
