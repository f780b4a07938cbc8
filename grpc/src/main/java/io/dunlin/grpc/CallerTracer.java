package io.dunlin.grpc;

import io.dunlin.node.Caller;
import io.dunlin.overlay.Overlay;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Carries a connection's {@link Caller} into the context of one call. It is a tracer, because an interceptor would run after
 * those that the application adds, which are the ones that authorize.
 */
final class CallerTracer extends ServerStreamTracer {
    private static final Attributes.Key<Caller> OF_CONNECTION = Attributes.Key.create("io.dunlin.grpc.caller");
    private static final Context.Key<CallerTracer> OF_CALL = Context.key("io.dunlin.grpc.caller");

    private volatile @Nullable Caller caller;

    private CallerTracer() {}

    /** Returns the filter that looks the caller up once, because its address can later belong to another workload. */
    static ServerTransportFilter filter(Overlay overlay) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                return overlay.caller(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                        .map(found ->
                                connection.toBuilder().set(OF_CONNECTION, found).build())
                        .orElse(connection);
            }
        };
    }

    static ServerStreamTracer.Factory factory() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallerTracer();
            }
        };
    }

    static Optional<Caller> current() {
        return Optional.ofNullable(OF_CALL.get()).map(tracer -> tracer.caller);
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(OF_CALL, this);
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
        caller = call.getAttributes().get(OF_CONNECTION);
    }
}
