package io.dunlin.node.state.addresses;

import io.dunlin.node.state.records.Precedence;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * One host's part of a subnet: the addresses that it owns, who holds which, and the quarantine of released ones. A holder's
 * address may lie outside the owned ones, as a static address or a virtual IP does. Not thread-safe.
 */
final class Share {
    private final Context context;
    private final StoredState.ShareFile file;
    private final Map<String, Holding> holdings = new HashMap<>();
    private final Tally used = new Tally();

    private final Map<String, HolderState> states = new HashMap<>();

    /** The addresses in quarantine, by their last holder, in the order of their release. */
    private final SequencedMap<String, Released> released = new LinkedHashMap<>();

    private final Tally quarantined = new Tally();
    private AddressSet owned;
    private long stamp;

    /** A holder's addresses in the subnet. Only an allocated one has a precedence, and is stored. */
    record Holding(AddressSet numbers, @Nullable Precedence precedence) {}

    /** Where a holder's addresses come from, which decides what a failed attach and the removal of leftovers do with them. */
    private enum HolderState {
        /** The holder has received them since the start. A failed attach frees them at once. */
        NEW,
        /** The holder has taken them back out of quarantine. A failed attach returns them there. */
        REUSED,
        /** They come from the state file, and the holder has not asked for them. They are released if it stays away. */
        LEFTOVER,
        /** They come from the state file, and the holder has asked for them. A failed attach makes them a leftover again. */
        RESTORED,
        /** They come from the state file, and are kept for a holder that will be attached later, even if an attach fails. */
        EXPECTED
    }

    private record Released(AddressSet numbers, long latest, long until, boolean isRestored) {}

    Share(Context context, StoredState.ShareFile file, StoredState.StoredShare stored) {
        this.context = context;
        this.file = file;
        this.owned = stored.owned;
        this.stamp = stored.stamp;
        stored.released.forEach((holder, numbers) -> quarantine(holder, numbers, true));
        stored.holdings.forEach(this::hold);
        states.replaceAll((_, _) -> HolderState.LEFTOVER);
    }

    AddressSet owned() {
        return owned;
    }

    long stamp() {
        return stamp;
    }

    AddressSet used() {
        return used.all();
    }

    AddressSet inQuarantine() {
        while (!released.isEmpty() && released.firstEntry().getValue().until() <= context.now()) {
            endQuarantine(released.firstEntry().getKey());
        }
        return quarantined.all();
    }

    Map<String, Holding> holdings() {
        return Collections.unmodifiableMap(holdings);
    }

    @Nullable
    Holding holding(String holder) {
        return holdings.get(holder);
    }

    /** Returns the address in quarantine that only this holder may have back, or {@link AddressSet#NONE}. */
    long releasedBy(String holder) {
        Released last = released.get(holder);
        if (last == null || used().contains(last.latest())) {
            return AddressSet.NONE;
        }
        // A quarantine begins anew at a restart, so it may have ended before, and a missing host may have claimed the
        // address.
        boolean isDoubtful = last.isRestored()
                && !owned.contains(last.latest())
                && !context.roster().missing().isEmpty();
        return isDoubtful ? AddressSet.NONE : last.latest();
    }

    /** Returns whether a restart must keep the address of an endpoint. */
    boolean hasAllocatedEndpoints() {
        return holdings.entrySet().stream()
                .anyMatch(each -> each.getValue().precedence() != null && !HolderNames.isVips(each.getKey()));
    }

    /** Adds addresses, and sets the stamp above this host's clock and the stamps that it has seen. */
    void gain(AddressSet addresses, long seenStamp) {
        stamp = Math.max(context.clock().wallMillis(), Math.max(stamp, seenStamp) + 1);
        setOwned(owned.plus(addresses));
    }

    void lose(AddressSet addresses) {
        setOwned(owned.minus(addresses));
    }

    /**
     * Removes addresses that other hosts may have, and stores that at once. Those hosts keep the addresses when they see this
     * share, so a crash must not bring them back.
     */
    void surrender(AddressSet addresses) {
        if (!owned.intersect(addresses).isEmpty()) {
            lose(addresses);
            context.store().trySync();
        }
    }

