package io.dunlin.nio.stream;

import java.io.IOException;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NetworkChannel;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;

/** Converts the exceptions of a channel to those that the JDK's socket adaptors throw. */
final class SocketErrors {
    private static final String CLOSED = "Socket is closed";

    /** An operation on a channel. */
    interface Operation {
        void run() throws IOException;
    }

    private SocketErrors() {}

    static void requireOpen(Channel channel) throws SocketException {
        if (!channel.isOpen()) {
            throw new SocketException(CLOSED);
        }
    }

    /** Runs an operation, and reports an illegal state or address as a {@link SocketException}. */
    static void translate(Operation operation) throws IOException {
        try {
            operation.run();
        } catch (NotYetConnectedException e) {
            throw new SocketException("Socket is not connected", e);
        } catch (AlreadyBoundException e) {
            throw new SocketException("Already bound", e);
        } catch (AlreadyConnectedException e) {
            throw new SocketException("Already connected", e);
        } catch (UnsupportedAddressTypeException e) {
            throw new SocketException("Unsupported address type", e);
        } catch (UnresolvedAddressException e) {
            throw new SocketException("Unresolved address", e);
        }
    }

    static <T> void set(NetworkChannel channel, SocketOption<T> option, T value) throws SocketException {
        try {
            channel.setOption(option, value);
        } catch (IOException e) {
            throw toSocketException(e);
        }
    }

    static <T> T get(NetworkChannel channel, SocketOption<T> option) throws SocketException {
        try {
            return channel.getOption(option);
        } catch (IOException e) {
            throw toSocketException(e);
        }
    }

    private static SocketException toSocketException(IOException failure) {
        return failure instanceof SocketException same
                ? same
                : new SocketException(
                        failure instanceof ClosedChannelException ? CLOSED : failure.getMessage(), failure);
    }
}
