package io.dunlin.grpc.balancing;

import io.dunlin.node.RefusedException;
import io.dunlin.node.ServiceMember;
import io.grpc.Attributes;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes each list of a service's members to the channel's {@link MemberBalancer}. Confined to the channel's context. */
final class MemberResolver extends NameResolver {
    static final Attributes.Key<View> VIEW = Attributes.Key.create("io.dunlin.grpc.view");

    private final Target target;
    private final SynchronizationContext context;
    private @Nullable Closeable subscription;

    /** The members in all states, from which the balancer chooses. */
    record View(Target target, List<ServiceMember> members) {}

    MemberResolver(Target target, SynchronizationContext context) {
        this.target = target;
        this.context = context;
    }

    @Override
    public String getServiceAuthority() {
        return target.authority();
    }

    @Override
    public void start(Listener2 listener) {
        try {
            subscription = target.overlay()
                    .watchMembers(target.service(), members -> context.execute(() -> report(members, listener)));
        } catch (RefusedException e) {
            listener.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).withCause(e));
        }
    }

    private void report(List<ServiceMember> members, Listener2 listener) {
        if (subscription != null) {
            var _ = listener.onResult2(ResolutionResult.newBuilder()
                    .setAddressesOrError(StatusOr.fromValue(List.of()))
                    .setAttributes(Attributes.newBuilder()
                            .set(VIEW, new View(target, members))
                            .build())
                    .build());
        }
    }

    @Override
    public void shutdown() {
        try (Closeable _ = subscription) {
            subscription = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
