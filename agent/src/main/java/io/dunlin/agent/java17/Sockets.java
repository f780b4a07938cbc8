package io.dunlin.agent.java17;

import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import org.jspecify.annotations.Nullable;

/**
 * Sockets that an interrupt closes while a "virtual" thread connects or receives, as the JDK's do since Java 21. Without
 * them, closing a node would wait for the timeouts of its pending requests. A TLS socket on top inherits the behavior.
 * Sending, and the sockets of a server, are not covered: the node closes those to end a call.
 */
public final class Sockets {
    private Sockets() {}

    /** The constructors of {@link Socket} that do not connect. */
    public static final class Tcp extends Socket {
        private Tcp() {}

        private Tcp(Proxy proxy) {
            super(proxy);
        }

        @Replaces(Socket.class)
        public static Socket create() {
            return new Tcp();
        }

        @Replaces(Socket.class)
        public static Socket create(Proxy proxy) {
            return new Tcp(proxy);
        }

        @Override
        public void connect(SocketAddress remote, int timeout) throws IOException {
            interruptibly(this, () -> {
                super.connect(remote, timeout);
                return 0;
            });
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read() throws IOException {
                    return receive(in::read);
                }

                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    return receive(() -> in.read(bytes, offset, length));
                }

                /** An interrupted thread still gets the bytes that it need not wait for. */
                private int receive(Call call) throws IOException {
                    return Thread.currentThread().isInterrupted() && available() > 0
                            ? call.run()
                            : interruptibly(this, call);
                }
            };
        }
    }

    /** The constructors of {@link DatagramSocket} that the node uses. */
    public static final class Udp extends DatagramSocket {
        private Udp(@Nullable SocketAddress local) throws SocketException {
            super(local);
        }

        @Replaces(DatagramSocket.class)
        public static DatagramSocket create() throws SocketException {
            return new Udp(new InetSocketAddress(0));
        }

        @Replaces(DatagramSocket.class)
        public static DatagramSocket create(@Nullable SocketAddress local) throws SocketException {
            return new Udp(local);
        }

        @Override
        public void receive(DatagramPacket packet) throws IOException {
            interruptibly(this, () -> {
                super.receive(packet);
                return 0;
            });
        }
    }

    @Replaces(SocketException.class)
    public static SocketException create(@Nullable String message, @Nullable Throwable cause) {
        var exception = new SocketException(message);
        exception.initCause(cause);
        return exception;
    }

    private interface Call {
        int run() throws IOException;
    }

    private static int interruptibly(Closeable socket, Call call) throws IOException {
        return Threads.isVirtual(Thread.currentThread()) ? new CloseOnInterrupt(socket).during(call) : call.run();
    }

    /** The superclass is the only API through which an interrupt runs code. */
    private static final class CloseOnInterrupt extends AbstractInterruptibleChannel {
        private final Closeable socket;

        CloseOnInterrupt(Closeable socket) {
            this.socket = socket;
        }

        int during(Call call) throws IOException {
            try {
                begin();
                try {
                    return call.run();
                } finally {
                    end(true);
                }
            } catch (ClosedByInterruptException e) {
                throw create("Closed by interrupt", e);
            }
        }

        @Override
        protected void implCloseChannel() throws IOException {
            socket.close();
        }
    }
}
