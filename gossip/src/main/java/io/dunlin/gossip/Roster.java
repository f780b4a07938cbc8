package io.dunlin.gossip;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Source;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.Message.Versions;
import io.dunlin.gossip.wire.internal.MessageCodec;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the local view of cluster membership, and announces the local member's own state. Every membership update
 * from gossip or push/pull passes through this class. The update is evaluated with {@link MergeRules}, and then
 * applied, relayed and reported to the observer.
 */
final class Roster {
    private final ProtocolConfig config;
    private final Clock clock;
    private final MemberTable table;
    private final BroadcastQueue broadcasts;
    private final LocalHealth health;
    private final Suspicions suspicions;
    private final Runs runs;
    private final DropCounters drops;
    private final Observer observer;
    private final Supplier<ConflictResolver> conflicts;
    private final ProtocolHooks routing;

    private Source source = Source.UNKNOWN;
    private long incarnation;
    private boolean leaving;
    private long changes;

    Roster(
            ProtocolConfig config,
            Clock clock,
            MemberTable table,
            BroadcastQueue broadcasts,
            LocalHealth health,
            PauseDetector pauses,
            DropCounters drops,
            Observer observer,
            Supplier<ConflictResolver> conflicts,
            ProtocolHooks routing) {
        this.config = config;
        this.clock = clock;
        this.table = table;
        this.broadcasts = broadcasts;
        this.health = health;
        this.suspicions = new Suspicions(clock, config.profile(), pauses, routing::isHeardOutsideGossip, this::expired);
        this.runs = new Runs(clock);
        this.drops = drops;
        this.observer = observer;
        this.conflicts = conflicts;
        this.routing = routing;
    }

    /** Starts as a single-member cluster with the advertised address {@code address}. */
    void start(InetSocketAddress address) {
        source = new Source(address, config.name());
        incarnation = Incarnations.initial(clock.currentTimeMillis());
        runs.start();
        NodeState self = config.interner()
                .apply(new NodeState(
                        config.name(),
                        runs.withOwn(address),
                        config.meta(),
                        incarnation,
                        State.ALIVE,
                        config.versions()));
        table.put(self, clock.nanoTime());
        routing.stored(self);
        announceAlive(self);
        observer.joined(MemberTable.member(self));
    }

    boolean isSelf(String name) {
        return name.equals(config.name());
    }

    /** Returns the name and address that this member puts in its pings, so that acks can be routed back. */
    Source source() {
        return source;
    }

    /**
     * Returns the number of membership changes so far: joins, departures, metadata or version changes, and refuted
     * suspicions.
     */
    long changes() {
        return changes;
    }

    /** Returns the retransmit limit: the number of times each membership update is transmitted. */
    int retransmitLimit() {
        return (int) (config.profile().retransmitMult() * Math.ceil(StrictMath.log10(table.live() + 1)));
    }

    // ---- incoming updates

    void alive(Alive alive, @Nullable InetSocketAddress from) {
        alive(alive, from, false);
    }

    private void alive(Alive alive, @Nullable InetSocketAddress from, boolean hasMoved) {
        String name = alive.node();
        NodeState known = table.get(name);
        if (isSelf(name) && leaving || !acceptable(alive, known, from)) {
            return;
        }
        if (isSelf(name) && runs.raiseAbove(alive, self())) {
            refute(alive.incarnation());
            return;
        }
        switch (MergeRules.alive(known, alive, isSelf(name), hasMoved || reclaimable(known))) {
            case ALIVE -> {
                suspicions.cancel(name);
                NodeState state = at(runs.merge(known, alive.address()), stateOf(alive));
                store(state);
                broadcasts(name, encodeAlive(state));
                notifyAlive(known, state);
                negotiateDelegateVersion(List.of(state));
            }
            case REFUTE -> refute(alive.incarnation());
            case CONFLICT -> {
                if (known != null && !isSelf(name) && alive.incarnation() > known.incarnation()) {
                    conflicts.get().checkAddressChange(known, alive, this::moved);
                } else if (isSelf(name) && NodeIds.isStandIn(alive.address()) != NodeIds.isStandIn(self().address())) {
                    // This member has restarted as the other kind. Peers follow it only to a higher incarnation.
                    if (alive.incarnation() >= incarnation) {
                        refute(alive.incarnation());
                    }
                } else {
                    drops.count(DropReason.NAME_CONFLICT, name + " at " + alive.address(), from);
                    if (isSelf(name) && alive.incarnation() >= incarnation) {
                        conflicts.get().followSuccessor(stateOf(alive));
                    }
                }
            }
            case IGNORE -> {
                if (known != null && !isSelf(name) && alive.incarnation() == known.incarnation()) {
                    learnRun(known, at(runs.merge(known, alive.address()), known));
                }
            }
            case SUSPECT, CONFIRM, GONE -> {}
        }
    }

