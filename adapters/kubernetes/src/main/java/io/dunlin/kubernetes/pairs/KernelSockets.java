package io.dunlin.kubernetes.pairs;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;

/** The kernel's TCP, through which a caller proves that the network admits it to a port. Thread-safe. */
public interface KernelSockets {
    /** A connection to a port of this workload. */
    record Inbound(InetSocketAddress client, int port) {}

    /** A bound socket that never sends data. Closing it resets its connection. */
    interface Client extends Closeable {
        int port();

        /**
         * Connects the socket.
         *
         * @throws java.net.SocketTimeoutException if there is no response in time
         */
        void connect(InetSocketAddress server, Duration timeout) throws IOException;
    }

    /** Returns a socket at a free port of the given address. */
    default Client bind(InetAddress own) throws IOException {
        return ProofSocket.bind(own);
    }

    /** Returns those of the given connections that the kernel has admitted, and that the program has not received. */
    Set<Inbound> findQueued(Set<Inbound> wanted) throws IOException;
}
