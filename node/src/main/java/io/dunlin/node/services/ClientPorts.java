package io.dunlin.node.services;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.TcpState;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the local ports of the TCP connections that a workload has opened. The data path tracks no flows of an endpoint
 * without rules, so it needs these ports to let the replies pass once the endpoint gets its first rule.
 */
public final class ClientPorts {
    // The per-thread /proc directory is used because each thread may be in a different network namespace.
    private static final Path TABLES = Path.of("/proc/thread-self/net");

    /** A line of {@code net/tcp} or {@code net/tcp6} (proc_net(5)): local address, local port, peer and state. */
    private static final Pattern SOCKET =
            Pattern.compile("\\s*\\d+: (\\p{XDigit}{8}|\\p{XDigit}{32}):(\\p{XDigit}{4}) \\S+ (\\p{XDigit}{2}) ");

    private static final int HEX = 16;
    private static final int DIGITS_PER_WORD = 8;

    // States, from the kernel's tcp_states.h.
    private static final int TIME_WAIT = 6;
    private static final int LISTEN = 10;

    private ClientPorts() {}

    /** Returns the ports of an in-process stack. The caller must hold the stack's lock. */
    public static Set<Integer> of(TcpStack stack) {
        return stack.connections().stream()
                .filter(connection -> connection.isOutgoing() && connection.state() != TcpState.TIME_WAIT)
                .map(TcpConnection::localPort)
                .filter(port -> !stack.isListening(port))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the ports that the given addresses use in the calling thread's network namespace. */
    public static Set<Integer> ofNamespace(List<IpAddress> addresses) throws IOException {
        var lines = new ArrayList<>(Files.readAllLines(TABLES.resolve("tcp")));
        Path ipv6 = TABLES.resolve("tcp6");
        if (Files.exists(ipv6)) {
            lines.addAll(Files.readAllLines(ipv6));
        }
        return parse(lines, addresses, ByteOrder.nativeOrder());
    }

    /**
     * Parses the kernel's socket tables. They do not tell who opened a connection, so a port counts as a client's if
     * nothing listens on it.
     */
    static Set<Integer> parse(List<String> lines, List<IpAddress> addresses, ByteOrder order) {
        var connected = new HashSet<Integer>();
        var listening = new HashSet<Integer>();
        for (String line : lines) {
            var socket = SOCKET.matcher(line);
            if (!socket.lookingAt()) {
                continue; // the heading
            }
            int port = Integer.parseInt(socket.group(2), HEX);
            int state = Integer.parseInt(socket.group(3), HEX);
            if (state == LISTEN) {
                listening.add(port);
            } else if (state != TIME_WAIT && addresses.contains(address(socket, order))) {
                connected.add(port);
            }
        }
        connected.removeAll(listening);
        return Set.copyOf(connected);
    }

    /** Decodes the local address, which the kernel prints as 32-bit words in host byte order. */
    private static IpAddress address(MatchResult socket, ByteOrder order) {
        String digits = socket.group(1);
        ByteBuffer bytes = ByteBuffer.allocate(digits.length() / 2).order(order);
        for (int at = 0; at < digits.length(); at += DIGITS_PER_WORD) {
            bytes.putInt(Integer.parseUnsignedInt(digits, at, at + DIGITS_PER_WORD, HEX));
        }
        bytes.flip().order(ByteOrder.BIG_ENDIAN);
        return digits.length() == DIGITS_PER_WORD
                ? IpAddress.ofIpv4(bytes.getInt())
                : new IpAddress(bytes.getLong(), bytes.getLong());
    }
}
