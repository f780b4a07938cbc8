package io.dunlin.node.sockets;

import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.IP_TOS;
import static java.net.StandardSocketOptions.SO_BROADCAST;
import static java.net.StandardSocketOptions.SO_KEEPALIVE;
import static java.net.StandardSocketOptions.SO_LINGER;
import static java.net.StandardSocketOptions.SO_RCVBUF;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_SNDBUF;
import static java.net.StandardSocketOptions.TCP_NODELAY;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketOption;
import java.util.List;
import java.util.Random;

/** Sets random options to legal and illegal values, and reads them back. Values that depend on the kernel's configuration are not compared. */
record OptionOperations(Random random, Transcript transcript) {
    private static final List<SocketOption<Boolean>> FLAGS =
            List.of(TCP_NODELAY, SO_KEEPALIVE, SO_REUSEADDR, SO_BROADCAST);
    private static final List<SocketOption<Integer>> NUMBERS =
            List.of(IP_TOS, TCP_KEEPIDLE, TCP_KEEPINTERVAL, TCP_KEEPCOUNT, IP_MULTICAST_TTL);
    private static final List<Integer> VALUES = List.of(-1, 0, 100, 127, 128, 255, 256, 32_767, 32_768);

    /** Adapts the option methods of the two socket classes, which have no common supertype. */
    private interface Options {
        <T> T setAndGet(SocketOption<T> option, T value) throws IOException;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    void on(String name, Socket socket) {
        boolean flag = random.nextBoolean();
        switch (random.nextInt(5)) {
            case 0 ->
                transcript.call(
                        name + " flags",
                        () -> List.of(
                                socket.getTcpNoDelay(),
                                socket.getKeepAlive(),
                                socket.getReuseAddress(),
                                socket.getOOBInline(),
                                socket.getSoLinger(),
                                socket.getOption(SO_LINGER)));
            case 1 ->
                transcript.call(name + " setTcpNoDelay, setOOBInline " + flag, () -> {
                    socket.setTcpNoDelay(flag);
                    socket.setOOBInline(flag);
                    return socket.getOption(TCP_NODELAY);
                });
            default ->
                setAny(name, new Options() {
                    @Override
                    public <T> T setAndGet(SocketOption<T> option, T value) throws IOException {
                        return socket.setOption(option, value).getOption(option);
                    }
                });
        }
    }

    void on(String name, ServerSocket socket) {
        setAny(name, new Options() {
            @Override
            public <T> T setAndGet(SocketOption<T> option, T value) throws IOException {
                return socket.setOption(option, value).getOption(option);
            }
        });
    }

    private void setAny(String name, Options options) {
        switch (random.nextInt(3)) {
            case 0 -> set(name, options, any(FLAGS), random.nextBoolean());
            case 1 -> set(name, options, any(NUMBERS), any(VALUES));
            default -> {
                SocketOption<Integer> buffer = random.nextBoolean() ? SO_SNDBUF : SO_RCVBUF;
                int size = random.nextBoolean() ? -1 : 200_000;
                transcript.call(name + " set " + buffer + " " + size, () -> options.setAndGet(buffer, size) > 0);
            }
        }
    }

    private <T> void set(String name, Options options, SocketOption<T> option, T value) {
        transcript.call(name + " set " + option + " " + value, () -> options.setAndGet(option, value));
    }
}
