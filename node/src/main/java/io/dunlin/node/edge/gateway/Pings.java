package io.dunlin.node.edge.gateway;

import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IcmpHeader;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards workloads' ICMP echo requests to external hosts. Each request occupies a thread until its reply arrives,
 * because the JDK has no selectable ICMP socket. Must be called on the {@link HostSockets} thread, so that the ping
 * threads inherit its network namespace.
 */
final class Pings {
    /** The maximum number of outstanding requests. Further requests are dropped. */
    static final int MAX_OUTSTANDING = 64;

    private static final int KEEP_ALIVE_SECONDS = 10;
    private static final int EACCES = 13; // errno(3)

    private final Echo echo;
    private final Executor threads = new ThreadPoolExecutor(
            0,
            MAX_OUTSTANDING,
            KEEP_ALIVE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> Thread.ofPlatform().name("dunlin-gateway-ping").daemon().unstarted(task));

    Pings(Echo echo) {
        this.echo = echo;
    }

    /**
     * Forwards an echo request on a separate thread, or drops it if too many requests are outstanding.
     *
     * @param request the workload's echo request, starting with its ICMP header
     */
    void forward(
            GatewayClient client, IpAddress workload, IpAddress host, byte[] request, Consumer<IpPacket> toWorkload) {
        if (!client.pings().tryAcquire()) {
            client.onPingRefused();
            return;
        }
        boolean isStarted = false;
        try {
            threads.execute(() -> {
                try {
                    IpPacket answer = answer(workload, host, request);
                    if (answer != null) {
                        toWorkload.accept(answer);
                    }
                } finally {
                    client.pings().release();
                }
            });
            isStarted = true;
        } catch (RejectedExecutionException _) {
            client.onPingRefused();
        } finally {
            if (!isStarted) {
                client.pings().release();
            }
        }
    }

    private @Nullable IpPacket answer(IpAddress workload, IpAddress host, byte[] request) {
        int protocol = host.isIpv4() ? IpProtocol.ICMP : IpProtocol.ICMPV6;
        try {
            byte[] reply = echo.ping(host, request);
            if (reply == null || reply.length < IcmpHeader.LENGTH) {
                return null;
            }
            Memory requestBytes = Memory.of(request);
            Memory replyBytes = Memory.of(reply);
            // Restore the ICMP identifier, which the host's kernel has replaced.
            int identifierAndNumber = requestBytes.i32(IcmpHeader.REST);
            replyBytes.i32(IcmpHeader.REST, identifierAndNumber);
            return new IpPacket(host, workload, protocol, ByteBuffer.wrap(reply));
        } catch (IOException e) {
            boolean isForbidden = e instanceof LinuxException failure && failure.errno() == EACCES;
            return (isForbidden ? Unreachable.PROHIBITED : Unreachable.HOST)
                    .error(workload, host, protocol, Arrays.copyOf(request, Unreachable.QUOTED));
        }
    }
}
