package io.dunlin.node.state.addresses;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.addresses.AddressMessage.Definition;
import io.dunlin.node.state.addresses.AddressMessage.Names;
import io.dunlin.node.state.addresses.AddressMessage.Status;
import io.dunlin.node.state.records.EgressNotice;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the definition of a network that a node opens. It proposes the known one, or else a new one, to every host. It succeeds
 * when a host has that definition open, or when all have answered without a conflict. A stored definition and a complete
 * specification need no round.
 *
 * <p>JVMs are never asked, so a JVM also announces a new definition, and every node lets gossip settle before it uses one.
 * Not thread-safe.
 */
final class Opening {
    private final Context context;
    private final KnownNetworks known;
    private final EgressHolders egress;
    private final SubnetSearch search;
    private final NetworkRequest request;
    private final String name;
    private final BooleanSupplier knowsCluster;
    private final RunningClock.Alarm alarm;
    private final CompletableFuture<NetworkRecord> result = new CompletableFuture<>();
    private final long since;
    private @Nullable NetworkRecord stored;
    private @Nullable Round<Names> round;
    private @Nullable NetworkRecord proposal;
    private boolean hasAsked;

    /** The definition that other nodes announce, and since when it is known to exist. */
    private @Nullable NetworkRecord seen;

    private long seenAt;
    private int defeats;
    private long notBefore;

    /** When a JVM has announced its new definition. */
    private long announcedAt = AddressTimes.NEVER;

    /**
     * Creates the state machine.
     *
     * @param stored the definition from the state file, or null
     * @param step runs {@link #step} with up-to-date rows
     */
    Opening(
            Context context,
            KnownNetworks known,
            EgressHolders egress,
            SubnetSearch search,
            NetworkRequest request,
            @Nullable NetworkRecord stored,
            BooleanSupplier knowsCluster,
            Runnable step) {
        this.context = context;
        this.known = known;
        this.egress = egress;
        this.search = search;
        this.request = request;
        this.name = request.spec().name();
        this.stored = stored;
        this.knowsCluster = knowsCluster;
        this.alarm = context.clock().new Alarm(step);
        this.since = context.now();
    }

    CompletableFuture<NetworkRecord> result() {
        return result;
    }

    void onAnswer(AddressMessage message, Names answer) {
        NetworkRecord proposed = proposal;
        if (round != null && round.accept(message, answer) && proposed != null) {
            answer.definitions().stream()
                    .filter(each -> each.name().equals(name)
                            && each.status() == Status.OPEN
                            && each.record().isEquivalentTo(proposed))
                    .findFirst()
                    .ifPresent(each -> result.complete(each.record()));
        }
    }

    void refuse(Reason reason, String why) {
        withdraw();
        result.completeExceptionally(new RefusedException(reason, "network \"" + name + "\" " + why));
    }

    private void withdraw() {
        if (announcedAt != AddressTimes.NEVER) {
            announcedAt = AddressTimes.NEVER;
            context.cluster().withdraw(name);
        }
        if (proposal != null) {
            propose(null);
        }
        round = null;
    }

    private void propose(@Nullable NetworkRecord record) {
        proposal = record;
        Definition own = known.own(name);
        if (own == null || own.status() == Status.PROPOSED) {
            known.setOwn(name, record, Status.PROPOSED);
        }
    }

    void step() {
        while (!result.isDone() && advance(context.now())) {
            // A round without other hosts completes at once.
        }
        if (result.isDone()) {
            return;
        }
        if (context.now() - since >= context.times().allocationTimeout()) {
            refuse(Reason.UNAVAILABLE, "cannot be opened: " + context.describeWait());
        } else if (round != null) {
            NetworkRecord proposed = proposal;
            alarm.setFor(round.ask(() -> new Names(
                    name,
                    proposed == null
                            ? List.of()
                            : List.of(new Definition(name, egress.forMessage(name, proposed), Status.PROPOSED)))));
        } else {
            alarm.setFor(
                    notBefore > context.now()
                            ? notBefore
                            : context.now() + context.times().gossipDelay() / 20);
        }
    }

