package io.dunlin.node.platform;

import io.dunlin.ipam.AddressPool;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reads the {@link HostRanges} of a node's network namespace on demand, at most once a second. Thread-safe. */
public final class HostSurvey {
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final Platform platform;
    private final List<AddressPool> pools;
    private final LongSupplier nanoClock;
    private final InNamespace inNamespace;
    private final String namespace;
    private volatile @Nullable Result latest;

    /** Runs a task in the node's network namespace, for a caller that is in another one. */
    public interface InNamespace {
        HostRanges call(Callable<HostRanges> task) throws IOException;
    }

    /**
     * What a survey has found.
     *
     * @param ranges the host's ranges, without the routes that cover all pools
     * @param pools the pools in the {@linkplain DefaultPools#order order} for this host
     */
    public record Result(HostRanges ranges, List<AddressPool> pools, long atNanos) {}

    /** Must be called in the node's network namespace. */
    public HostSurvey(Platform platform, List<AddressPool> pools, LongSupplier nanoClock, InNamespace inNamespace)
            throws IOException {
        this.platform = platform;
        this.pools = pools;
        this.nanoClock = nanoClock;
        this.inNamespace = inNamespace;
        this.namespace = HostRangeReader.currentNamespace();
    }

    public Result get() throws IOException {
        Result result = latest;
        if (result == null || nanoClock.getAsLong() - result.atNanos() >= MAX_AGE.toNanos()) {
            HostRanges all = HostRangeReader.currentNamespace().equals(namespace)
                    ? platform.hostRanges()
                    : inNamespace.call(platform::hostRanges);
            HostRanges ranges = all.withoutRoutesOver(pools);
            result = new Result(ranges, DefaultPools.order(pools, ranges), nanoClock.getAsLong());
            latest = result;
        }
        return result;
    }
}
