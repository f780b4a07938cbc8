package io.dunlin.node.state.services;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.log.PrintableText;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which endpoints have a name that several announce (docs/adr/0140). The holder is the {@linkplain Claim#OLDEST_FIRST
 * oldest}, and in a swarm the oldest backend of a service if there is one (docs/adr/0148). It shares the name with its
 * replicas, which are the backends of any of its services, and with other announcements of its own address. The name does not
 * lead to any other endpoint, and no access rule matches that one by it. Guarded by the node's lock.
 */
public final class NameHolders {
    private static final PrintableLog LOG = PrintableLog.of(NameHolders.class);

    /** The maximum number of endpoints to list in a description. */
    private static final int MAX_LISTED = 4;

    private final String self;
    private final EndpointClaims endpoints;
    private final Predicate<Claim> isUsable;
    private final BooleanSupplier isSwarm;
    private final SequencedSet<NameInNetwork> changed = new LinkedHashSet<>();
    private final NavigableMap<NameInNetwork, Contest> contests = new TreeMap<>();
    private final LogOnce warned = new LogOnce();
    private Consumer<Claim> onChanged = _ -> {};

    /**
     * A name that not all of its endpoints have.
     *
     * @param outranked those that do not have it, oldest first, and then those of failed nodes
     */
    public record Contest(NameInNetwork name, Claim holder, SequencedSet<Claim> outranked) {
        /** Describes the live endpoints that do not have the name, and the remedy. Returns empty if there are none. */
        public Optional<String> describe() {
            List<Claim> live =
                    outranked.stream().filter(each -> !each.isRetained()).toList();
            if (live.isEmpty()) {
                return Optional.empty();
            }
            String listed =
                    live.stream().limit(MAX_LISTED).map(Contest::location).collect(Collectors.joining(", "));
            boolean isOldest = Claim.OLDEST_FIRST.compare(holder, live.getFirst()) < 0;
            return Optional.of(PrintableText.of(
                    (isOldest ? "it stays with its oldest holder, " : "it belongs to a service's backend, ")
                            + location(holder)
                            + ", and does not lead to " + listed
                            + (live.size() > MAX_LISTED ? " and " + (live.size() - MAX_LISTED) + " more" : "")
                            + ": detach one endpoint or give it another name, or make them backends of one service"));
        }

        private static String location(Claim claim) {
            return claim.endpoint().addresses().getFirst()
                    + (claim.owner().isEmpty() ? " (static)" : " on node " + claim.owner());
        }
    }

    /**
     * Creates an instance without names.
     *
     * @param isUsable selects the endpoints that compete, because they are in a network that this node is attached to
     */
    NameHolders(String self, EndpointClaims endpoints, Predicate<Claim> isUsable, BooleanSupplier isSwarm) {
        this.self = self;
        this.endpoints = endpoints;
        this.isUsable = isUsable;
        this.isSwarm = isSwarm;
    }

    /** Sets the action for an endpoint that may have gained or lost its name. It runs before identities are published. */
    public void onChanged(Consumer<Claim> action) {
        onChanged = action;
    }

    /** Notes that the endpoints of a name may have changed. */
    void update(NameInNetwork name) {
        changed.add(name);
    }

    /** Notes that all endpoints have been replaced. */
    void updateContested() {
        changed.addAll(contests.keySet());
    }

    /** Applies the updates. */
    void settle() {
        while (!changed.isEmpty()) {
            settle(changed.getFirst());
            changed.removeFirst();
        }
    }

    private void settle(NameInNetwork name) {
        Contest before = contests.get(name);
        Optional<Contest> after = endpoints.claimsOf(name).size() < 2 ? Optional.empty() : contestOf(name);
        if (before != null) {
            before.outranked().forEach(onChanged);
        }
        if (after.isEmpty()) {
            contests.remove(name);
            return;
        }
        contests.put(name, after.get());
        after.get().outranked().forEach(onChanged);
        after.get()
                .describe()
                .filter(_ -> warned.isNew(name + " " + after.get().holder().owner()))
                .ifPresent(detail -> LOG.warn(
                        "node {}: VNI {} has several endpoints called {}; {}",
                        self,
                        name.vni(),
                        name.lowerCase(),
                        detail));
    }

    private Optional<Contest> contestOf(NameInNetwork name) {
        var claims = new ArrayList<>(claimsOf(name));
        if (isSwarm.getAsBoolean()) {
            claims.sort(
                    Comparator.comparing(claim -> claim.endpoint().services().isEmpty()));
        }
        var outranked = new LinkedHashSet<Claim>();
        for (Claim claim : claims) {
            if (!mayShare(claims.getFirst().endpoint(), claim.endpoint())) {
                outranked.add(claim);
            }
        }
        return outranked.isEmpty() ? Optional.empty() : Optional.of(new Contest(name, claims.getFirst(), outranked));
    }

    /** Returns whether two endpoints are replicas, or are the same one. */
    public static boolean mayShare(EndpointRecord one, EndpointRecord other) {
        List<String> services = other.services();
        return !Collections.disjoint(one.addresses(), other.addresses())
                || one.services().stream().anyMatch(each -> services.stream().anyMatch(each::equalsIgnoreCase));
    }

    /** Returns the endpoints that announce a name, oldest first, and then those of failed nodes. */
    public List<Claim> claimsOf(NameInNetwork name) {
        return endpoints.claimsOf(name).stream()
                .filter(isUsable)
                .sorted(Claim.OLDEST_FIRST)
                .toList();
    }

    /** Returns the contested names of a network, in alphabetical order. */
    public List<Contest> contests(Vni vni) {
        settle();
        return NameInNetwork.allIn(vni, contests).stream()
                .sorted()
                .map(contests::get)
                .toList();
    }

    /** Returns whether an endpoint has its name, as of the last {@link #settle}. */
    public boolean hasName(Claim claim) {
        return rivalOf(claim).isEmpty();
    }

    /** Returns the endpoint to which another has lost its name, as of the last {@link #settle}. */
    public Optional<Claim> rivalOf(Claim claim) {
        Contest contest = contests.isEmpty() ? null : contests.get(EndpointClaims.nameOf(claim));
        return contest != null && contest.outranked().contains(claim)
                ? Optional.of(contest.holder())
                : Optional.empty();
    }

    /** Returns whether the endpoint with exactly this name on a node has it, as of the last {@link #settle}. */
    public boolean hasName(Vni vni, String node, String name) {
        Contest contest = contests.get(NameInNetwork.of(vni, name));
        String key = RowKey.of(vni, name);
        return contest == null
                || contest.outranked().stream()
                        .noneMatch(
                                each -> each.owner().equals(node) && each.key().equals(key));
    }
}
