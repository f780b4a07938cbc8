package io.dunlin.overlay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Objects;
import javax.net.SocketFactory;

/**
 * A socket factory that forwards every call to another. Extend it for a library that takes the name of a factory class
 * instead of an instance, as JDBC drivers do, and pass {@link Overlay#socketFactory} to the constructor.
 */
public abstract class ForwardingSocketFactory extends SocketFactory {
    private final SocketFactory target;

    /** Creates a factory whose sockets come from {@code target}. */
    protected ForwardingSocketFactory(SocketFactory target) {
        this.target = Objects.requireNonNull(target, "target");
    }

    @Override
    public final Socket createSocket() throws IOException {
        return target.createSocket();
    }

    @Override
    public final Socket createSocket(String host, int port) throws IOException {
        return target.createSocket(host, port);
    }

    @Override
    public final Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return target.createSocket(host, port, local, localPort);
    }

    @Override
    public final Socket createSocket(InetAddress host, int port) throws IOException {
        return target.createSocket(host, port);
    }

    @Override
    public final Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return target.createSocket(host, port, local, localPort);
    }
}
