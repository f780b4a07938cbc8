package io.dunlin.node.state.addresses;

import io.dunlin.ipam.Policy;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.addresses.AddressMessage.Addresses;
import io.dunlin.node.state.addresses.AddressMessage.Binding;
import io.dunlin.node.state.addresses.AddressMessage.Remembered;
import io.dunlin.node.state.addresses.AddressMessage.State;
import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import io.dunlin.node.state.addresses.Roster.Peer;
import io.dunlin.node.state.addresses.Share.Holding;
import io.dunlin.node.state.records.Precedence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the addresses of one subnet on a host. An attach takes a free address of the {@link Share}, without any message.
 * The share grows through rounds, one at a time:
 *
 * <ul>
 *   <li>A <em>gift</em>: a host with under a third of the richest host's free addresses asks it for half the difference.
 *   <li>A <em>claim</em> to {@link Unowned} addresses, which needs the answer of every host.
 *   <li>A <em>binding</em> proposes a service's virtual IP to every host.
 *   <li>A <em>refresh</em> only updates the {@link Views}.
 * </ul>
 *
 * <p>Every message shows the sender's pending proposal, so of two rivals at least one sees the other. After a start, a pause
 * or the return of a missing host, a <em>check</em> must remove any overlap before the share is used. Not thread-safe.
 */
final class Allocator {
    private final Context context;
    private final SubnetId id;
    private final AddressSet subnet;
    private final Share share;
    private final Views views;
    private final Sightings sightings;
    private final Settings settings;
    private final RunningClock.Alarm alarm;
    private final Requests requests;
    private final Map<String, Gift> gifts = new HashMap<>();
    private @Nullable Round<Addresses> check;
    private @Nullable Proposal proposal;
    private boolean isOpen;
    private long checkedEpoch;
    private long cursor;

    /** When the last complete check or refresh began, and the number of free addresses after it. */
    private long viewedAt = -1;

    private long level;

    /** When a gift was last refused. The views from before are too old to ask for another. */
    private long refusedAt = -1;

    private long refreshAt = AddressTimes.NEVER;
    private boolean hasNews;
    private int defeats;
    private long notBefore;

    /**
     * What the node's configuration and the network's history decide.
     *
     * @param excluded the addresses that this host must not allocate
     * @param isRestored whether the network comes from the state file
     */
    record Settings(AddressSet excluded, Policy policy, boolean isRestored) {}

    /** The current round, and what it proposes. */
    record Proposal(
            Round<Addresses> round,
            AddressSet claim,
            boolean isGift,
            @Nullable Binding binding) {
        boolean isRefresh() {
            return claim.isEmpty() && binding == null;
        }
    }

    private record Gift(long round, AddressSet addresses) {}

    Allocator(Context context, SubnetId id, Share share, Views views, Sightings sightings, Settings settings) {
        this.context = context;
        this.id = id;
        this.subnet = AddressSet.allocatable(id.range());
        this.share = share;
        this.views = views;
        this.sightings = sightings;
        this.settings = settings;
        this.alarm = context.clock().new Alarm(this::step);
        this.requests = new Requests(context, id, share, sightings);
    }

    SubnetId id() {
        return id;
    }

    Share share() {
        return share;
    }

    Requests requests() {
        return requests;
    }

    /** Starts to gather a share. Until then, a stored one only answers and gives. */
    void open() {
        isOpen = true;
        hasNews = true;
        step();
    }

    void close() {
        isOpen = false;
        check = null;
        proposal = null;
        requests.refuseAll(Reason.CLOSED, "the network is closed");
    }

    /** Drops the current round after the host has joined, or has learned of an earlier founding, under which its share is void. */
    void onFounding(boolean isVoid) {
        if (isVoid) {
            share.lose(subnet);
        }
        proposal = null;
        step();
    }

    /** Makes the next allocation start at a random address, because hosts that this one does not know may use the first. */
    void scatter() {
        cursor = subnet.first() + context.random().nextLong(subnet.size());
    }

    /** Takes addresses at once. The other hosts remove them from their shares when they see this one's state. */
    void claim(String holder, Holding holding) {
        share.hold(holder, holding);
        if (!holding.numbers()
                .minus(share.owned())
                .minus(sightings.announced(id.vni()))
                .isEmpty()) {
            refreshAt = Math.min(refreshAt, context.now());
            alarm.setIn(0);
        }
    }

