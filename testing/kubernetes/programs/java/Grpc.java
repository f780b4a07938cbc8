package com.example.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;

/** A gRPC server that answers with the name of its pod or, given a target, a client with the policy round_robin. */
public final class Grpc {
    private static final MethodDescriptor<String, String> WHO = MethodDescriptor.newBuilder(new Word(), new Word())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("pods/who")
            .build();

    private Grpc() {}

    public static void main(String[] target) throws IOException, InterruptedException {
        if (target.length == 0) {
            serve();
        } else {
            call(target[0]);
        }
    }

    private static void serve() throws IOException, InterruptedException {
        ServerServiceDefinition service = ServerServiceDefinition.builder("pods")
                .addMethod(WHO, ServerCalls.asyncUnaryCall((request, reply) -> {
                    reply.onNext(System.getenv("HOSTNAME"));
                    reply.onCompleted();
                }))
                .build();
        ServerBuilder.forPort(9555).addService(service).build().start().awaitTermination();
    }

    private static void call(String target) throws InterruptedException {
        Channel channel = ManagedChannelBuilder.forTarget(target)
                .defaultLoadBalancingPolicy("round_robin")
                .usePlaintext()
                .build();
        while (true) {
            try {
                CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(5, TimeUnit.SECONDS);
                System.out.println(
                        "ok " + ClientCalls.blockingUnaryCall(channel, WHO, options, System.getenv("PAYLOAD")));
            } catch (StatusRuntimeException e) {
                System.out.println("failed " + e.getMessage());
            }
            Thread.sleep(100);
        }
    }

    private static final class Word implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String word) {
            return new ByteArrayInputStream(word.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream in) {
            return new Scanner(in, UTF_8).next();
        }
    }
}
