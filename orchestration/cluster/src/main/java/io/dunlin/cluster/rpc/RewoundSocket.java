package io.dunlin.cluster.rpc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;

/** A view of an accepted socket whose first byte can be read again, with the methods that a layered TLS socket uses. */
final class RewoundSocket extends Socket {
    private final Socket plain;
    private final InputStream input;

    RewoundSocket(Socket plain, int firstByte) throws IOException {
        super((SocketImpl) null);
        this.plain = plain;
        this.input = new SequenceInputStream(
                new ByteArrayInputStream(new byte[] {(byte) firstByte}), plain.getInputStream());
    }

    @Override
    public InputStream getInputStream() {
        return input;
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return plain.getOutputStream();
    }

    @Override
    public InetAddress getInetAddress() {
        return plain.getInetAddress();
    }

    @Override
    public int getPort() {
        return plain.getPort();
    }

    @Override
    public boolean isConnected() {
        return plain.isConnected();
    }

    @Override
    public boolean isClosed() {
        return plain.isClosed();
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return plain.getSoTimeout();
    }

    @Override
    public void setSoTimeout(int millis) throws SocketException {
        plain.setSoTimeout(millis);
    }

    @Override
    public void close() throws IOException {
        plain.close();
    }
}