    // Messages.

    /** Handles a question, and returns the state and the gift for the answer. */
    Addresses answer(AddressMessage message, Addresses question, boolean isLatest, Remembered remembered) {
        State theirs = question.state();
        if (isLatest) {
            removeOverlap(theirs);
        }
        if (theirs != null && theirs.free().isEmpty() && free().isEmpty()) {
            share.yieldLeftovers();
        }
        Gift gift = gifts.get(message.from());
        boolean isRepeated = gift != null && gift.round() == message.round();
        if (isLatest && !isRepeated && !question.gift().isEmpty()) {
            // The question may rest on an old view, in which this host was richer.
            AddressSet offer =
                    isChecked() ? question.gift().intersect(free()).highest((free().size() + 1) / 2) : AddressSet.EMPTY;
            gift = new Gift(message.round(), !offer.isEmpty() && share.give(offer) ? offer : AddressSet.EMPTY);
            gifts.put(message.from(), gift);
            startCheck();
            noteShrinkage();
            alarm.setIn(0);
        }
        Binding asked = theirs == null ? null : theirs.binding();
        AddressSet given = gift != null && gift.round() == message.round() ? gift.addresses() : AddressSet.EMPTY;
        return new Addresses(
                id, state(asked == null ? null : declared(asked.holder(), message.from())), given, false, remembered);
    }

    /** Returns the virtual IP that a service has on this host, or else the one that it had on the host that asks. */
    private @Nullable Binding declared(String service, String asker) {
        Holding holding = Objects.requireNonNullElseGet(
                share.holding(service),
                () -> new Holding(sightings.former(id.vni(), asker, service).intersect(subnet), null));
        return holding.numbers().isEmpty()
                ? null
                : new Binding(
                        service,
                        holding.numbers().first(),
                        Objects.requireNonNullElse(holding.precedence(), precedence()));
    }

    void onAnswer(AddressMessage message, Addresses answer, boolean isLatest) {
        if (isLatest) {
            removeOverlap(answer.state());
        }
        if (check != null && check.accept(message, answer)) {
            sightings.merge(id.vni(), answer.remembered(), share.owned().plus(share.used()));
        } else if (proposal != null && proposal.round().accept(message, answer)) {
            sightings.merge(id.vni(), answer.remembered(), share.owned().plus(share.used()));
            onAnswer(proposal, answer);
        }
        step();
    }

    private void onAnswer(Proposal current, Addresses answer) {
        State state = answer.state();
        Binding declared = state == null ? null : state.declared();
        if (current.isGift() && !answer.gift().isEmpty()) {
            proposal = null;
            gain(answer.gift().intersect(current.claim()));
        } else if (current.binding() != null && declared != null && subnet.contains(declared.number())) {
            proposal = null;
            if (!requests.onDeclared(current.binding(), declared)) {
                backOff();
            }
        }
    }

    private void removeOverlap(@Nullable State theirs) {
        if (theirs != null) {
            share.lose(theirs.share().plus(theirs.used()));
            sightings.forget(id.vni(), theirs.share());
        }
    }

    private State state(@Nullable Binding declared) {
        return new State(
                share.owned(),
                context.store().isFailing() ? AddressSet.EMPTY : free(),
                share.used().plus(share.inQuarantine().minus(share.owned())),
                proposal == null ? AddressSet.EMPTY : proposal.claim(),
                share.stamp(),
                proposal == null ? null : proposal.binding(),
                declared);
    }

    private Addresses question(AddressSet gift) {
        boolean isFirst = checkedEpoch == 0 && !share.hasAllocatedEndpoints();
        return new Addresses(id, state(null), gift, isFirst, Remembered.NOTHING);
    }

    AddressSet free() {
        Binding binding = proposal == null ? null : proposal.binding();
        return share.owned()
                .minus(share.used())
                .minus(share.inQuarantine())
                .minus(sightings.announced(id.vni()))
                .minus(sightings.inQuarantine(id.vni()))
                .minus(sightings.absent(id.vni()))
                .minus(settings.excluded())
                .minus(AddressSet.of(binding == null ? AddressSet.NONE : binding.number()));
    }

