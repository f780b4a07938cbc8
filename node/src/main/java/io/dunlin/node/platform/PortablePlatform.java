package io.dunlin.node.platform;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.io.internal.NioPoller;
import io.dunlin.vxlan.io.internal.NioUdpSocket;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.internal.VmClock;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The platform that uses only the JDK. It runs on any operating system without native access, and supports only
 * in-memory endpoints.
 */
class PortablePlatform implements Platform {
    private static final PrintableLog LOG = PrintableLog.of(PortablePlatform.class);
    private static final int ETHERNET_MTU = 1500;

    private final String remark;

    /**
     * Creates the platform.
     *
     * @param remark the human-readable reason why this platform was chosen
     */
    PortablePlatform(String remark) {
        this.remark = remark;
    }

    @Override
    public Poller openPoller() throws IOException {
        return new NioPoller();
    }

    /** Reads the VMClock device if the JVM has native access, even though this platform's sockets need none. */
    @Override
    public LongSupplier vmGeneration() {
        return VmClock.generation(LOG::warn);
    }

    /**
     * Always returns one worker. The JDK supports SO_REUSEPORT only on some systems, and a single worker is enough for
     * this platform's throughput.
     */
    @Override
    public int workers() {
        return 1;
    }

    @Override
    public List<? extends UdpBatchSocket> openSockets(IpAddress address, int port, int workers, boolean offloads)
            throws IOException {
        requireSingleWorker(workers);
        return List.of(NioUdpSocket.open(new InetSocketAddress(address.toInetAddress(), port)));
    }

    final void requireSingleWorker(int workers) {
        if (workers > 1) {
            throw new IllegalArgumentException(workers + " workers requested, but this node uses the portable socket ("
                    + remark + "), which supports only one");
        }
    }

    @Override
    public PacketDevice openDevice(NetworkSpec network, EndpointSpec endpoint, DeviceSettings settings)
            throws IOException {
        throw new IllegalArgumentException(
                "endpoint \"" + endpoint.name() + "\" needs a TUN device, but this node uses the portable socket ("
                        + remark + "): use the Linux socket, or in Java make the endpoint inMemory()");
    }

    /** Returns null. This platform spends most of its time in system calls, so a warm-up does not help. */
    @Override
    public @Nullable Loop openLoop(IpAddress address, boolean offloads) throws IOException {
        return null;
    }

    @Override
    public <T> T callInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException {
        throw new IllegalArgumentException("an in-memory endpoint has no network namespace");
    }

    @Override
    public int underlayMtu(IpAddress address) throws IOException {
        InetAddress given = address.toInetAddress();
        // All of 127.0.0.0/8 is local (RFC 1122 section 3.2.1.3), but the loopback interface lists only one address.
        InetAddress listed = given.isLoopbackAddress() ? InetAddress.getLoopbackAddress() : given;
        var networkInterface = NetworkInterface.getByInetAddress(listed);
        if (networkInterface == null) {
            throw new IOException("no interface of this host has the data-path address " + address
                    + ": run 'ip address' to list the available addresses");
        }
        int mtu = networkInterface.getMTU();
        return mtu > 0 ? mtu : ETHERNET_MTU; // Windows reports -1 for its loopback interface.
    }

    @Override
    public String remark() {
        return remark;
    }
}
