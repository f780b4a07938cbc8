package com.example.library;

import java.io.Closeable;
import java.io.IOException;

/** Both ends of one kind of traffic. Each load has its own port. */
interface Load {
    int BACKLOG = 2048;

    /** The callers of a load, with their connections. */
    interface Client extends Closeable {
        /** Returns when the turn is over and no call is open. */
        void run(Turn turn) throws Exception;

        @Override
        default void close() throws IOException {}
    }

    /** Binds the port, and serves it in the background. */
    void serve() throws Exception;

    Client connect(int callers) throws Exception;

    static Load named(String name, Network network) {
        return switch (name) {
            case "stream" -> new Streams(network, 7000);
            case "threads" -> new BlockingCalls(network, 7001, Threads.platform());
            case "virtual" -> new BlockingCalls(network, 7002, Threads.virtual());
            case "netty" -> new NettyCalls(network, 7003, NettyTransport.fastest(network));
            case "selector" -> new NettyCalls(network, 7004, NettyTransport.nio(network));
            case "udp" -> new DatagramCalls(network, 7005);
            case "connections" -> new ShortConnections(new BlockingCalls(network, 7006, Threads.platform()));
            case "beside" ->
                new CallsBesideStream(new BlockingCalls(network, 7007, Threads.platform()), new Streams(network, 7008));
            case "grpc" -> new GrpcCalls(network, 7009);
            default -> throw new IllegalArgumentException("unknown load \"" + name + "\"");
        };
    }
}