    /** Returns whether it has started or ended a round. */
    private boolean advance(long now) {
        if (announcedAt != AddressTimes.NEVER) {
            return settle(Objects.requireNonNull(proposal), now);
        }
        if (round != null) {
            boolean hasJvmTimedOut = !context.messenger().isHost()
                    && now - round.startedAt() >= context.times().responseTimeout();
            if (round.isComplete() || hasJvmTimedOut) {
                finishRound(now);
            } else if (round.hasExpired()) {
                withdraw();
            }
            return round == null;
        }
        if (stored != null) {
            return restore(stored);
        }
        Definition best = best();
        if (best != null && best.status() == Status.OPEN) {
            return join(best.record().with(EgressNotice.NONE), now);
        }
        if (request.spec().isComplete() && !request.options().isExistingOnly()) {
            result.complete(
                    best == null || best.status() == Status.PROPOSED
                            ? create(request.spec().subnets())
                            : best.record());
            return false;
        }
        return mayAsk(now) && start(best);
    }

    /** Returns the definition to join. A stored or absent one that differs from the request is no obstacle. */
    private @Nullable Definition best() {
        return known.ofOthers(name).stream()
                .filter(each -> each.status() == Status.OPEN
                        || each.status() == Status.PROPOSED
                        || request.mismatch(each.record()) == null)
                .findFirst()
                .orElse(null);
    }

    private boolean mayAsk(long now) {
        return now >= notBefore
                && (context.messenger().isHost()
                        ? context.messenger().bootstrapTime() != 0
                        : knowsCluster.getAsBoolean());
    }

    /** Opens a network from the state file, which takes its encryption from the request, or drops a definition that no longer fits. */
    private boolean restore(NetworkRecord record) {
        NetworkSpec spec = request.spec();
        NetworkRecord live = known.oldestRow(name).orElse(null);
        if (!spec.isComplete() && live == null && context.expectsRows()) {
            return false;
        }
        NetworkRecord chosen = live != null && live.isOlderThan(record) ? live : record;
        if (chosen.isEncrypted() != spec.isEncrypted() && chosen.hasSameAddresses(record)) {
            if (spec.isEncrypted()) {
                chosen = chosen.encrypted();
            } else if (live == null || !live.isEncrypted()) {
                if (!spec.isComplete() && !knowsCluster.getAsBoolean()) {
                    return false; // The other members may still encrypt the network.
                }
                chosen = chosen.plaintext();
            }
        }
        stored = null;
        if (request.mismatch(chosen) == null
                && chosen.hasSameAddresses(record)
                && (live == null || live.hasSameAddresses(record) || request.hasStoredAddresses())) {
            result.complete(chosen);
        }
        return true;
    }

    private boolean join(NetworkRecord live, long now) {
        String mismatch = request.mismatch(live);
        if (mismatch != null) {
            // The first definition that a new node hears of may be that of a member whose network has been superseded.
            if (request.spec().isComplete() || knowsCluster.getAsBoolean()) {
                refuse(Reason.MISMATCH, mismatch);
            }
            return false;
        }
        if (!live.equals(seen)) {
            // The clocks of two nodes decide only about a row that was there from the start.
            long age = TimeUnit.MILLISECONDS.toNanos(context.clock().wallMillis() - live.createdAtMillis());
            seenAt = now - (seen == null && !hasAsked ? Math.max(0, age) : 0);
            seen = live;
        }
        boolean isSettled = now - seenAt >= context.times().gossipDelay()
                || context.roster().peer(live.creator()) != null
                || (context.messenger().isHost() && live.creator().equals(context.self()));
        if (request.spec().isComplete() || (isSettled && !context.messenger().isHost())) {
            result.complete(live);
            return false;
        }
        return isSettled && mayAsk(now) && ask(live);
    }

    /** Proposes what another node has, or else a new definition. If nothing can be proposed yet, it only asks. */
    private boolean start(@Nullable Definition best) {
        if (best != null && best.status() == Status.PROPOSED) {
            boolean isUsable = request.mismatch(best.record()) == null
                    && !request.options().isExistingOnly();
            return ask(isUsable && !clashes(best.record()) ? best.record() : null);
        }
        if (best != null && (best.status() == Status.STORED || !clashes(best.record()))) {
            return ask(best.record());
        }
        if (request.options().isExistingOnly()) {
            if (hasAsked) {
                refuse(Reason.NOT_FOUND, "does not exist: no node has it open");
            }
            return !hasAsked && ask(null);
        }
        List<Cidr> subnets = request.spec().subnets().isEmpty()
                ? search.subnets(name, known, defeats)
                : request.spec().subnets();
        if (!subnets.isEmpty()) {
            return ask(create(subnets));
        }
        if (hasAsked && search.isExhausted(name, known)) {
            refuse(Reason.EXHAUSTED, "cannot be created, because " + search.describeShortage());
            return false;
        }
        return ask(null);
    }

