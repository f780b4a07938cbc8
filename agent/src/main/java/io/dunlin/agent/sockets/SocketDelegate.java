package io.dunlin.agent.sockets;

import static java.lang.invoke.MethodType.methodType;

import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.UndeclaredThrowableException;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SocketImpl} of the host or of the overlay, with its protected methods made callable. Java allows calls to
 * those methods only from {@code java.net}, so they go through method handles. Reads and writes do not: they use the
 * implementation's own streams.
 *
 * <p>The package {@code java.net} must be open to the agent before this class is initialized.
 */
record SocketDelegate(SocketImpl impl, boolean isOverlay) implements Closeable {
    private static final MethodHandle CREATE = find("create", void.class, boolean.class);
    private static final MethodHandle CONNECT = find("connect", void.class, SocketAddress.class, int.class);
    private static final MethodHandle BIND = find("bind", void.class, InetAddress.class, int.class);
    private static final MethodHandle LISTEN = find("listen", void.class, int.class);
    private static final MethodHandle ACCEPT = find("accept", void.class, SocketImpl.class);
    private static final MethodHandle INPUT = find("getInputStream", InputStream.class);
    private static final MethodHandle OUTPUT = find("getOutputStream", OutputStream.class);
    private static final MethodHandle AVAILABLE = find("available", int.class);
    private static final MethodHandle SHUTDOWN_INPUT = find("shutdownInput", void.class);
    private static final MethodHandle SHUTDOWN_OUTPUT = find("shutdownOutput", void.class);
    private static final MethodHandle SEND_URGENT_DATA = find("sendUrgentData", void.class, int.class);
    private static final MethodHandle CLOSE = find("close", void.class);
    private static final MethodHandle DESCRIPTOR = find("getFileDescriptor", FileDescriptor.class);
    private static final MethodHandle ADDRESS = find("getInetAddress", InetAddress.class);
    private static final MethodHandle PORT = find("getPort", int.class);
    private static final MethodHandle LOCAL_PORT = find("getLocalPort", int.class);
    private static final MethodHandle SUPPORTED_OPTIONS = find("supportedOptions", Set.class);
    private static final MethodHandle SET_OPTION = find("setOption", void.class, SocketOption.class, Object.class);
    private static final MethodHandle GET_OPTION = find("getOption", Object.class, SocketOption.class);

    private static MethodHandle find(String name, Class<?> result, Class<?>... parameters) {
        MethodType type = methodType(result, parameters);
        try {
            return MethodHandles.privateLookupIn(SocketImpl.class, MethodHandles.lookup())
                    .findVirtual(SocketImpl.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call java.net.SocketImpl." + name + type, e);
        }
    }

    /** Returns a failure as the exception for the caller to throw, or throws it if it is unchecked. */
    static IOException checked(Throwable failure) {
        if (failure instanceof IOException e) {
            return e;
        }
        throw unchecked(failure);
    }

    static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error e) {
            throw e;
        }
        return failure instanceof RuntimeException e ? e : new UndeclaredThrowableException(failure);
    }

    void create(boolean isStream) throws IOException {
        try {
            CREATE.invokeExact(impl, isStream);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    void connect(SocketAddress remote, int timeoutMillis) throws IOException {
        try {
            CONNECT.invokeExact(impl, remote, timeoutMillis);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    void bind(InetAddress address, int port) throws IOException {
        try {
            BIND.invokeExact(impl, address, port);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    void listen(int backlog) throws IOException {
        try {
            LISTEN.invokeExact(impl, backlog);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    void accept(SocketDelegate accepted) throws IOException {
        try {
            ACCEPT.invokeExact(impl, accepted.impl);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    InputStream input() throws IOException {
        try {
            return (InputStream) INPUT.invokeExact(impl);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    OutputStream output() throws IOException {
        try {
            return (OutputStream) OUTPUT.invokeExact(impl);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    int available() throws IOException {
        try {
            return (int) AVAILABLE.invokeExact(impl);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    void shutdownInput() throws IOException {
        try {
            SHUTDOWN_INPUT.invokeExact(impl);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    void shutdownOutput() throws IOException {
        try {
            SHUTDOWN_OUTPUT.invokeExact(impl);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    void sendUrgentData(int data) throws IOException {
        try {
            SEND_URGENT_DATA.invokeExact(impl, data);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            CLOSE.invokeExact(impl);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    @Nullable
    FileDescriptor descriptor() {
        try {
            return (FileDescriptor) DESCRIPTOR.invokeExact(impl);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Returns the remote address if the socket is connected, and otherwise the address that it is bound to. */
    @Nullable
    InetAddress address() {
        try {
            return (InetAddress) ADDRESS.invokeExact(impl);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    int port() {
        try {
            return (int) PORT.invokeExact(impl);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    int localPort() {
        try {
            return (int) LOCAL_PORT.invokeExact(impl);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    @SuppressWarnings("unchecked")
    Set<SocketOption<?>> supportedOptions() {
        try {
            return (Set<SocketOption<?>>) SUPPORTED_OPTIONS.invokeExact(impl);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    void setOption(SocketOption<?> option, Object value) throws IOException {
        try {
            SET_OPTION.invokeExact(impl, option, value);
        } catch (Throwable e) {
            throw checked(e);
        }
    }

    <T> T getOption(SocketOption<T> option) throws IOException {
        try {
            return option.type().cast((Object) GET_OPTION.invokeExact(impl, option));
        } catch (Throwable e) {
            throw checked(e);
        }
    }
}
