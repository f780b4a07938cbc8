package io.dunlin.grpc;

import io.dunlin.grpc.balancing.MemberBalancerProvider;
import io.dunlin.grpc.balancing.Target;
import io.dunlin.netty.OverlayIoHandler;
import io.dunlin.netty.OverlayServerSocketChannel;
import io.dunlin.netty.OverlaySocketChannel;
import io.dunlin.node.Caller;
import io.dunlin.node.ServiceMember;
import io.dunlin.overlay.Overlay;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Creates gRPC servers and channels on an {@link Overlay}.
 *
 * <pre>{@code
 * try (var grpc = OverlayGrpc.of(overlay)) {
 *     Server server = grpc.server(9090).addService(service).build().start();
 *     ManagedChannel channel = grpc.channel("store", 9090).build();
 * }
 * }</pre>
 *
 * <p>The methods return gRPC's own builders, without TLS, because the overlay encrypts and authenticates. Do not replace their
 * event loops, channel types or load-balancing policy. Thread-safe.
 *
 * @since 0.9.0
 */
public final class OverlayGrpc implements AutoCloseable {
    /**
     * The call option that limits a call to the members that match, such as the owners of a shard. A call that waits for
     * readiness also waits for a match. The predicate must be fast, and must neither block nor throw.
     */
    public static final CallOptions.Key<Predicate<ServiceMember>> ONLY = Target.ONLY;

    private static final int CLOSE_SECONDS = 5;

    private final Overlay overlay;
    private final EventLoopGroup loops;

    private OverlayGrpc(Overlay overlay) {
        this.overlay = overlay;
        this.loops = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(),
                new DefaultThreadFactory("dunlin-grpc-" + overlay.node().name(), true),
                OverlayIoHandler.newFactory(overlay.endpoint().socketHost()));
    }

    /** Creates the event loops that all servers and channels of the result share. */
    public static OverlayGrpc of(Overlay overlay) {
        return new OverlayGrpc(Objects.requireNonNull(overlay, "overlay"));
    }

    /** Begins a server that listens on the overlay. Its handlers and interceptors can ask for their {@link #caller}. */
    public NettyServerBuilder server(int port) {
        return NettyServerBuilder.forPort(port, InsecureServerCredentials.create())
                .channelFactory(OverlayServerSocketChannel::new)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .addTransportFilter(CallerTracer.filter(overlay))
                .addStreamTracerFactory(CallerTracer.factory());
    }

    /**
     * Returns the workload that has made the current call, as it was when its connection began. Call this in a handler or an
     * interceptor, or with gRPC's {@code Context} attached.
     *
     * @return empty for a client of a published port, and outside a call to one of these servers
     */
    public static Optional<Caller> caller() {
        return CallerTracer.current();
    }

    /**
     * Begins a channel that balances its calls over a service's ready members, in proportion to their weights. It follows them
     * as they come, drain and fail. If none is ready, it tries those that were ready until they became unreachable.
     *
     * @param port the port on which the members listen
     * @throws IllegalArgumentException if the name or the port is invalid
     */
    public NettyChannelBuilder channel(String service, int port) {
        return channel(new Target(overlay, service, port, Optional.empty(), _ -> true));
    }

    /**
     * Like {@link #channel(String, int)}, but calls only the members that have this program's value of a label, such as
     * {@code zone}, while any of them is ready and connected.
     *
     * @throws IllegalArgumentException also if this program lacks the label
     */
    public NettyChannelBuilder channelPreferring(String label, String service, int port) {
        Map<String, String> own = overlay.caller(new InetSocketAddress(overlay.address(), 0))
                .map(Caller::labels)
                .orElse(Map.of());
        String value = own.get(label);
        if (value == null) {
            throw new IllegalArgumentException("cannot prefer members by the label \"" + label
                    + "\", because this program has only the labels " + own.keySet());
        }
        Predicate<ServiceMember> isNear = member -> value.equals(member.labels().get(label));
        return channel(new Target(overlay, service, port, Optional.empty(), isNear));
    }

    /**
     * Begins a channel that reaches only the service's member with the given name, even while that is not ready. It follows
     * the member across restarts.
     *
     * @throws IllegalArgumentException if the service's name or the port is invalid
     */
    public NettyChannelBuilder channelToMember(String name, String service, int port) {
        return channel(new Target(overlay, service, port, Optional.of(name), _ -> true));
    }

    private NettyChannelBuilder channel(Target target) {
        return NettyChannelBuilder.forTarget(target.uri(), InsecureChannelCredentials.create())
                .channelFactory(OverlaySocketChannel::new, InetSocketAddress.class)
                .eventLoopGroup(loops)
                .setNameResolverArg(Target.KEY, target)
                .defaultLoadBalancingPolicy(MemberBalancerProvider.POLICY);
    }

    /** Stops the event loops, which ends any remaining connections. Shut the servers and channels down first. Idempotent. */
    @Override
    public void close() {
        loops.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
