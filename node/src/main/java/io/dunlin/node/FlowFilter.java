package io.dunlin.node;

import io.dunlin.node.RecentFlow.Party;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects flows or traced packets that meet all its conditions. Names are compared ignoring case. Immutable: each
 * condition returns a modified copy.
 */
public final class FlowFilter {
    /** Selects everything. */
    public static final FlowFilter ALL = new FlowFilter(null, null, Set.of(FlowVerdict.values()));

    private final @Nullable String endpoint;
    private final @Nullable String service;
    private final Set<FlowVerdict> verdicts;

    private FlowFilter(@Nullable String endpoint, @Nullable String service, Set<FlowVerdict> verdicts) {
        this.endpoint = endpoint;
        this.service = service;
        this.verdicts = verdicts;
    }

    /** Requires this endpoint on either side. The name {@code web.1} also matches the tasks {@code web.1.ID}. */
    public FlowFilter endpoint(String name) {
        return new FlowFilter(name.toLowerCase(Locale.ROOT), service, verdicts);
    }

    /** Requires a backend or the virtual IP of this service on either side. */
    public FlowFilter service(String name) {
        return new FlowFilter(endpoint, name.toLowerCase(Locale.ROOT), verdicts);
    }

    /** Requires one of these verdicts. */
    public FlowFilter verdicts(FlowVerdict... any) {
        return new FlowFilter(endpoint, service, Set.copyOf(Arrays.asList(any)));
    }

    /** Returns whether the filter selects the flow. */
    public boolean matches(RecentFlow flow) {
        return matches(flow.caller(), flow.target(), flow.verdict());
    }

    /** Returns whether the filter selects a call or packet between two parties. */
    public boolean matches(Party from, Party to, FlowVerdict verdict) {
        return verdicts.contains(verdict)
                && (endpoint == null || isNamed(from, endpoint) || isNamed(to, endpoint))
                && (service == null
                        || from.services().contains(service)
                        || to.services().contains(service));
    }

    private static boolean isNamed(Party party, String name) {
        String own = party.endpoint().toLowerCase(Locale.ROOT);
        return own.equals(name) || own.startsWith(name + ".");
    }
}
