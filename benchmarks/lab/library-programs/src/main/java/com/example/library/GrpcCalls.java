package com.example.library;

import io.dunlin.grpc.OverlayGrpc;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Unary calls on one gRPC channel, with gRPC's default executors. With TLS, both ends present a certificate. */
record GrpcCalls(Network network, int port) implements Load {
    private static final MethodDescriptor<byte[], byte[]> CALL = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Lab/Call")
            .build();

    @Override
    public void serve() throws IOException, NoSuchAlgorithmException {
        NettyServerBuilder server = network.overlay()
                .map(overlay -> OverlayGrpc.of(overlay).server(port))
                .orElseGet(() -> NettyServerBuilder.forPort(port));
        if (network.usesTls()) {
            server.sslContext(mutualTls(false));
        }
        server.addService(ServerServiceDefinition.builder("Lab")
                        .addMethod(CALL, ServerCalls.asyncUnaryCall((request, response) -> {
                            response.onNext(new byte[Messages.responseLength(request)]);
                            response.onCompleted();
                        }))
                        .build())
                .build()
                .start();
    }

    @Override
    public Client connect(int count) throws NoSuchAlgorithmException {
        ManagedChannel channel = channel().build();
        return new Client() {
            @Override
            public void run(Turn turn) {
                Stream.generate(() -> new Caller(channel, turn).call())
                        .limit(count)
                        .toList()
                        .forEach(CompletableFuture::join);
            }

            @Override
            public void close() {
                channel.shutdownNow();
            }
        };
    }

    private NettyChannelBuilder channel() throws NoSuchAlgorithmException {
        if (network.overlay().isPresent()) {
            return OverlayGrpc.of(network.overlay().get()).channel(Network.SERVICE, port);
        }
        var builder = NettyChannelBuilder.forAddress(new InetSocketAddress(network.server(), port));
        return network.usesTls()
                ? builder.sslContext(mutualTls(true)).overrideAuthority("lab")
                : builder.usePlaintext();
    }

    private static SslContext mutualTls(boolean isClient) throws NoSuchAlgorithmException {
        var http2 = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                "h2");
        return new JdkSslContext(
                SSLContext.getDefault(),
                isClient,
                List.of("TLS_AES_128_GCM_SHA256"),
                IdentityCipherSuiteFilter.INSTANCE,
                http2,
                ClientAuth.REQUIRE,
                null,
                false);
    }

    /** Makes one call after another, until the turn is over. */
    private static final class Caller implements StreamObserver<byte[]> {
        private final ManagedChannel channel;
        private final Turn turn;
        private final byte[] request = new byte[Messages.MAX_LENGTH];
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        Caller(ManagedChannel channel, Turn turn) {
            this.channel = channel;
            this.turn = turn;
        }

        /** Returns a future that completes with the turn's last call. */
        CompletableFuture<Void> call() {
            byte[] message = Arrays.copyOf(request, Messages.newRequest(request));
            ClientCalls.asyncUnaryCall(channel.newCall(CALL, CallOptions.DEFAULT), message, this);
            return done;
        }

        @Override
        public void onNext(byte[] response) {
            if (response.length != Messages.responseLength(request)) {
                onError(new IOException("The response has " + response.length + " bytes"));
            }
        }

        @Override
        public void onError(Throwable failure) {
            done.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            if (turn.count(1)) {
                call();
            } else {
                done.complete(null);
            }
        }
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
