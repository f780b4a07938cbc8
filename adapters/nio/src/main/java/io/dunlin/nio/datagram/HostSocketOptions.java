package io.dunlin.nio.datagram;

import java.io.IOException;
import java.net.MulticastSocket;
import java.net.SocketException;
import java.net.SocketOption;
import java.util.Set;

/** The options of a {@link DatagramSocketAdaptor} that concern only its socket on the host, which also stores them. */
abstract class HostSocketOptions extends MulticastSocket {
    final MulticastSocket host;

    HostSocketOptions(MulticastSocket host) throws IOException {
        super(JavaNetAccess.INSTANCE == null ? null : JavaNetAccess.INSTANCE.noDelegate());
        if (JavaNetAccess.INSTANCE == null) {
            super.close(); // The superclass has opened an unbound socket, which is never used.
        }
        this.host = host;
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return host.getSoTimeout();
    }

    @Override
    public int getReceiveBufferSize() throws SocketException {
        return host.getReceiveBufferSize();
    }

    @Override
    public void setSendBufferSize(int size) throws SocketException {
        host.setSendBufferSize(size);
    }

    @Override
    public int getSendBufferSize() throws SocketException {
        return host.getSendBufferSize();
    }

    @Override
    public void setReuseAddress(boolean on) throws SocketException {
        host.setReuseAddress(on);
    }

    @Override
    public boolean getReuseAddress() throws SocketException {
        return host.getReuseAddress();
    }

    @Override
    public void setTrafficClass(int value) throws SocketException {
        host.setTrafficClass(value);
    }

    @Override
    public int getTrafficClass() throws SocketException {
        return host.getTrafficClass();
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return host.supportedOptions();
    }
}
