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
 *   <li>A <em>transfer</em> moves free addresses from one host, the <em>donor</em>. A host that has under a third as many as
 *       the host with the most asks that host for half the difference.
 *   <li>A <em>claim</em> gains {@link Unowned} addresses, and needs the answer of every host.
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
    private final Map<String, Transfer> transfers = new HashMap<>();
    private @Nullable Round<Addresses> check;
    private @Nullable Proposal proposal;
    private boolean isOpen;
    private long checkedEpoch;
    private long cursor;

    /** When the last complete check or refresh began, and the number of free addresses after it. */
    private long viewedAt = -1;

    private long freeWhenViewed;

    /** When a transfer was last refused. Earlier views are too old to justify another request. */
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

    /**
     * The current round, and what it proposes.
     *
     * @param claim the addresses that the round would gain
     * @param donor the host that is asked to transfer them, or null if the round is not a transfer
     */
    record Proposal(
            Round<Addresses> round,
            AddressSet claim,
            @Nullable String donor,
            @Nullable Binding binding) {
        boolean isTransfer() {
            return donor != null;
        }

        boolean isRefresh() {
            return claim.isEmpty() && binding == null;
        }

        Proposal without(AddressSet addresses) {
            return new Proposal(round, claim.minus(addresses), donor, binding);
        }
    }

    /** The latest transfer to a host, which a repeated question receives again. */
    private record Transfer(long round, AddressSet addresses) {}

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

    /** Starts to gather a share. Until then, a stored share is only shown and transferred to other hosts. */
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

    /** Drops the current round after the host has joined a cluster. If it has moved to an older one, its share is void. */
    void onBootstrapTimeChanged(boolean isVoid) {
        if (isVoid) {
            share.surrender(subnet);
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

    /** Handles a question, and returns the answer, with any addresses that it transfers. */
    Addresses answer(AddressMessage message, Addresses question, boolean isLatest, Remembered remembered) {
        State theirs = question.state();
        if (isLatest) {
            removeOverlap(message.from(), theirs);
        }
        if (theirs != null && theirs.free().isEmpty() && free().isEmpty()) {
            share.yieldLeftovers();
        }
        Transfer transfer = transfers.get(message.from());
        boolean isRepeated = transfer != null && transfer.round() == message.round();
        if (isLatest && !isRepeated && !question.transfer().isEmpty()) {
            // The question may rest on an old view, in which this host had more free addresses.
            AddressSet offer = isChecked()
                    ? question.transfer().intersect(free()).highest((free().size() + 1) / 2)
                    : AddressSet.EMPTY;
            transfer = new Transfer(
                    message.round(), !offer.isEmpty() && share.transferOut(offer) ? offer : AddressSet.EMPTY);
            transfers.put(message.from(), transfer);
            startCheck();
            noteShrinkage();
            alarm.setIn(0);
        }
        Binding asked = theirs == null ? null : theirs.binding();
        AddressSet transferred =
                transfer != null && transfer.round() == message.round() ? transfer.addresses() : AddressSet.EMPTY;
        return new Addresses(
                id,
                state(asked == null ? null : declared(asked.holder(), message.from())),
                transferred,
                false,
                remembered);
    }

    /** Returns the virtual IP that a service has on this host, or else the one that it had on the host that asks. */
    private @Nullable Binding declared(String service, String asker) {
        Holding holding = Objects.requireNonNullElseGet(
                share.holding(service),
                () -> new Holding(
                        sightings.previousAddresses(id.vni(), asker, service).intersect(subnet), null));
        return holding.numbers().isEmpty()
                ? null
                : new Binding(
                        service,
                        holding.numbers().first(),
                        Objects.requireNonNullElse(holding.precedence(), precedence()));
    }

    void onAnswer(AddressMessage message, Addresses answer, boolean isLatest) {
        if (isLatest) {
            removeOverlap(message.from(), answer.state());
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
        if (current.isTransfer() && !answer.transfer().isEmpty()) {
            proposal = null;
            gain(answer.transfer().intersect(current.claim()));
        } else if (current.binding() != null && declared != null && subnet.contains(declared.number())) {
            proposal = null;
            if (!requests.onDeclared(current.binding(), declared)) {
                backOff();
            }
        }
    }

    /** Gives up the addresses that another host owns or uses, including those that a donor may be about to transfer. */
    private void removeOverlap(String host, @Nullable State theirs) {
        if (theirs == null) {
            return;
        }
        AddressSet taken = theirs.share().plus(theirs.used());
        share.surrender(taken);
        sightings.forget(id.vni(), theirs.share());
        if (proposal != null && proposal.isTransfer() && !host.equals(proposal.donor())) {
            proposal = proposal.without(taken);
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

    private Addresses question(AddressSet transfer) {
        boolean isFirst = checkedEpoch == 0 && !share.hasAllocatedEndpoints();
        return new Addresses(id, state(null), transfer, isFirst, Remembered.NOTHING);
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
        if (check == null && !isChecked() && context.messenger().bootstrapTime() != 0) {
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
            alarm.setFor(
                    current.round().ask(() -> question(current.isTransfer() ? current.claim() : AddressSet.EMPTY)));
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
        if (round.hasExpired() || done.isTransfer()) {
            backOff();
            refreshAt = notBefore;
            refusedAt = context.now();
        } else if (done.binding() != null) {
            if (!requests.onUnconfirmed(done.binding(), states, free())) {
                backOff();
            }
        } else if (done.isRefresh()) {
            viewedAt = round.startedAt();
            freeWhenViewed = free().size();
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
        freeWhenViewed = free().size();
        defeats = 0;
        hasNews = true;
    }

    private void backOff() {
        notBefore = context.now() + context.backoff(++defeats);
        hasNews = true;
    }

    /**
     * Returns the next round, or null if there is nothing to ask for now. In the order of preference, that is a binding, a claim,
     * a transfer or a refresh.
     */
    private @Nullable Proposal plan(long now) {
        hasNews = false;
        share.lose(sightings.absent(id.vni()));
        Collection<State> states = views.states().values();
        AddressSet claimedByOthers = views.claimed();
        Unowned unowned = unowned(states, views.remembered(), context.roster().missing());
        if (requests.dropPreviousAddresses(states, unowned.isTakeoverDelayed())) {
            serve();
            return plan(now);
        }
        Binding binding = requests.nextBinding(states, claimedByOthers, () -> next(free()), precedence());
        AddressSet claim = unowned.claimable().minus(claimedByOthers);
        Proposal transfer = planTransfer(views.states(refusedAt), claimedByOthers);
        if (binding != null) {
            return new Proposal(new Round<>(context, _ -> true), AddressSet.EMPTY, null, binding);
        }
        if (!claim.isEmpty()) {
            return new Proposal(new Round<>(context, _ -> true), claim, null, null);
        }
        if (transfer != null) {
            return transfer;
        }
        boolean isRefreshing = proposal != null;
        if (isRefreshing) {
            return null;
        }
        // The addresses that a live host is claiming may soon be available for a transfer.
        boolean isOtherHostClaiming = !claimedByOthers.isEmpty()
                && states.stream().anyMatch(state -> !state.claim().isEmpty());
        if (unowned.isExhausted() && !isOtherHostClaiming) {
            if (!requests.isEmpty() && share.yieldLeftovers()) {
                serve();
                return plan(now);
            }
            requests.refuse(viewedAt);
        }
        return planRefresh(now, unowned, isOtherHostClaiming);
    }

    /** Returns a refresh if the views are outdated. Otherwise schedules one if this host still needs addresses, and returns null. */
    private @Nullable Proposal planRefresh(long now, Unowned unowned, boolean isOtherHostClaiming) {
        boolean areViewsOutdated = now >= refreshAt || requests.hasArrivedSince(viewedAt);
        if (areViewsOutdated) {
            refreshAt = AddressTimes.NEVER;
            return new Proposal(new Round<>(context, views::isInvolved), AddressSet.EMPTY, null, null);
        }
        boolean awaitsFirstAddresses = isOtherHostClaiming && share.owned().isEmpty();
        if (!requests.isEmpty() || awaitsFirstAddresses) {
            backOff();
            refreshAt = notBefore;
        } else if (unowned.awaitsTakeover()) {
            refreshAt = now + unowned.remainingWait();
        }
        return null;
    }

    /** Returns a request to the host that offers a previous address, or else to the one with the most free addresses, or null. */
    private @Nullable Proposal planTransfer(Map<String, State> states, AddressSet claimed) {
        AddressSet previous = requests.demand(false).previous();
        String donor = "";
        AddressSet largestOffer = AddressSet.EMPTY;
        for (var each : states.entrySet()) {
            AddressSet offer = each.getValue()
                    .free()
                    .intersect(subnet)
                    .minus(claimed.plus(share.owned()).plus(settings.excluded()));
            if (!offer.intersect(previous).isEmpty()) {
                return transferFrom(each.getKey(), offer.intersect(previous));
            }
            if (offer.size() > largestOffer.size()) {
                donor = each.getKey();
                largestOffer = offer;
            }
        }
        long own = free().size();
        long amount = (largestOffer.size() - own + (requests.isEmpty() ? 0 : 1)) / 2;
        if (amount <= 0 || 3 * own >= largestOffer.size()) {
            return null;
        }
        return transferFrom(
                donor,
                defeats > 0 && context.random().nextBoolean()
                        ? largestOffer.lowest(amount)
                        : largestOffer.highest(amount));
    }

    private Proposal transferFrom(String donor, AddressSet addresses) {
        return new Proposal(new Round<>(context, peer -> peer.name.equals(donor)), addresses, donor, null);
    }

    // Allocation.

    private Precedence precedence() {
        return new Precedence(context.messenger().bootstrapTime(), share.stamp());
    }

    private void serve() {
        if (requests.serve(this::free, this::next, views, precedence())) {
            defeats = 0;
            noteShrinkage();
        }
    }

    /** Looks for more addresses once half of the free ones are gone. */
    private void noteShrinkage() {
        if (2 * free().size() < freeWhenViewed) {
            freeWhenViewed = 0;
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
        transfers.keySet().removeIf(host -> !context.roster().isLive(host));
    }
}
