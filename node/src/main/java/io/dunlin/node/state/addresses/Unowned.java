package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Remembered;
import io.dunlin.node.state.addresses.AddressMessage.State;
import io.dunlin.node.state.addresses.Roster.Peer;
import java.util.List;
import java.util.function.Function;

/**
 * The addresses of a subnet that no answering host shows, and which of them this host may claim. If every listed host has
 * answered, it claims them eagerly. Otherwise they may be a missing host's, and the claim is a <em>takeover</em>, which waits until
 * addresses are short and all missing hosts have been silent for long enough. Remembered addresses are claimed last.
 */
final class Unowned {
    /** Once a host has been missing for an hour, a takeover begins when less than this part of the spare addresses is owned. */
    private static final int LOW_WATER = 5;

    private final Context context;
    private final AddressSet subnet;
    private final List<Peer> missing;
    private final Demand demand;
    private final AddressSet previous;
    private final AddressSet fresh;
    private final AddressSet stale;
    private final long free;
    private final long requiredSilence;

    /**
     * What the calls on this host are waiting for.
     *
     * @param count the number of calls that would take any address
     * @param previous the previous addresses that the other calls want back
     * @param mayBeNew whether the network can be one in which nobody has allocated yet
     */
    record Demand(int count, AddressSet previous, boolean mayBeNew) {}

    /** Looks at the states of all answering hosts, including this one. */
    Unowned(
            Context context,
            AddressSet subnet,
            List<State> states,
            List<Remembered> remembered,
            List<Peer> missing,
            Demand demand) {
        this.context = context;
        this.subnet = subnet;
        this.missing = missing;
        this.demand = demand;
        AddressSet rest = subnet.minus(union(states, State::held));
        AddressSet blocked = union(
                remembered,
                each -> each.blocked()
                        .plus(AddressSet.union(List.copyOf(each.absent().values()))));
        this.previous = rest.intersect(demand.previous());
        this.stale = rest.minus(blocked).intersect(union(remembered, Remembered::stale));
        this.fresh = rest.minus(blocked).minus(stale);
        this.free = union(states, State::free).size();
        long used = union(states, State::used).size();
        AddressTimes times = context.times();
        if (previous.isEmpty() && demand.mayBeNew() && fresh.equals(subnet)) {
            this.requiredSilence = times.takeoverDelayIfNew();
        } else if (previous.isEmpty() && union(states, State::share).size() - used - free > used + free) {
            this.requiredSilence = times.takeoverDelayIfQuarantined();
        } else {
            this.requiredSilence = times.takeoverDelay();
        }
    }

    private static <T> AddressSet union(List<T> all, Function<T, AddressSet> part) {
        return AddressSet.union(all.stream().map(part).toList());
    }

    /** Returns the addresses that this host wants, whether or not it must still wait for them. */
    private AddressSet wanted() {
        boolean isShort = demand.count() > 0 && free == 0;
        if (isShort && fresh.isEmpty()) {
            return previous.plus(stale.lowest(demand.count()));
        }
        if (missing.isEmpty()) {
            return previous.plus(fresh);
        }
        return previous.isEmpty() && (isShort || isLow())
                ? new Windows(context, missing, subnet).ours(fresh)
                : previous;
    }

    /** Where hosts keep being replaced, one has always just failed, so a takeover must not wait for the last address. */
    private boolean isLow() {
        return LOW_WATER * free < free + fresh.size()
                && missing.stream()
                        .anyMatch(peer -> peer.silence() >= context.times().staleAfter());
    }

    /** Returns how much longer the missing hosts must be silent. */
    long remainingWait() {
        return missing.stream()
                .mapToLong(peer -> Math.max(0, requiredSilence - peer.silence()))
                .max()
                .orElse(0);
    }

    /** Returns whether a missing host has not been silent for long enough to claim anything. */
    boolean isTakeoverDelayed() {
        return remainingWait() > 0;
    }

    /** Returns whether this host wants addresses that it can claim once the missing hosts have been silent for long enough. */
    boolean awaitsTakeover() {
        return !wanted().isEmpty() && isTakeoverDelayed();
    }

    AddressSet claimable() {
        return isTakeoverDelayed() ? AddressSet.EMPTY : wanted();
    }

    /** Returns whether no address can be had within a minute, unless one is released. */
    boolean isExhausted() {
        return free == 0
                && (wanted().isEmpty() || remainingWait() > context.times().takeoverDelay());
    }
}
