package io.dunlin.node.state.addresses;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.security.KeyPolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares an open network with what other nodes announce, as after a partition. It adopts an older definition that is
 * compatible. Of two that have one name but cannot merge, the one with more nodes wins: every node obeys the oldest definition,
 * so it dates its own before its rival's. Not thread-safe, except for {@link #verdict}.
 */
final class RivalNetworks {
    private static final PrintableLog LOG = PrintableLog.of(RivalNetworks.class);

    /** How many gossip convergence times a lead must last, because a partition heals one member after another. */
    private static final int LEAD_PERIODS = 3;

    private final Context context;
    private final KnownNetworks known;
    private final Map<String, Long> leadingSince = new HashMap<>();
    private final Map<String, Verdict> verdicts = new ConcurrentHashMap<>();
    private final LogOnce warned = new LogOnce();

    /**
     * What is wrong with an open network.
     *
     * @param supersession why it must yield to another of its name
     * @param sharedVni why it can accept no endpoints
     * @param plaintextMembers the nodes that run it in plaintext, although it is encrypted here
     */
    record Verdict(@Nullable String supersession, @Nullable String sharedVni, List<String> plaintextMembers) {
        static final Verdict NONE = new Verdict(null, null, List.of());
    }

    RivalNetworks(Context context, KnownNetworks known) {
        this.context = context;
        this.known = known;
    }

    Verdict verdict(String name) {
        return verdicts.getOrDefault(name, Verdict.NONE);
    }

    /** Returns the networks whose verdict can change without a change of their own rows. */
    Set<String> unsettled() {
        var names = new HashSet<>(verdicts.keySet());
        names.addAll(leadingSince.keySet());
        return names;
    }

    boolean hasLead() {
        return !leadingSince.isEmpty();
    }

    void forget(String name) {
        verdicts.remove(name);
        leadingSince.remove(name);
    }

    /** Returns the definition that the network has from now on. A user who chooses a VNI is responsible for its conflicts. */
    NetworkRecord review(String name, NetworkRecord own, boolean isVniExplicit) {
        NetworkRecord oldest =
                known.oldestRow(name).filter(row -> row.isOlderThan(own)).orElse(own);
        NetworkRecord winner = oldest.isCompatibleWith(own) ? null : isVniExplicit ? oldest : winnerOver(name, own);
        NetworkRecord next = oldest.isCompatibleWith(own) ? oldest : own;
        if (oldest.isCompatibleWith(own) || winner != null) {
            leadingSince.remove(name);
        } else if (context.now() - leadingSince.computeIfAbsent(name, _ -> context.now())
                >= LEAD_PERIODS * context.times().gossipDelay()) {
            leadingSince.remove(name);
            next = own.datedBefore(oldest);
            warnOnce(
                    name + " larger " + oldest.creator(),
                    "there are two networks " + name + ": the local one is larger, so the members of the other ("
                            + oldest.describe() + ") must restart");
        }
        String supersession = null;
        if (winner != null) {
            warnOnce(
                    name + " twice " + winner.creator(),
                    "there are two networks " + name + ": the local one is newer or smaller (" + own.describe()
                            + "; the other one: " + winner.describe()
                            + "), and stays separate until it is closed and opened again");
            supersession = isVniExplicit
                    ? null
                    : "it has " + own.describe() + ", but other members are in an older or larger one with "
                            + winner.describe()
                            + ": restart this node to join that one, and configure the same subnet on all members";
        }
        String sharedVni = sharedVni(name, own);
        var verdict = new Verdict(supersession, isVniExplicit ? null : sharedVni, plaintextMembers(name, own));
        verdicts.compute(name, (_, _) -> verdict.equals(Verdict.NONE) ? null : verdict);
        return next;
    }

    /** Returns the oldest of the rivals to which the local network must yield, or null. */
    private @Nullable NetworkRecord winnerOver(String name, NetworkRecord own) {
        int size = 1 + sizeOf(name, own);
        return known.rows(name).keySet().stream()
                .filter(rival -> rival.isOlderThan(own) && !rival.isCompatibleWith(own))
                .filter(rival -> sizeOf(name, rival) >= size || !mayPrecede(own, rival))
                .min(NetworkRecord.OLDEST_FIRST)
                .orElse(null);
    }

    /** No majority may make the members of an encrypted network restart into a plaintext one. */
    private static boolean mayPrecede(NetworkRecord own, NetworkRecord rival) {
        return (own.isEncrypted() || !rival.isEncrypted()) && rival.createdAtMillis() > 0;
    }

    private int sizeOf(String name, NetworkRecord record) {
        return known.rows(name).entrySet().stream()
                .filter(each -> each.getKey().isCompatibleWith(record))
                .mapToInt(each -> each.getValue().size())
                .sum();
    }

    private @Nullable String sharedVni(String name, NetworkRecord own) {
        for (String other : known.namesWith(own.vni())) {
            NetworkRecord theirs = known.oldestRow(other).orElseThrow();
            if (!other.equals(name) && theirs.vni().equals(own.vni()) && theirs.isOlderThan(own)) {
                warnOnce(
                        name + " VNI " + other,
                        "network " + name + " has the same VNI as the older network " + other + " (" + theirs.describe()
                                + ")");
                return "its VNI " + own.vni() + " is also used by the older network \"" + other + "\" of node "
                        + theirs.creator() + ": close the network and open it again to get another VNI";
            }
        }
        return null;
    }

    private List<String> plaintextMembers(String name, NetworkRecord own) {
        List<String> nodes = known.rows(name).entrySet().stream()
                .filter(each -> own.isEncrypted() && !each.getKey().isEncrypted())
                .flatMap(each -> each.getValue().stream())
                .sorted()
                .toList();
        if (!nodes.isEmpty()) {
            warnOnce(
                    "plaintext " + name,
                    "network " + name + ": " + KeyPolicy.plaintextPeer(nodes.getFirst()) + ": "
                            + KeyPolicy.PLAINTEXT_PEER_REMEDY);
        }
        return nodes;
    }

    private void warnOnce(String what, String text) {
        if (warned.isNew(what)) {
            LOG.warn("node {}: {}", context.self(), text);
        }
    }
}
