package io.dunlin.links.routing;

import io.dunlin.links.LinkCounter;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Warns, at most once a minute for each cause, that this member has refused links or dropped their messages. */
final class LinkWarnings {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<Map<LinkCounter, Long>> counters;
    private final Consumer<String> warn;
    private final Map<LinkCounter, Warning> latest = new EnumMap<>(LinkCounter.class);

    private record Warning(long count, long nanos) {}

    LinkWarnings(Supplier<Map<LinkCounter, Long>> counters, Consumer<String> warn) {
        this.counters = counters;
        this.warn = warn;
    }

    void tick(long nowNanos) {
        counters.get().forEach((counter, count) -> {
            String text = text(counter);
            Warning before = latest.get(counter);
            boolean isDue =
                    before == null ? count > 0 : count > before.count() && nowNanos - before.nanos() >= INTERVAL_NANOS;
            if (text != null && isDue) {
                latest.put(counter, new Warning(count, nowNanos));
                warn.accept(text + " (" + count + " so far)");
            }
        });
    }

    /** Returns null for the events that are normal, or that any port scanner causes. */
    private static @Nullable String text(LinkCounter counter) {
        return switch (counter) {
            case REFUSED_TOO_MANY ->
                "refused a link because there are too many: if this persists, add reachable nodes or raise the heap size";
            case REFUSED_WRONG_KEY -> "refused a link from a node with another gossip key or label";
            case NOT_ACCEPTED -> "could not accept a link: check the limits on open files and threads";
            case MESSAGES_DROPPED -> "dropped a message on a link for lack of memory: raise the heap size";
            case OPENED, CLOSED, SPLICED, REFUSED_LATE, REFUSED_BROKEN, REFUSED_NO_MANAGER -> null;
        };
    }
}
