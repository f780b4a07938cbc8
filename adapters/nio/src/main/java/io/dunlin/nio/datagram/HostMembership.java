package io.dunlin.nio.datagram;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.MembershipKey;
import java.nio.channels.MulticastChannel;
import org.jspecify.annotations.Nullable;

/** A membership of a multicast group on the host. It differs from the JDK's key only in the channel that it reports. */
final class HostMembership extends MembershipKey {
    private final MulticastChannel channel;
    private final MembershipKey host;

    HostMembership(MulticastChannel channel, MembershipKey host) {
        this.channel = channel;
        this.host = host;
    }

    @Override
    public boolean isValid() {
        return host.isValid();
    }

    @Override
    public void drop() {
        host.drop();
    }

    @Override
    public MembershipKey block(InetAddress source) throws IOException {
        host.block(source);
        return this;
    }

    @Override
    public MembershipKey unblock(InetAddress source) {
        host.unblock(source);
        return this;
    }

    @Override
    public MulticastChannel channel() {
        return channel;
    }

    @Override
    public InetAddress group() {
        return host.group();
    }

    @Override
    public NetworkInterface networkInterface() {
        return host.networkInterface();
    }

    @Override
    public @Nullable InetAddress sourceAddress() {
        return host.sourceAddress();
    }

    @Override
    public String toString() {
        return host.toString();
    }
}
