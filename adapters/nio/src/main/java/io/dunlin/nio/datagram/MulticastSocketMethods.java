package io.dunlin.nio.datagram;

import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.net.StandardSocketOptions.IP_MULTICAST_LOOP;
import static java.net.StandardSocketOptions.IP_MULTICAST_TTL;
import static java.net.StandardSocketOptions.SO_BROADCAST;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The multicast and broadcast methods of a {@link DatagramSocketAdaptor}, which concern both networks. */
@SuppressWarnings({"deprecation", "removal"})
abstract class MulticastSocketMethods extends HostSocketOptions {
    private final ChannelMulticast multicast;

    /** The argument of the last {@link #setInterface}, which selects one of the addresses of an interface. */
    private volatile @Nullable InetAddress interfaceAddress;

    MulticastSocketMethods(ChannelMulticast multicast) throws IOException {
        super(multicast.socket());
        this.multicast = multicast;
    }

    @Override
    public void joinGroup(SocketAddress group, @Nullable NetworkInterface device) throws IOException {
        multicast.joinGroup(group, device);
    }

    @Override
    public void joinGroup(InetAddress group) throws IOException {
        try {
            joinGroup(new InetSocketAddress(Objects.requireNonNull(group), 0), null);
        } catch (IllegalArgumentException e) {
            throw new SocketException("joinGroup failed", e);
        }
    }

    @Override
    public void leaveGroup(SocketAddress group, @Nullable NetworkInterface device) throws IOException {
        multicast.leaveGroup(group, device);
    }

    @Override
    public void leaveGroup(InetAddress group) throws IOException {
        leaveGroup(new InetSocketAddress(Objects.requireNonNull(group), 0), null);
    }

    @Override
    public void setNetworkInterface(NetworkInterface device) throws SocketException {
        set(IP_MULTICAST_IF, device);
    }

    @Override
    public NetworkInterface getNetworkInterface() throws SocketException {
        return multicast.outgoingInterface();
    }

    @Override
    public void setInterface(@Nullable InetAddress address) throws SocketException {
        NetworkInterface device = address == null ? null : NetworkInterface.getByInetAddress(address);
        if (device == null) {
            throw new SocketException("No network interface found with address " + address);
        }
        setNetworkInterface(device);
        interfaceAddress = address;
    }

    @Override
    public InetAddress getInterface() throws SocketException {
        var addresses = getNetworkInterface().inetAddresses().toList();
        InetAddress selected = interfaceAddress;
        if (selected != null && addresses.contains(selected)) {
            return selected;
        }
        return addresses.isEmpty() ? host.getInterface() : addresses.getFirst();
    }

    @Override
    public void setBroadcast(boolean on) throws SocketException {
        set(SO_BROADCAST, on);
    }

    @Override
    public boolean getBroadcast() throws SocketException {
        return host.getBroadcast();
    }

    @Override
    public void setTTL(byte ttl) throws IOException {
        setTimeToLive(Byte.toUnsignedInt(ttl));
    }

    @Override
    public byte getTTL() throws IOException {
        return host.getTTL();
    }

    @Override
    public void setTimeToLive(int ttl) throws IOException {
        set(IP_MULTICAST_TTL, ttl);
    }

    @Override
    public int getTimeToLive() throws IOException {
        return host.getTimeToLive();
    }

    @Override
    public void setLoopbackMode(boolean disable) throws SocketException {
        set(IP_MULTICAST_LOOP, !disable);
    }

    @Override
    public boolean getLoopbackMode() throws SocketException {
        return host.getLoopbackMode();
    }

    private <T> void set(SocketOption<T> name, T value) throws SocketException {
        try {
            setOption(name, value);
        } catch (IOException e) {
            throw DatagramSocketAdaptor.toSocketException(e);
        }
    }
}
