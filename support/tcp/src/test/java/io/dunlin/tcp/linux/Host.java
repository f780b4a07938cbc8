package io.dunlin.tcp.linux;

import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;

/** One end of an {@link EmulatedPath}: a TCP implementation, its Java sockets and its packet device. */
record Host(
        IpAddress address,
        PacketDevice device,
        NetworkNamespace namespace,
        SocketFactory sockets,
        ServerSocketFactory listeners) {
    static final int MTU = 1450;

    /** Returns the kernel's TCP in a new network namespace. It uses CUBIC, whatever the machine's default is. */
    static Host linux(NamespaceLab lab, String name, IpAddress address) throws IOException {
        var namespace = NetworkNamespace.of(lab.namespace(name).path(name));
        TunDevice device = TunDevice.named("eth0")
                .namespace(namespace)
                .mtu(MTU)
                .txQueueLength(10_000)
                .offloads(TunDevice.Offloads.NONE)
                .address(address, 32)
                .open();
        lab.ip(name, "route", "add", "default", "dev", "eth0", "congctl", "cubic");
        return new Host(address, device, namespace, SocketFactory.getDefault(), ServerSocketFactory.getDefault());
    }

    static Host dunlin(String name, IpAddress address) {
        var device = new MemoryDevice(name, MTU);
        var host = new SocketStack(name, device, List.of(address), _ -> List.of(), System::nanoTime, new Random());
        return new Host(address, device, NetworkNamespace.current(), host.socketFactory(), host.serverSocketFactory());
    }

    InetSocketAddress at(int port) {
        return new InetSocketAddress(address.toInetAddress(), port);
    }

    /** Returns a bound socket. The JDK creates the descriptor on first use, which must happen in the namespace. */
    Socket socket(int port) throws IOException {
        return namespace.call(() -> {
            Socket socket = sockets.createSocket();
            socket.bind(at(port));
            return socket;
        });
    }

    ServerSocket listen(int port, int backlog) throws IOException {
        return namespace.call(() -> listeners.createServerSocket(port, backlog));
    }
}