    // Rounds.

    boolean isBusy() {
        return check != null || proposal != null || !requests.isEmpty() || (isOpen && !isChecked());
    }

    private boolean isChecked() {
        return checkedEpoch == context.roster().epoch();
    }

    private void startCheck() {
        if (check == null && !isChecked() && context.messenger().founding() != 0) {
            check = new Round<>(context, peer -> peer.epoch() > checkedEpoch);
        }
    }

    /** Serves the waiting calls, and starts, repeats or ends the rounds that are due. */
    void step() {
        long now = context.now();
        alarm.setFor(requests.serveStored());
        if (isOpen) {
            startCheck();
        }
        if (check != null && check.isComplete()) {
            viewedAt = checkedEpoch == 0 ? check.startedAt() : viewedAt;
            checkedEpoch = context.roster().epoch();
            check = null;
            hasNews = true;
        }
        while (advance(now)) {
            now = context.now(); // A round without other hosts completes at once.
        }
        if (check != null) {
            alarm.setFor(check.ask(() -> question(AddressSet.EMPTY)));
        }
        Proposal current = proposal;
        if (current != null) {
            alarm.setFor(current.round().ask(() -> question(current.isGift() ? current.claim() : AddressSet.EMPTY)));
        } else if (isOpen && isChecked()) {
            alarm.setFor(Math.max(notBefore, hasNews || !requests.isEmpty() ? now : refreshAt));
        }
        alarm.setFor(requests.expire());
    }

    /** Returns whether it has started a round. */
    private boolean advance(long now) {
        Proposal current = proposal;
        if (current != null && (current.round().hasExpired() || current.round().isComplete())) {
            proposal = null;
            finish(current);
        }
        if (!isOpen || !isChecked()) {
            return false;
        }
        serve();
        boolean isWanted = proposal == null
                ? hasNews || now >= refreshAt || !requests.isEmpty()
                : proposal.isRefresh() && !requests.isEmpty();
        Proposal next = isWanted && now >= notBefore ? plan(now) : null;
        if (next != null) {
            propose(next);
        }
        return next != null;
    }

    void propose(Proposal next) {
        proposal = next;
    }

    private void finish(Proposal done) {
        Round<Addresses> round = done.round();
        List<State> states = round.answers().stream()
                .map(Addresses::state)
                .filter(Objects::nonNull)
                .toList();
        if (round.hasExpired() || done.isGift()) {
            backOff();
            refreshAt = notBefore;
            refusedAt = context.now();
        } else if (done.binding() != null) {
            if (!requests.onUnconfirmed(done.binding(), states, free())) {
                backOff();
            }
        } else if (done.isRefresh()) {
            viewedAt = round.startedAt();
            level = free().size();
            hasNews = true;
        } else {
            List<Remembered> remembered =
                    round.answers().stream().map(Addresses::remembered).toList();
            List<Peer> absent = round.absent();
            AddressSet won =
                    done.claim().intersect(unowned(states, remembered, absent).claimable());
            if (won.isEmpty()) {
                backOff();
                refreshAt = notBefore;
                return;
            }
            if (!absent.isEmpty()) {
                requests.logTakeover(won, absent);
            }
            gain(won);
        }
    }

    private Unowned unowned(Collection<State> others, List<Remembered> theirs, List<Peer> missing) {
        var states = new ArrayList<>(others);
        states.add(new State(share.owned(), free(), state(null).used(), AddressSet.EMPTY, 0, null, null));
        var remembered = new ArrayList<>(theirs);
        remembered.add(sightings.remembered(id.vni(), null));
        // A host that has lost its state no longer shows the addresses of its rows, but is about to claim them.
        AddressSet blocked = settings.excluded().plus(sightings.announced(id.vni()));
        remembered.add(new Remembered(blocked, Map.of(), AddressSet.EMPTY, Map.of()));
        return new Unowned(context, subnet, states, remembered, missing, requests.demand(!settings.isRestored()));
    }

    private void gain(AddressSet addresses) {
        share.gain(
                addresses,
                views.states().values().stream().mapToLong(State::stamp).max().orElse(0));
        sightings.forget(id.vni(), addresses);
        level = free().size();
        defeats = 0;
        hasNews = true;
    }

