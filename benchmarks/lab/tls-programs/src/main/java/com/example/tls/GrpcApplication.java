package com.example.tls;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Unary echo calls on one channel, with gRPC's default executors. */
final class GrpcApplication implements Application {
    private static final int CONCURRENCY = 32;
    private static final byte[] MESSAGE = new byte[1000];
    private static final MethodDescriptor<byte[], byte[]> ECHO = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Lab/Echo")
            .build();

    private final String host;
    private final int port;
    private ManagedChannel channel;

    GrpcApplication(String host, int port) {
        this.host = host;
        this.port = port;
    }

    @Override
    public void serve() throws Exception {
        var server = NettyServerBuilder.forPort(port)
                .addService(ServerServiceDefinition.builder("Lab")
                        .addMethod(ECHO, ServerCalls.asyncUnaryCall((request, response) -> {
                            response.onNext(request);
                            response.onCompleted();
                        }))
                        .build());
        if (Security.IS_TLS) {
            server.sslContext(context(SslContextBuilder.forServer(Security.keys())));
        }
        server.build().start();
    }

    @Override
    public void connect() throws Exception {
        var builder = NettyChannelBuilder.forAddress(host, port);
        if (Security.IS_TLS) {
            builder.sslContext(context(SslContextBuilder.forClient().trustManager(Security.trust())));
        } else {
            builder.usePlaintext();
        }
        channel = builder.build();
    }

    private static SslContext context(SslContextBuilder builder) throws IOException {
        return GrpcSslContexts.configure(builder, SslProvider.JDK)
                .ciphers(List.of(Security.CIPHER_SUITE))
                .build();
    }

    @Override
    public double measure(String load, double seconds) throws Exception {
        return ClosedLoop.measure(load.equals("grpc-serial") ? 1 : CONCURRENCY, seconds, this::call);
    }

    private void call(ClosedLoop loop) {
        ClientCalls.asyncUnaryCall(channel.newCall(ECHO, CallOptions.DEFAULT), MESSAGE, new StreamObserver<>() {
            @Override
            public void onNext(byte[] response) {
                if (response.length != MESSAGE.length) {
                    loop.failed(new IOException("The echo has " + response.length + " bytes"));
                }
            }

            @Override
            public void onError(Throwable failure) {
                loop.failed(failure);
            }

            @Override
            public void onCompleted() {
                loop.succeeded();
            }
        });
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readNBytes(stream.available());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