    /**
     * Takes the run ID from an update that is otherwise known. The member may have restarted with the same incarnation, or
     * the first copy may have come through a member that does not relay the ID.
     */
    private void learnRun(NodeState known, NodeState state) {
        if (Runs.of(state) == Runs.of(known) || !MemberTable.isLive(known)) {
            return;
        }
        store(state);
        if (Runs.isRestart(known, state)) {
            if (state.state() == State.ALIVE) { // Otherwise, the update would replace a queued suspicion.
                broadcasts(state.name(), encodeAlive(state));
            }
            observer.restarted(MemberTable.member(state));
        }
    }

    /** Accepts a member's new address after its old address failed to respond. */
    private void moved(Alive alive) {
        NodeState known = table.get(alive.node());
        if (known == null || known.incarnation() >= alive.incarnation()) {
            return;
        }
        dead(new Dead(known.incarnation(), known.name(), config.name()), null);
        alive(alive, null, true);
    }

    void suspect(Suspect suspect, @Nullable InetSocketAddress from) {
        String name = suspect.node();
        NodeState known = table.get(name);
        if (!acceptableAccusation(name, suspect.incarnation(), known, from)) {
            return;
        }
        answerOutdated(suspect.from(), suspect.incarnation(), known);
        switch (MergeRules.suspect(known, suspect, isSelf(name))) {
            case SUSPECT -> {
                NodeState state = with(known, suspect.incarnation(), State.SUSPECT);
                store(state);
                suspicions.start(name, suspect.from(), table.live());
                broadcasts(name, MessageCodec.encode(suspect));
                observer.suspected(MemberTable.member(state));
            }
            case CONFIRM -> {
                if (suspicions.confirm(name, suspect.from())) {
                    broadcasts(name, MessageCodec.encode(suspect));
                }
            }
            case REFUTE -> refute(suspect.incarnation());
            case IGNORE, ALIVE, GONE, CONFLICT -> {}
        }
    }

    void dead(Dead dead, @Nullable InetSocketAddress from) {
        String name = dead.node();
        NodeState known = table.get(name);
        if (!acceptableAccusation(name, dead.incarnation(), known, from)) {
            return;
        }
        answerOutdated(dead.from(), dead.incarnation(), known);
        switch (MergeRules.dead(known, dead, isSelf(name))) {
            case GONE -> {
                if (isHearsay(dead)) {
                    suspect(new Suspect(dead.incarnation(), name, dead.from()), from);
                    if (suspicions.hasten(name) && known != null) {
                        conflicts.get().askAccused(known);
                    }
                    return;
                }
                suspicions.cancel(name);
                boolean left = dead.from().equals(name);
                NodeState state = with(known, dead.incarnation(), left ? State.LEFT : State.DEAD);
                store(state);
                changes++;
                broadcasts(name, MessageCodec.encode(dead));
                observer.departed(MemberTable.member(state));
            }
            case REFUTE -> refute(dead.incarnation());
            case IGNORE, ALIVE, SUSPECT, CONFIRM, CONFLICT -> {}
        }
    }

    /**
     * Returns whether another member's verdict concerns a member that has had no time to refute it. A member that was
     * cut off returns with such verdicts, because nobody heard its suspicions.
     */
    private boolean isHearsay(Dead dead) {
        return config.lifeguard()
                && !isSelf(dead.from())
                && !dead.from().equals(dead.node())
                && !suspicions.couldHaveRefuted(dead.node());
    }

    private void answerOutdated(String accuser, long accused, @Nullable NodeState known) {
        if (known != null
                && known.state() == State.ALIVE
                && accused < known.incarnation()
                && !accuser.equals(known.name())) {
            conflicts.get().correctAccuser(accuser, known);
        }
    }

