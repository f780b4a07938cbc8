package io.dunlin.gossip;

import io.dunlin.gossip.Departures.Departure;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.gossip.wire.internal.Message.Dead;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Suspect;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps a straggler, which has missed a departure, from bringing that member back (docs/adr/0090). A claim that one of
 * the {@link Departures} is alive takes these steps:
 *
 * <ol>
 *   <li>A higher incarnation is accepted. This is the usual restart of a Dunlin member.
 *   <li>The incarnation that has left is refused, and the leave is announced to the straggler.
 *   <li>Anything else may also be a healed partition or a restarted memberlist agent, so {@link ReturnChecks} pings it.
 *   <li>If it is silent, the straggler is sent a suspicion. A member that only this one cannot reach refutes that, and
 *       returns by step 1.
 * </ol>
 */
final class DepartureGuard {
    /** How many of the latest departures a new member is sent when it joins. */
    static final int INHERITED = 128;

    /** How many departures are announced to stragglers in {@link #QUIET_INTERVALS}. */
    static final int MAX_REPORTED = 64;

    /** The probe intervals for which a departure is not announced again, so that two members cannot echo a suspicion. */
    private static final int QUIET_INTERVALS = 5;

    private final Profile profile;
    private final Clock clock;
    private final MemberTable table;
    private final Departures departures;
    private final Roster roster;
    private final PacketSender sender;
    private final ReturnChecks checks;
    private final Set<String> told = new HashSet<>();

    DepartureGuard(
            Profile profile, Clock clock, MemberTable table, Roster roster, PacketSender sender, ReturnChecks checks) {
        this.profile = profile;
        this.clock = clock;
        this.table = table;
        this.departures = table.departures();
        this.roster = roster;
        this.sender = sender;
        this.checks = checks;
    }

    /** Returns whether a state that the member at {@code informant} has sent may be merged now. */
    boolean admits(NodeState claim, InetSocketAddress informant) {
        if (claim.state() == State.ALIVE) {
            challenge(claim.name());
        }
        Departure departure = departures.get(claim.name());
        if (departure == null || claim.state() != State.ALIVE || claim.incarnation() > departure.incarnation()) {
            return true;
        }
        Predicate<NodeState> straggler = member -> member.address().equals(informant);
        if (departure.disproves(claim)) {
            tell(straggler, departure, true);
        } else if (canPing(claim.address())) {
            checks.check(claim, () -> tell(straggler, departure, false));
        } else {
            return true;
        }
        return false;
    }

    /**
     * Responds to a sign of life from a memberlist agent that is listed as having left. It reuses its incarnation after a
     * restart, so the old leave would override it. A suspicion makes it choose a higher one, unless it is really leaving.
     */
    void challenge(String name) {
        NodeState known = table.get(name);
        if (known != null && known.state() == State.LEFT && !Departure.of(known).isFinal() && mayAnnounce(name)) {
            announce(name, known, roster.accusation(known));
        }
    }

    private boolean mayAnnounce(String name) {
        return told.size() < MAX_REPORTED && !told.contains(name);
    }

    private void announce(String name, NodeState to, Message message) {
        clock.schedule(profile.probeInterval().toNanos() * QUIET_INTERVALS, () -> told.remove(name));
        told.add(name);
        sender.sendWithoutGossip(to, message);
    }

    /** The packets of an outbound-only member are routed only between members that know each other. */
    private boolean canPing(InetSocketAddress address) {
        return Roster.isReachable(address)
                && !NodeIds.isStandIn(address)
                && !NodeIds.isStandIn(roster.self().address());
    }

    /** Remembers the departure of a member that the table does not have. */
    void inherit(NodeState unknown) {
        if (!MemberTable.isLive(unknown)
                && Incarnations.plausibleAccusation(unknown.incarnation(), 0, clock.currentTimeMillis())) {
            departures.remember(unknown);
        }
    }

    /** Responds to the suspicion of a departed member, which nobody else would confirm. */
    void answer(Suspect suspect) {
        NodeState known = table.get(suspect.node());
        if (known != null && MemberTable.isLive(known)) {
            return;
        }
        Departure departure = known == null ? departures.get(suspect.node()) : Departure.of(known);
        if (departure != null && suspect.incarnation() <= departure.incarnation()) {
            boolean hasLeft = departure.isFinal() && suspect.incarnation() == departure.incarnation();
            tell(member -> member.name().equals(suspect.from()), departure, hasLeft);
        }
    }

    private void tell(Predicate<NodeState> straggler, Departure departure, boolean hasLeft) {
        String name = departure.name();
        if (!mayAnnounce(name)) {
            return;
        }
        for (NodeState member : table.states()) {
            if (straggler.test(member) && MemberTable.isLive(member) && !roster.isSelf(member.name())) {
                announce(
                        name,
                        member,
                        hasLeft
                                ? new Dead(departure.incarnation(), name, name)
                                : new Suspect(
                                        departure.incarnation(),
                                        name,
                                        roster.self().name()));
                return;
            }
        }
    }

    /**
     * Returns the members for the response to a push/pull: the local ones, the leaves that the caller has missed, and for
     * a new caller the latest departures. A failed member that the caller lists is left out, because after a partition
     * its whole side would have to refute.
     */
    List<NodeState> withDepartures(List<NodeState> local, List<NodeState> request) {
        var missed = new LinkedHashMap<String, Departure>();
        if (!request.isEmpty() && isNew(request.getFirst())) {
            departures.latest(INHERITED).forEach(departure -> missed.put(departure.name(), departure));
        }
        for (NodeState claim : request) {
            Departure departure = departures.get(claim.name());
            if (departure != null && MemberTable.isLive(claim) && departure.disproves(claim)) {
                missed.put(claim.name(), departure);
            } else {
                missed.remove(claim.name());
            }
        }
        var all = new ArrayList<>(local);
        Versions versions = roster.self().versions();
        missed.values().forEach(departure -> all.add(departure.toState(versions)));
        return all;
    }

    private boolean isNew(NodeState caller) {
        NodeState known = table.get(caller.name());
        return DelegateVersions.acceptsAny(caller.versions())
                && (known == null || known.incarnation() < caller.incarnation());
    }
}