    private void backOff() {
        notBefore = context.now() + context.backoff(++defeats);
        hasNews = true;
    }

    /** Returns the next round, or null if there is nothing to ask for now. */
    private @Nullable Proposal plan(long now) {
        hasNews = false;
        share.lose(sightings.absent(id.vni()));
        Map<String, State> states = views.states();
        AddressSet claimed = views.claimed();
        Unowned unowned =
                unowned(states.values(), views.remembered(), context.roster().missing());
        if (requests.dropFormers(states.values(), unowned.remainingWait() > 0)) {
            serve();
            return plan(now);
        }
        Binding binding = requests.nextBinding(states.values(), claimed, () -> next(free()), precedence());
        AddressSet claim = unowned.claimable().minus(claimed);
        Proposal gift = planGift(views.states(refusedAt), claimed);
        if (binding != null || !claim.isEmpty()) {
            return new Proposal(
                    new Round<>(context, _ -> true), binding == null ? claim : AddressSet.EMPTY, false, binding);
        }
        if (gift != null || proposal != null) {
            return gift;
        }
        boolean isContested = !claimed.isEmpty()
                && states.values().stream().anyMatch(state -> !state.claim().isEmpty());
        if (unowned.isExhausted() && !isContested) {
            if (!requests.isEmpty() && share.yieldLeftovers()) {
                serve();
                return plan(now);
            }
            requests.refuse(viewedAt);
        }
        if (now >= refreshAt || requests.hasArrivedSince(viewedAt)) {
            refreshAt = AddressTimes.NEVER;
            return new Proposal(new Round<>(context, views::isInvolved), AddressSet.EMPTY, false, null);
        }
        if (!requests.isEmpty() || (isContested && share.owned().isEmpty())) {
            backOff();
            refreshAt = notBefore;
        } else if (!unowned.wanted().isEmpty() && unowned.remainingWait() > 0) {
            refreshAt = now + unowned.remainingWait();
        }
        return null;
    }

    private @Nullable Proposal planGift(Map<String, State> states, AddressSet claimed) {
        AddressSet formers = requests.demand(false).formers();
        String donor = "";
        AddressSet richest = AddressSet.EMPTY;
        for (var each : states.entrySet()) {
            AddressSet offer = each.getValue()
                    .free()
                    .intersect(subnet)
                    .minus(claimed.plus(share.owned()).plus(settings.excluded()));
            if (!offer.intersect(formers).isEmpty()) {
                return gift(each.getKey(), offer.intersect(formers));
            }
            if (offer.size() > richest.size()) {
                donor = each.getKey();
                richest = offer;
            }
        }
        long own = free().size();
        long amount = (richest.size() - own + (requests.isEmpty() ? 0 : 1)) / 2;
        if (amount <= 0 || 3 * own >= richest.size()) {
            return null;
        }
        return gift(
                donor,
                defeats > 0 && context.random().nextBoolean() ? richest.lowest(amount) : richest.highest(amount));
    }

    private Proposal gift(String donor, AddressSet addresses) {
        return new Proposal(new Round<>(context, peer -> peer.name.equals(donor)), addresses, true, null);
    }

    // Allocation.

    private Precedence precedence() {
        return new Precedence(context.messenger().founding(), share.stamp());
    }

    private void serve() {
        if (requests.serve(this::free, this::next, views, precedence())) {
            defeats = 0;
            noteShrinkage();
        }
    }

    /** Looks for more addresses once half of the free ones are gone. */
    private void noteShrinkage() {
        if (2 * free().size() < level) {
            level = 0;
            refreshAt = Math.min(refreshAt, context.now());
        }
    }

    /** Chooses one of the free addresses, or returns {@link AddressSet#NONE}. */
    private long next(AddressSet free) {
        List<Peer> missing = context.roster().missing();
        if (!missing.isEmpty()) {
            return new Windows(context, missing, subnet).best(free).first();
        }
        long next = settings.policy() == Policy.NEXT_FIT ? free.ceiling(cursor) : AddressSet.NONE;
        next = next == AddressSet.NONE ? free.first() : next;
        cursor = next == AddressSet.NONE ? cursor : next + 1;
        return next;
    }

    void expire() {
        gifts.keySet().removeIf(host -> !context.roster().isLive(host));
    }
}