    /**
     * Merges one member's state from a push/pull exchange. If the peer lists the member as dead, it is marked only as
     * suspect, because it may have refuted the report in the meantime.
     */
    void merge(NodeState remote, @Nullable InetSocketAddress from) {
        NodeState known = table.get(remote.name());
        if (known != null && isAlreadyKnown(remote, known)) {
            return;
        }
        switch (remote.state()) {
            case ALIVE ->
                alive(
                        new Alive(
                                remote.incarnation(),
                                remote.name(),
                                remote.address(),
                                remote.meta(),
                                remote.versions()),
                        from);
            case SUSPECT, DEAD -> suspect(new Suspect(remote.incarnation(), remote.name(), config.name()), from);
            case LEFT -> dead(new Dead(remote.incarnation(), remote.name(), remote.name()), from);
        }
    }

    /**
     * Returns whether a member state received in a push/pull exchange contains nothing new. This is a fast path for the
     * common case; {@link MergeRules} would also ignore such a state, but at greater cost.
     */
    private boolean isAlreadyKnown(NodeState remote, NodeState known) {
        return remote.state() == State.ALIVE
                && remote.incarnation() <= known.incarnation()
                && remote.address().equals(known.address())
                && Runs.of(remote) <= Runs.of(known)
                && !isSelf(remote.name());
    }

    // ---- local announcements

    /** Marks a member as suspect after a local probe failed. */
    void accuse(NodeState member) {
        suspect(accusation(member), null);
    }

    Suspect accusation(NodeState member) {
        return new Suspect(member.incarnation(), member.name(), config.name());
    }

    /** Announces new metadata. Has no effect while this member is leaving. */
    void updateMeta(Bytes meta) {
        announce(meta, self().versions());
    }

    /** Replaces this member's address. It is announced with the next change of the metadata. */
    void moveTo(InetSocketAddress address) {
        source = new Source(address, config.name());
        store(at(runs.withOwn(address), self()));
        observer.updated(MemberTable.member(self()));
    }

    /** Returns the delegate version that this member currently uses. */
    int delegateVersion() {
        return self().versions().delegate();
    }

    /**
     * Switches to a delegate version that the given members also support, if there is one. Returns whether the version
     * changed.
     */
    boolean negotiateDelegateVersion(List<NodeState> members) {
        Versions versions = self().versions();
        int current = versions.delegate();
        boolean isUnderstood = members.stream()
                .allMatch(member -> current >= member.versions().delegateMin()
                        && current <= member.versions().delegateMax());
        if (isUnderstood) {
            return false;
        }
        int common = DelegateVersions.common(current, table.states(), members);
        if (common != current) {
            announce(self().meta(), DelegateVersions.withDelegateVersion(common, versions));
        }
        return common != current;
    }

    private void announce(Bytes meta, Versions versions) {
        if (leaving) {
            return;
        }
        incarnation = Incarnations.next(incarnation);
        NodeState before = self();
        var state = new NodeState(before.name(), before.address(), meta, incarnation, before.state(), versions);
        store(state);
        announceAlive(state);
        Member member = MemberTable.member(state);
        if (!MemberTable.member(before).equals(member)) {
            observer.updated(member);
        }
    }

    boolean isLeaving() {
        return leaving;
    }

    /**
     * Announces that this member is leaving. {@code onSent} runs when the announcement reaches its retransmit limit.
     */
    void leave(Runnable onSent) {
        leaving = true;
        NodeState state = with(self(), incarnation, State.LEFT);
        store(state);
        broadcasts.addOwn(
                config.name(), MessageCodec.encode(new Dead(incarnation, config.name(), config.name())), onSent);
        observer.departed(MemberTable.member(state));
    }

    /**
     * Refutes an incorrect update about the local member by announcing a higher incarnation number. Also increments the
     * local health score.
     */
    private void refute(long claimedIncarnation) {
        health.degrade(1);
        incarnation = Incarnations.next(Math.max(incarnation, claimedIncarnation));
        NodeState state = with(at(runs.withOwn(self().address()), self()), incarnation, State.ALIVE);
        store(state);
        announceAlive(state);
    }

    private void announceAlive(NodeState self) {
        broadcasts.addOwn(self.name(), encodeAlive(self), null);
    }

