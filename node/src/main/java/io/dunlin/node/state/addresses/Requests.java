package io.dunlin.node.state.addresses;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.text.GoDuration;
import io.dunlin.ipam.Usage;
import io.dunlin.node.AllocationTimeoutException;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.addresses.AddressMessage.Binding;
import io.dunlin.node.state.addresses.AddressMessage.State;
import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import io.dunlin.node.state.addresses.Roster.Peer;
import io.dunlin.node.state.addresses.Share.Holding;
import io.dunlin.node.state.records.Precedence;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The calls that wait for an address of one subnet, and the choice of what each may have. Not thread-safe. */
final class Requests {
    private static final PrintableLog LOG = PrintableLog.of(Requests.class);

    private final Context context;
    private final SubnetId id;
    private final Share share;
    private final Sightings sightings;
    private final Map<String, Request> waiting = new LinkedHashMap<>();
    private final FillWarning fill;

    private static final class Request {
        final String holder;
        final CompletableFuture<Holding> result = new CompletableFuture<>();
        final long since;

        /** An endpoint's previous address, or a service's virtual IP as another host has declared it. */
        long previous;

        /** Whether a device still has the previous address, which is therefore worth a takeover's wait. */
        boolean hasDevice;

        /** Whether the previous address has been looked up among those that the hosts remember. */
        boolean isPrepared;

        Request(String holder, long previous, long since) {
            this.holder = holder;
            this.previous = previous;
            this.hasDevice = previous != AddressSet.NONE;
            this.since = since;
        }

        boolean isService() {
            return HolderNames.isVips(holder);
        }
    }

    Requests(Context context, SubnetId id, Share share, Sightings sightings) {
        this.context = context;
        this.id = id;
        this.share = share;
        this.sightings = sightings;
        this.fill = new FillWarning(context.self());
    }

    /** Queues a call. The address of a surviving device, or {@link AddressSet#NONE}, is tried first. */
    CompletableFuture<Holding> add(String holder, long onDevice) {
        return waiting.computeIfAbsent(holder, _ -> new Request(holder, onDevice, context.now())).result;
    }

