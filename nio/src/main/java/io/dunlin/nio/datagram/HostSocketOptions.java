package io.dunlin.nio.datagram;

import java.io.IOException;
import java.net.InetAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The options of a {@link DatagramSocketAdaptor} that concern only its socket on the host, which also stores them. */
@SuppressWarnings({"deprecation", "removal"})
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
    public void setBroadcast(boolean on) throws SocketException {
        host.setBroadcast(on);
    }

    @Override
    public boolean getBroadcast() throws SocketException {
        return host.getBroadcast();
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
    public <T> T getOption(SocketOption<T> name) throws IOException {
        return host.getOption(name);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return host.supportedOptions();
    }

    @Override
    public void setTTL(byte ttl) throws IOException {
        host.setTTL(ttl);
    }

    @Override
    public byte getTTL() throws IOException {
        return host.getTTL();
    }

    @Override
    public void setTimeToLive(int ttl) throws IOException {
        host.setTimeToLive(ttl);
    }

    @Override
    public int getTimeToLive() throws IOException {
        return host.getTimeToLive();
    }

    @Override
    public void leaveGroup(InetAddress group) throws IOException {
        host.leaveGroup(group);
    }

    @Override
    public void leaveGroup(SocketAddress group, @Nullable NetworkInterface device) throws IOException {
        host.leaveGroup(group, device);
    }

    @Override
    public InetAddress getInterface() throws SocketException {
        return host.getInterface();
    }

    @Override
    public NetworkInterface getNetworkInterface() throws SocketException {
        return host.getNetworkInterface();
    }

    @Override
    public void setLoopbackMode(boolean disable) throws SocketException {
        host.setLoopbackMode(disable);
    }

    @Override
    public boolean getLoopbackMode() throws SocketException {
        return host.getLoopbackMode();
    }
}