    private static byte[] encodeAlive(NodeState state) {
        return MessageCodec.encode(
                new Alive(state.incarnation(), state.name(), state.address(), state.meta(), state.versions()));
    }

    private void expired(String name) {
        NodeState known = table.get(name);
        if (known != null && known.state() == State.SUSPECT) {
            dead(new Dead(known.incarnation(), name, config.name()), null);
        }
    }

    // ---- validation

    private boolean acceptable(Alive alive, @Nullable NodeState known, @Nullable InetSocketAddress from) {
        long before = known == null ? 0 : known.incarnation();
        if (alive.node().isEmpty()) {
            drops.count(DropReason.NAME, "", from);
        } else if (known == null && table.isFull()) {
            drops.count(DropReason.TABLE_FULL, alive.node(), from);
            observer.memberRefused(table.maxMembers());
        } else if (!isReachable(alive.address())) {
            drops.count(DropReason.ADDRESS, alive.node() + " at " + alive.address(), from);
        } else if (!isValidRange(alive.versions())) {
            drops.count(DropReason.VERSIONS, alive.node() + " has versions " + alive.versions(), from);
        } else if (!Incarnations.plausibleAlive(alive.incarnation(), before, clock.currentTimeMillis())) {
            drops.count(DropReason.INCARNATION, alive.node() + " alive with incarnation " + alive.incarnation(), from);
        } else {
            return true;
        }
        return false;
    }

    private boolean acceptableAccusation(
            String name, long accused, @Nullable NodeState known, @Nullable InetSocketAddress from) {
        if (known == null) {
            return false;
        }
        if (!Incarnations.plausibleAccusation(accused, known.incarnation(), clock.currentTimeMillis())) {
            drops.count(DropReason.INCARNATION, name + " accused with incarnation " + accused, from);
            return false;
        }
        return true;
    }

    static boolean isReachable(InetSocketAddress address) {
        return address.getPort() != 0
                && !address.isUnresolved()
                && !address.getAddress().isAnyLocalAddress()
                && !address.getAddress().isMulticastAddress();
    }

    private static boolean isValidRange(Versions versions) {
        return versions.protocolMin() > 0 && versions.protocolMin() <= versions.protocolMax();
    }

    private boolean reclaimable(@Nullable NodeState known) {
        long now = clock.nanoTime();
        return known != null
                && now - table.departedSince(known.name(), now)
                        > config.reclaimAfter().toNanos();
    }

    // ---- state changes

    NodeState self() {
        NodeState self = table.get(config.name());
        if (self == null) {
            throw new IllegalStateException("the roster has not been started");
        }
        return self;
    }

    static NodeState stateOf(Alive alive) {
        return new NodeState(
                alive.node(), alive.address(), alive.meta(), alive.incarnation(), State.ALIVE, alive.versions());
    }

    private static NodeState with(@Nullable NodeState known, long incarnation, State state) {
        if (known == null) {
            throw new IllegalStateException("cannot change the state of an unknown member");
        }
        return new NodeState(known.name(), known.address(), known.meta(), incarnation, state, known.versions());
    }

    private static NodeState at(InetSocketAddress address, NodeState known) {
        return new NodeState(known.name(), address, known.meta(), known.incarnation(), known.state(), known.versions());
    }

    private void store(NodeState state) {
        table.put(config.interner().apply(state), clock.nanoTime());
        routing.stored(state);
    }

    private void broadcasts(String name, byte[] message) {
        if (!broadcasts.add(name, message)) {
            drops.count(DropReason.BROADCASTS_FULL, name, null);
        }
    }

    private void notifyAlive(@Nullable NodeState before, NodeState now) {
        if (before == null || !MemberTable.isLive(before)) {
            changes++;
            observer.joined(MemberTable.member(now));
            return;
        }
        boolean isNew = !before.meta().equals(now.meta()) || !before.versions().equals(now.versions());
        if (isNew || before.state() == State.SUSPECT) {
            changes++;
        }
        Member member = MemberTable.member(now);
        if (Runs.isRestart(before, now)) {
            observer.restarted(member);
        } else if (isNew && !MemberTable.member(before).equals(member)) {
            // Key fingerprints are stripped from the metadata, so a key rotation alone is not reported as an update.
            observer.updated(member);
        }
    }
}
