package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The TCP sockets in the network namespace of a process, as Linux shows them (proc(5), {@code net/tcp}). */
public final class NamespaceSockets {
    private static final Path PROC = Path.of("/proc");
    private static final List<String> SOCKETS = List.of("tcp", "tcp6");
    private static final String ESTABLISHED = "01";
    private static final String LISTEN = "0A";
    private static final String NAMESPACE = "ns/net";
    private static final int HEX = 16;

    private NamespaceSockets() {}

    /**
     * A TCP socket.
     *
     * @param port its own
     * @param state in the kernel's numbers
     */
    private record Socket(String peer, int port, String state) {}

    /** Whether somebody listens on a TCP port. */
    public static boolean listens(long pid, int port) {
        return sockets(pid).stream().anyMatch(socket -> socket.state().equals(LISTEN) && socket.port() == port);
    }

    /** Whether another host has an open TCP connection to a port that the namespace listens on. */
    public static boolean isCalled(long pid) {
        List<Socket> all = sockets(pid);
        Set<Integer> offered = all.stream()
                .filter(socket -> socket.state().equals(LISTEN))
                .map(Socket::port)
                .collect(Collectors.toSet());
        return all.stream()
                .anyMatch(socket -> socket.state().equals(ESTABLISHED)
                        && offered.contains(socket.port())
                        && !isLoopback(socket.peer()));
    }

    /** 127.0.0.0/8 and ::1, as the kernel prints them: each four bytes in the order of the machine, which is little-endian. */
    private static boolean isLoopback(String address) {
        return address.endsWith("7F") && address.length() == 8
                || address.equals("00000000000000000000000001000000")
                || address.startsWith("0000000000000000FFFF0000") && address.endsWith("7F");
    }

    /** A program that is just being started is still in the node's own namespace: what listens there says nothing of it. */
    private static boolean isStarted(long pid) {
        try {
            return !Files.readSymbolicLink(PROC.resolve(Long.toString(pid)).resolve(NAMESPACE))
                    .equals(Files.readSymbolicLink(PROC.resolve("self").resolve(NAMESPACE)));
        } catch (IOException e) {
            return false; // it has ended
        }
    }

    private static List<Socket> sockets(long pid) {
        return !isStarted(pid)
                ? List.of()
                : SOCKETS.stream()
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
            return List.of(); // the process has ended, or the host has no IPv6
        }
    }
}
