package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Inspects the sockets in the network namespace of a process (proc(5), {@code net/tcp}). */
public final class NamespaceSockets {
    private static final Path PROC = Path.of("/proc");
    private static final List<String> TCP = List.of("tcp", "tcp6");
    private static final List<String> UDP = List.of("udp", "udp6");
    private static final String ESTABLISHED = "01";
    private static final String SYN_RECEIVED = "03";
    private static final String LISTEN = "0A";
    private static final String NAMESPACE = "ns/net";
    private static final int HEX = 16;

    private NamespaceSockets() {}

    /**
     * A socket.
     *
     * @param port the local port
     * @param state the kernel's TCP state, in hexadecimal
     */
    private record Socket(String peer, int port, String state) {}

    /** Returns whether a socket in the process's namespace listens on the given TCP port. */
    public static boolean listens(long pid, int port) {
        return sockets(pid, TCP).stream().anyMatch(socket -> socket.state().equals(LISTEN) && socket.port() == port);
    }

    /** Returns whether a socket in the process's namespace is bound to the given UDP port. */
    public static boolean listensUdp(long pid, int port) {
        return sockets(pid, UDP).stream().anyMatch(socket -> socket.port() == port);
    }

    /** Returns whether a remote peer has or is opening a TCP connection to a listening port in the namespace. */
    public static boolean hasInboundConnections(long pid) {
        List<Socket> all = sockets(pid, TCP);
        Set<Integer> listening = all.stream()
                .filter(socket -> socket.state().equals(LISTEN))
                .map(Socket::port)
                .collect(Collectors.toSet());
        return all.stream()
                .anyMatch(socket ->
                        (socket.state().equals(ESTABLISHED) || socket.state().equals(SYN_RECEIVED))
                                && listening.contains(socket.port())
                                && !isLoopback(socket.peer()));
    }

    /**
     * Returns whether an address is in 127.0.0.0/8 or is ::1. The kernel prints each 32-bit word in host byte order,
     * assumed to be little-endian.
     */
    private static boolean isLoopback(String address) {
        return address.endsWith("7F") && address.length() == 8
                || address.equals("00000000000000000000000001000000")
                || address.startsWith("0000000000000000FFFF0000") && address.endsWith("7F");
    }

    /**
     * Returns whether the process is in a different network namespace than the node. Until the process has switched
     * namespaces, its /proc entry lists the node's sockets.
     */
    private static boolean hasOwnNamespace(long pid) {
        try {
            return !Files.readSymbolicLink(PROC.resolve(Long.toString(pid)).resolve(NAMESPACE))
                    .equals(Files.readSymbolicLink(PROC.resolve("self").resolve(NAMESPACE)));
        } catch (IOException e) {
            return false; // the process has exited
        }
    }

    private static List<Socket> sockets(long pid, List<String> tables) {
        return !hasOwnNamespace(pid)
                ? List.of()
                : tables.stream()
                        .map(name ->
                                PROC.resolve(Long.toString(pid)).resolve("net").resolve(name))
                        .flatMap(file -> lines(file).stream().skip(1))
                        .map(line -> line.strip().split("\\s+"))
                        .map(fields -> new Socket(
                                fields[2].split(":", -1)[0],
                                Integer.parseInt(fields[1].split(":", -1)[1], HEX),
                                fields[3]))
                        .toList();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            return List.of(); // the process has exited, or the host has no IPv6
        }
    }
}
