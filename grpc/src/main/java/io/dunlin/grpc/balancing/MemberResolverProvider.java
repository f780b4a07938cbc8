package io.dunlin.grpc.balancing;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** Creates a {@link MemberResolver} for each channel that has a {@link Target}. */
public final class MemberResolverProvider extends NameResolverProvider {
    public MemberResolverProvider() {}

    @Override
    public @Nullable NameResolver newNameResolver(URI uri, NameResolver.Args args) {
        Target target = args.getArg(Target.KEY);
        return target == null ? null : new MemberResolver(target, args.getSynchronizationContext());
    }

    @Override
    public String getDefaultScheme() {
        return Target.SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    /** The lowest priority keeps this scheme from becoming the default of the application's other channels. */
    @Override
    protected int priority() {
        return 0;
    }
}