    private NetworkRecord create(List<Cidr> subnets) {
        NetworkSpec spec = request.spec();
        return new NetworkRecord(
                spec.vni() == null ? SubnetSearch.vni(name, known.occupancy()) : spec.vni(),
                subnets,
                spec.isEncrypted(),
                spec.isInternal(),
                request.options().hasMulticast(),
                context.self(),
                context.clock().wallMillis());
    }

    /** Returns whether another name has a value that the request leaves to the node. Explicit ones may be shared. */
    private boolean clashes(NetworkRecord record) {
        return clashes(record, known.near(name, record));
    }

    private boolean clashes(NetworkRecord record, List<Definition> others) {
        return others.stream()
                .anyMatch(each -> each.status() != Status.ABSENT
                        && ((request.spec().vni() == null && each.record().vni().equals(record.vni()))
                                || (request.spec().subnets().isEmpty()
                                        && each.record().overlaps(record))));
    }

    private boolean hasRivalProposal(NetworkRecord record) {
        return known.ofOthers(name).stream()
                .anyMatch(each ->
                        each.status() == Status.PROPOSED && !each.record().isEquivalentTo(record));
    }

    private boolean ask(@Nullable NetworkRecord record) {
        propose(record == null || hasRivalProposal(record) ? null : record);
        round = new Round<>(context, _ -> true);
        return true;
    }

    private void finishRound(long now) {
        NetworkRecord proposed = proposal;
        Definition best = best();
        round = null;
        hasAsked = true;
        if (proposed == null || isDefeated(proposed, best)) {
            propose(null);
            notBefore = now + context.backoff(++defeats);
        } else if (exists(best) || !mayHaveUnseenRivals()) {
            result.complete(proposed);
        } else {
            announcedAt = now;
            context.cluster().announce(name, egress.forRow(name, proposed));
        }
    }

    /** Returns whether a proposal must be withdrawn, given the best definition that other nodes have of the same name. */
    private boolean isDefeated(NetworkRecord proposed, @Nullable Definition best) {
        boolean wouldCreateAgainstRequest = best == null && request.options().isExistingOnly();
        boolean differsFromBest = best != null && !best.record().isEquivalentTo(proposed) && !isObsolete(best);
        boolean clashesWithOtherNetwork = !exists(best) && clashes(proposed);
        return hasRivalProposal(proposed) || wouldCreateAgainstRequest || differsFromBest || clashesWithOtherNetwork;
    }

    /** Returns whether a live node has the network open or stored. */
    private static boolean exists(@Nullable Definition definition) {
        return definition != null && (definition.status() == Status.OPEN || definition.status() == Status.STORED);
    }

    /** Returns whether only departed nodes have a definition, and another network has since taken its VNI or a subnet. */
    private boolean isObsolete(Definition definition) {
        return definition.status() == Status.ABSENT && clashes(definition.record());
    }

    /** Returns whether this node is a JVM with peers. No round asks a JVM, so another may be creating a network unnoticed. */
    private boolean mayHaveUnseenRivals() {
        return !context.messenger().isHost() && context.cluster().others() != 0;
    }

    /** Waits for an older definition of another JVM, with the same name or a clashing value. */
    private boolean settle(NetworkRecord announced, long now) {
        List<Definition> older = known.near(name, announced).stream()
                .filter(each -> each.record().isOlderThan(announced))
                .toList();
        if (known.oldestRow(name).filter(row -> row.isOlderThan(announced)).isPresent() || clashes(announced, older)) {
            withdraw();
            return true;
        }
        if (now - announcedAt >= context.times().gossipDelay()) {
            result.complete(announced);
        }
        return false;
    }
}