    /** Removes the addresses of a transfer. Returns false, and keeps them, if that cannot be stored. */
    boolean transferOut(AddressSet addresses) {
        AddressSet before = owned;
        lose(addresses);
        if (!context.store().trySync()) {
            setOwned(before);
            return false;
        }
        return true;
    }

    private void setOwned(AddressSet addresses) {
        if (!addresses.equals(owned)) {
            owned = addresses;
            file.putOwned(owned, stamp);
        }
    }

    /** Replaces a holder's addresses. Virtual IPs leave the share, because any host that declares the service keeps them in use. */
    void hold(String holder, Holding holding) {
        Holding before = holdings.get(holder);
        if (before != null
                && before.numbers().equals(holding.numbers())
                && (before.precedence() != null || holding.precedence() == null)) {
            keep(holder); // The allocation stays stored.
            return;
        }
        release(holder, true);
        boolean isReused =
                released.containsKey(holder) && released.get(holder).numbers().equals(holding.numbers());
        if (isReused) {
            endQuarantine(holder);
        }
        states.put(holder, isReused ? HolderState.REUSED : HolderState.NEW);
        holdings.put(holder, holding);
        used.add(holding.numbers());
        file.putHolding(holder, holding);
        if (HolderNames.isVips(holder)) {
            lose(holding.numbers());
        }
    }

    void release(String holder, boolean needsQuarantine) {
        Holding holding = holdings.remove(holder);
        states.remove(holder);
        if (holding != null) {
            used.remove(holding.numbers());
            file.putHolding(holder, null);
            if (needsQuarantine) {
                quarantine(holder, holding.numbers(), false);
            }
            if (holding.precedence() != null
                    && !owned.contains(holding.numbers().first())) {
                context.store().syncBeforeSending(); // Others may claim it, so it must not come back after a crash.
            }
        }
    }

    private void quarantine(String holder, AddressSet numbers, boolean isRestored) {
        Released earlier = released.remove(holder);
        AddressSet before = earlier == null ? AddressSet.EMPTY : earlier.numbers();
        released.put(
                holder,
                new Released(
                        before.plus(numbers),
                        numbers.first(),
                        context.now() + context.times().quarantine(),
                        isRestored));
        quarantined.add(numbers.minus(before));
        file.putReleased(holder, before.plus(numbers));
    }

    private void endQuarantine(String holder) {
        quarantined.remove(Objects.requireNonNull(released.remove(holder)).numbers());
        file.putReleased(holder, AddressSet.EMPTY);
    }

    /** Notes that the holder of a stored address has come back. */
    void keep(String holder) {
        states.replace(holder, HolderState.LEFTOVER, HolderState.RESTORED);
    }

    /** Keeps a stored address for a holder that will be attached later. */
    void expect(String holder) {
        states.replace(holder, HolderState.LEFTOVER, HolderState.EXPECTED);
    }

    /** Undoes a failed attach. A new address is free at once, and a stored one stays the holder's. */
    void abandon(String holder) {
        switch (states.get(holder)) {
            case NEW -> release(holder, false);
            case REUSED -> release(holder, true);
            case RESTORED -> states.put(holder, HolderState.LEFTOVER);
            case null -> {} // The attach has failed before it had an address.
            case LEFTOVER, EXPECTED -> {}
        }
    }

    /** Gives up everything. Services may still have their virtual IPs back after a restart, unless others have claimed them. */
    void retire() {
        List.copyOf(holdings.keySet()).forEach(holder -> release(holder, true));
        lose(owned);
    }

    boolean hasLeftovers() {
        return states.containsValue(HolderState.LEFTOVER);
    }

    /** Releases the leftovers. The time since the start counts as their quarantine. */
    void releaseLeftovers() {
        boolean needsQuarantine = context.now() < context.times().quarantine();
        List<String> leftovers = states.keySet().stream()
                .filter(holder -> states.get(holder) == HolderState.LEFTOVER)
                .toList();
        leftovers.forEach(holder -> release(holder, needsQuarantine));
    }

    /** Releases the leftovers for a full subnet, once they have had a minute to come back. Returns whether there were any. */
    boolean yieldLeftovers() {
        boolean isDue = hasLeftovers() && context.now() >= context.times().reattachGrace();
        if (isDue) {
            releaseLeftovers();
        }
        return isDue;
    }
}
