package io.dunlin.nio.differential;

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

import java.net.Socket;
import java.net.SocketOption;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.util.List;

/**
 * Sets options to legal and illegal values, and reads them back. Values that depend on the kernel's configuration are
 * not compared.
 */
record OptionOperations(Dice dice, Transcript transcript) {
    private static final List<SocketOption<Boolean>> FLAGS =
            List.of(TCP_NODELAY, SO_KEEPALIVE, SO_REUSEADDR, SO_BROADCAST);
    private static final List<SocketOption<Integer>> NUMBERS =
            List.of(IP_TOS, TCP_KEEPIDLE, TCP_KEEPINTERVAL, TCP_KEEPCOUNT, IP_MULTICAST_TTL);
    private static final List<Integer> VALUES = List.of(-1, 0, 100, 128, 256, 32_767, 32_768);

    void step(String name, NetworkChannel channel) {
        switch (dice.below(6)) {
            case 0 -> set(name, channel, dice.any(FLAGS), dice.oneIn(2));
            case 1 -> set(name, channel, dice.any(NUMBERS), dice.any(VALUES));
            case 2 -> set(name, channel, SO_LINGER, dice.any(List.of(-5, 0, 0)));
            case 3 -> {
                SocketOption<Integer> buffer = dice.any(List.of(SO_SNDBUF, SO_RCVBUF));
                int size = dice.any(List.of(-1, 200_000));
                transcript.call(
                        name + " set " + buffer + " " + size,
                        () -> channel.setOption(buffer, size).getOption(buffer) > 0);
            }
            default -> {
                SocketOption<Boolean> flag = dice.any(FLAGS);
                transcript.call(name + " get " + flag, () -> channel.getOption(flag));
                if (channel instanceof SocketChannel stream) {
                    throughAdaptor(name, stream.socket());
                }
            }
        }
    }

    private <T> void set(String name, NetworkChannel channel, SocketOption<T> option, T value) {
        transcript.call(
                name + " set " + option + " " + value,
                () -> channel.setOption(option, value).getOption(option));
    }

    private void throughAdaptor(String name, Socket socket) {
        boolean flag = dice.oneIn(2);
        switch (dice.below(5)) {
            case 0 -> transcript.run(name + " setTcpNoDelay " + flag, () -> socket.setTcpNoDelay(flag));
            case 1 -> transcript.run(name + " setKeepAlive " + flag, () -> socket.setKeepAlive(flag));
            case 2 -> transcript.run(name + " setSoLinger " + flag, () -> socket.setSoLinger(flag, 0));
            case 3 -> transcript.run(name + " setSendBufferSize 0", () -> socket.setSendBufferSize(0));
            default -> transcript.run(name + " setSoTimeout -1", () -> socket.setSoTimeout(-1));
        }
        transcript.call(
                name + " adaptor's options",
                () -> List.of(
                        socket.getTcpNoDelay(),
                        socket.getKeepAlive(),
                        socket.getReuseAddress(),
                        socket.getOOBInline(),
                        socket.getSoLinger(),
                        socket.getTrafficClass()));
    }
}
