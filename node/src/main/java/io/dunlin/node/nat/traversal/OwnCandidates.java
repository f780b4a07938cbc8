package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The addresses at which peers may reach this node: those of its sockets, and those that reachable members observe. */
final class OwnCandidates {
    /** The number of unsuccessful rounds with every home node after which UDP counts as blocked. */
    private static final int ROUNDS_UNTIL_BLOCKED = 2;

    /** The time for which an observed mapping is trusted not to have expired. */
    private static final long CONFIRMED_FOR = 2000;

    private final Members members;

    private boolean isStale;
    private List<NextHop.Udp> local = List.of();
    private List<NextHop.Udp> mapped = List.of();

    /** One address for each member that reports one, those of the home nodes first. */
    private List<NextHop.Udp> observations = List.of();

    /** The member that reported the first observation. */
    private @Nullable Pair mainObserver;

    OwnCandidates(Members members) {
        this.members = members;
    }

    List<NextHop.Udp> mapped() {
        return mapped;
    }

    Frame.Offer offer(HolePunch punch) {
        return new Frame.Offer(punch.round(), punch.step(), local, mapped);
    }

    /** Records that an address, an observer or an observation has changed. */
    void invalidate() {
        isStale = true;
    }

    /** Collects the candidates again if necessary, and returns whether they have changed. */
    boolean refresh() {
        if (!isStale) {
            return false;
        }
        isStale = false;
        mainObserver = null;
        var seen = new ArrayList<NextHop.Udp>();
        members.homes(members.self.homes()).forEach(home -> addObservation(seen, home));
        for (Pair pair : members.byName.values()) {
            if (!members.isHome(pair) && !pair.peer.outboundOnly()) {
                addObservation(seen, pair);
            }
        }
        observations = seen;

        // A symmetric NAT shows each observer another port. None of them is of use to a peer, so one is enough.
        var translated = new ArrayList<NextHop.Udp>();
        for (NextHop.Udp address : seen) {
            if (translated.size() < Frame.MAX_MAPPED
                    && !members.self.addresses().contains(address)
                    && translated.stream().noneMatch(other -> other.address().equals(address.address()))) {
                translated.add(address);
            }
        }
        List<NextHop.Udp> own =
                members.self.addresses().stream().limit(Frame.MAX_LOCAL).toList();
        boolean hasChanged = !own.equals(local) || !translated.equals(mapped);
        local = own;
        mapped = List.copyOf(translated);
        return hasChanged;
    }

    private void addObservation(List<NextHop.Udp> seen, Pair observer) {
        if (observer.current != null && observer.current.observed != null) {
            mainObserver = seen.isEmpty() ? observer : mainObserver;
            seen.add(observer.current.observed);
        }
    }

    /** Returns whether the mapped address was observed just now, and has it observed again if it was not. */
    boolean confirm(long now) {
        Pair observer = mainObserver;
        if (observer == null || observer.current == null || now - observer.current.lastAnswer < CONFIRMED_FOR) {
            return true;
        }
        observer.need(now + CONFIRMED_FOR, now);
        return false;
    }

    /** Returns whether this node knows how it appears to others in the IP version of the given address. */
    boolean isObservedLike(NextHop.Udp target) {
        return observations.stream()
                .anyMatch(own -> own.address().isIpv4() == target.address().isIpv4());
    }

    NatReport report() {
        return new NatReport(type(), observations.stream().distinct().toList());
    }

    private NatReport.Type type() {
        if (observations.isEmpty()) {
            List<Pair> homes = members.homes(members.self.homes());
            boolean isBlocked =
                    !homes.isEmpty() && homes.stream().allMatch(home -> home.punch.attempts() > ROUNDS_UNTIL_BLOCKED);
            return isBlocked ? NatReport.Type.UDP_BLOCKED : NatReport.Type.UNKNOWN;
        }
        if (mapped.isEmpty()) {
            return NatReport.Type.NONE;
        }
        List<NextHop.Udp> comparable = observations.stream()
                .filter(seen -> seen.address().equals(mapped.getFirst().address()))
                .toList();
        if (comparable.size() == 1) {
            return NatReport.Type.TRANSLATED;
        }
        return comparable.stream().distinct().count() == 1
                ? NatReport.Type.ENDPOINT_INDEPENDENT
                : NatReport.Type.ENDPOINT_DEPENDENT;
    }
}