    void cancel(String holder) {
        Request request = waiting.get(holder);
        if (request != null) {
            fail(request, new RefusedException(Reason.CLOSED, HolderNames.describe(holder) + " has been removed"));
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean hasArrivedSince(long time) {
        return waiting.values().stream().anyMatch(request -> request.since > time);
    }

    private List<Request> all() {
        return List.copyOf(waiting.values());
    }

    Unowned.Demand demand(boolean mayBeNew) {
        List<AddressSet> previous = all().stream()
                .filter(each -> !each.isService())
                .map(each -> AddressSet.of(each.previous))
                .toList();
        int count = (int)
                all().stream().filter(each -> each.previous == AddressSet.NONE).count();
        return new Unowned.Demand(count, AddressSet.union(previous), mayBeNew);
    }

    private boolean isTaken(long number, String holder) {
        return share.used().contains(number) || sightings.isAnnouncedForOther(id.vni(), number, holder);
    }

    /** Gives holders the addresses that they already have, as after a restart. Returns when to try again. */
    long serveStored() {
        for (Request request : all()) {
            Holding stored = share.holding(request.holder);
            if (stored != null && context.expectsRows()) {
                return context.now() + context.times().gossipDelay() / 20;
            } else if (stored == null) {
                continue;
            }
            long number = stored.numbers().first();
            boolean isOtherOnDevice = request.hasDevice && request.previous != number;
            if (stored.precedence() == null
                    || isOtherOnDevice
                    || sightings.isAnnouncedForOther(id.vni(), number, request.holder)) {
                share.release(request.holder, true);
            } else {
                share.keep(request.holder);
                waiting.remove(request.holder);
                request.result.complete(stored);
            }
        }
        return AddressTimes.NEVER;
    }

    /** Gives free addresses to endpoints, and returns whether it has done so. */
    boolean serve(Supplier<AddressSet> free, ToLongFunction<AddressSet> choice, Views views, Precedence precedence) {
        int before = waiting.size();
        for (Request request : all()) {
            if (!request.isService() && !request.isPrepared && !request.hasDevice) {
                request.previous = sightings
                        .previousAddresses(id.vni(), context.self(), request.holder)
                        .intersect(AddressSet.allocatable(id.range()))
                        .first();
            }
            request.isPrepared = true;
        }
        AddressSet previous = demand(false).previous();
        for (Request request : all()) {
            if (request.isService() || share.holding(request.holder) != null) {
                continue;
            }
            long released = share.releasedBy(request.holder);
            long number;
            if (released != AddressSet.NONE
                    && isReusable(released, request.holder, views.states().values())
                    && (!request.hasDevice || request.previous == released)) {
                number = released;
            } else if (request.previous != AddressSet.NONE) {
                number = free.get().contains(request.previous) ? request.previous : AddressSet.NONE;
            } else {
                number = choice.applyAsLong(free.get().minus(previous));
            }
            if (number != AddressSet.NONE) {
                grant(request, number, precedence);
            }
        }
        return waiting.size() < before;
    }

    /**
     * Makes endpoints accept any address if their previous one has another owner or holder. An endpoint without a surviving
     * device does not wait for a takeover either. Returns whether any call has changed.
     */
    boolean dropPreviousAddresses(Collection<State> states, boolean isTakeoverDelayed) {
        boolean hasDropped = false;
        for (Request request : all()) {
            long previous = request.previous;
            if (!request.isService() && previous != AddressSet.NONE) {
                boolean isOffered =
                        states.stream().anyMatch(state -> state.free().contains(previous));
                boolean isHeld = share.owned().contains(previous)
                        || share.inQuarantine().contains(previous)
                        || isTaken(previous, request.holder)
                        || states.stream()
                                .anyMatch(state ->
                                        state.share().plus(state.used()).contains(previous));
                if (!isOffered && (isHeld || (isTakeoverDelayed && !request.hasDevice))) {
                    request.previous = AddressSet.NONE;
                    request.hasDevice = false;
                    hasDropped = true;
                }
            }
        }
        return hasDropped;
    }

    // Virtual IPs.

    /** Returns the virtual IP to propose for a waiting service: the one that another host has declared, or else one of this host. */
    @Nullable
    Binding nextBinding(Collection<State> states, AddressSet claimed, LongSupplier choice, Precedence precedence) {
        for (Request request : all()) {
            if (!request.isService() || share.holding(request.holder) != null) {
                continue;
            }
            long number = request.previous;
            if (number == AddressSet.NONE) {
                if (states.stream().anyMatch(state -> isFor(state.binding(), request.holder))) {
                    continue;
                }
                number = isReusable(share.releasedBy(request.holder), request.holder, states)
                        ? share.releasedBy(request.holder)
                        : choice.getAsLong();
            }
            if (number != AddressSet.NONE && !claimed.contains(number)) {
                return new Binding(request.holder, number, precedence);
            }
        }
        return null;
    }

    private static boolean isFor(@Nullable Binding binding, String service) {
        return binding != null && binding.holder().equals(service);
    }

    /** Returns whether a holder may have back the address that it has released, even if that lies outside the share. */
    private boolean isReusable(long number, String holder, Collection<State> states) {
        return number != AddressSet.NONE
                && number == share.releasedBy(holder)
                && !isTaken(number, holder)
                && states.stream()
                        .noneMatch(state -> state.share().plus(state.claim()).contains(number));
    }

    /**
     * Handles a host that has declared the service. Its virtual IP is adopted only if the question has proposed it, because
     * otherwise a third host could claim it in between. Returns false if it cannot be adopted at all.
     */
    boolean onDeclared(Binding proposed, Binding declared) {
        Request request = waiting.get(proposed.holder());
        if (request == null || isTaken(declared.number(), request.holder)) {
            return false;
        }
        request.previous = declared.number();
        if (proposed.number() == declared.number()) {
            grant(request, declared.number(), declared.precedence());
        }
        return true;
    }

    /** Ends a binding that no host has declared, and returns whether it has succeeded. */
    boolean onUnconfirmed(Binding proposed, List<State> states, AddressSet free) {
        Request request = waiting.get(proposed.holder());
        if (request == null) {
            return false;
        }
        request.previous = AddressSet.NONE;
        boolean isOwn = free.contains(proposed.number()) || isReusable(proposed.number(), request.holder, states);
        if (!isOwn || states.stream().anyMatch(state -> isFor(state.binding(), request.holder))) {
            return false;
        }
        grant(request, proposed.number(), proposed.precedence());
        return true;
    }

    // Results.

    private void grant(Request request, long number, Precedence precedence) {
        var holding = new Holding(AddressSet.of(number), precedence);
        share.hold(request.holder, holding);
        try {
            context.store().sync();
        } catch (IOException e) {
            share.release(request.holder, false);
            fail(
                    request,
                    new AllocationTimeoutException(HolderNames.describe(request.holder)
                            + " has no address, because this node cannot save it: " + e.getMessage()));
            return;
        }
        waiting.remove(request.holder);
        request.result.complete(holding);
        fill.check(usage());
    }

    private void fail(Request request, Exception cause) {
        waiting.remove(request.holder);
        request.result.completeExceptionally(cause);
    }

    void refuseAll(Reason reason, String why) {
        all().forEach(each -> fail(each, new RefusedException(reason, HolderNames.describe(each.holder) + ": " + why)));
    }

    /** Refuses the calls for any address that were made before the given time, since when all hosts have shown that none is left. */
    void refuse(long viewedAt) {
        for (Request request : all()) {
            if (request.since <= viewedAt
                    && request.previous == AddressSet.NONE
                    && share.holding(request.holder) == null) {
                fail(
                        request,
                        new RefusedException(
                                Reason.EXHAUSTED, HolderNames.describe(request.holder) + ": " + describeShortage()));
            }
        }
    }

    private String describeShortage() {
        Usage usage = usage();
        String text = id.range() + " is exhausted: " + (usage.size() - usage.free()) + " of " + usage.size()
                + " are allocated or in quarantine";
        List<String> missing = sightings.holdersOf(id.vni(), AddressSet.allocatable(id.range()));
        if (missing.isEmpty() && usage.free() > 0) {
            missing = context.roster().missing().stream().map(peer -> peer.name).toList();
        }
        if (usage.inQuarantine() > 0 || share.hasLeftovers()) {
            text += "; an address will be free soon";
        } else if (missing.isEmpty() && usage.free() > 0) {
            text += "; this node cannot get the others, which may be excluded here, or held by other hosts";
        }
        return missing.isEmpty()
                ? text
                : text + "; addresses are kept for the missing host " + missing.getFirst()
                        + (missing.size() > 1 ? " and " + (missing.size() - 1) + " more" : "") + ", for up to "
                        + GoDuration.format(Duration.ofNanos(context.times().staleAfter()))
                        + ". If it is gone for good, run \"overlay-node ipam reclaim " + missing.getFirst() + "\"";
    }

    /** Ends the calls that have waited for too long, and returns when the next will have. */
    long expire() {
        for (Request request : all()) {
            long deadline = request.since + context.times().allocationTimeout();
            if (context.now() < deadline) {
                return deadline;
            }
            fail(
                    request,
                    new AllocationTimeoutException(
                            HolderNames.describe(request.holder) + " has no address: " + context.describeWait()));
        }
        return AddressTimes.NEVER;
    }

    /** Counts the addresses that this host or gossip shows. */
    Usage usage() {
        AddressSet subnet = AddressSet.allocatable(id.range());
        AddressSet granted = share.used()
                .plus(sightings.announced(id.vni()))
                .plus(sightings.absent(id.vni()))
                .intersect(subnet);
        AddressSet quarantined = share.inQuarantine()
                .plus(sightings.inQuarantine(id.vni()))
                .intersect(subnet)
                .minus(granted);
        return new Usage(
                id.range().toString(),
                subnet.size(),
                granted.size(),
                quarantined.size(),
                subnet.minus(granted).minus(quarantined).longestRun());
    }

    void logTakeover(AddressSet addresses, List<Peer> absent) {
        context.takeovers().incrementAndGet();
        LOG.info(
                "node {}: takes over {} addresses of {} without an answer from {}",
                context.self(),
                addresses.size(),
                id.range(),
                absent.getFirst().name + (absent.size() > 1 ? " and " + (absent.size() - 1) + " more hosts" : ""));
    }
}
