package io.dunlin.node.keys;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.ipsec.SecurityAssociations.Inbound;
import io.dunlin.ipsec.SecurityAssociations.Outbound;
import io.dunlin.ipsec.rotation.AssociationTable;
import io.dunlin.ipsec.rotation.Member;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the security associations of each peer, which key rotation knows by name, to the peer's VTEP address.
 *
 * <p>Several peers have the same VTEP if one has taken over the address of a crashed node, or if one announces another's
 * address to have that node's traffic encrypted with its own key. The address of a live peer that signs its key exchanges
 * is therefore reserved for that peer, and has no associations while another live peer announces it too. For any other
 * address, the live peer that started last is preferred.
 *
 * <p>Not thread-safe: confined to the key rotation thread.
 */
final class VtepAssociations {
    private final String name;
    private final ClusterKeys.Node node;

    /** The live peers that get no associations, because they announce the same reserved address. */
    private Set<String> contested = Set.of();

    // The inputs and the result of the latest resolution. Most ticks find them unchanged.
    private final Map<String, @Nullable IpAddress> announced = new HashMap<>();
    private @Nullable Inputs inputs;
    private SecurityAssociations resolved = SecurityAssociations.NONE;

    private record Inputs(AssociationTable table, List<Member> members, long identityRevision) {}

    VtepAssociations(String name, ClusterKeys.Node node) {
        this.name = name;
        this.node = node;
    }

    /**
     * Returns the associations to install in the data path. Peers whose VTEP is not yet known are skipped.
     *
     * @param members the live members
     */
    SecurityAssociations resolve(AssociationTable table, List<Member> members) {
        var current = new Inputs(table, members, node.authenticator().revision());
        if (!current.equals(inputs) || hasPeerMoved()) {
            inputs = null;
            resolved = assign(table, members);
            inputs = current;
        }
        return resolved;
    }

    private boolean hasPeerMoved() {
        return announced.entrySet().stream()
                .anyMatch(peer -> !Objects.equals(peer.getValue(), node.vtepOf(peer.getKey())));
    }

    private SecurityAssociations assign(AssociationTable table, List<Member> members) {
        var generations = new HashMap<String, Long>();
        members.forEach(member -> generations.put(member.name(), member.since()));
        generations.remove(name);
        Map<String, IpAddress> vteps = vteps(table, generations.keySet());

        Comparator<String> byGeneration =
                Comparator.comparingLong(peer -> generations.getOrDefault(peer, Long.MIN_VALUE));
        var outbound = new LinkedHashMap<IpAddress, Outbound>();
        table.outbound().entrySet().stream()
                .sorted(Map.Entry.comparingByKey(byGeneration.reversed().thenComparing(Comparator.naturalOrder())))
                .forEach(each -> {
                    IpAddress vtep = vteps.get(each.getKey());
                    if (vtep != null) {
                        outbound.putIfAbsent(vtep, new Outbound(vtep, 0, each.getValue()));
                    }
                });
        var inbound = new ArrayList<Inbound>();
        table.inbound().values().stream()
                .sorted(Comparator.comparingInt(each -> each.sa().spi().value()))
                .forEach(each -> {
                    IpAddress vtep = vteps.get(each.peer());
                    if (vtep != null) {
                        inbound.add(new Inbound(vtep, each.sa()));
                    }
                });
        return new SecurityAssociations(List.copyOf(outbound.values()), inbound);
    }

    /** Returns whether the last call of {@link #resolve} left out a live peer because another announces its address. */
    boolean isContested(String peer) {
        return contested.contains(peer);
    }

    /** Returns the VTEP of each peer that may use it. Each is read once, so that the checks see consistent addresses. */
    private Map<String, IpAddress> vteps(AssociationTable table, Set<String> live) {
        var peers = new HashSet<>(live);
        peers.addAll(table.outbound().keySet());
        table.inbound().values().forEach(each -> peers.add(each.peer()));
        var vteps = new HashMap<String, IpAddress>();
        var claimants = new HashMap<IpAddress, List<String>>();
        announced.clear();
        for (String peer : peers) {
            IpAddress vtep = node.vtepOf(peer);
            announced.put(peer, vtep);
            if (vtep != null) {
                vteps.put(peer, vtep);
                claimants.computeIfAbsent(vtep, _ -> new ArrayList<>()).add(peer);
            }
        }
        var next = new HashSet<String>();
        claimants.forEach((vtep, all) -> {
            if (all.size() == 1) {
                return;
            }
            List<String> alive = all.stream().filter(live::contains).sorted().toList();
            if (alive.stream()
                    .anyMatch(peer -> node.authenticator().identity(peer).mustSign())) {
                all.stream().filter(peer -> !alive.equals(List.of(peer))).forEach(vteps::remove);
                if (alive.size() > 1) {
                    next.addAll(alive);
                    report(vtep, alive);
                }
            }
        });
        contested = next;
        return vteps;
    }

    private void report(IpAddress vtep, List<String> peers) {
        if (!contested.containsAll(peers)) {
            LOG.warn(
                    "node {}: {} announce the same data-path address {}: suspending encrypted traffic to it. This is"
                            + " expected for a few seconds after a crash; if all of them are running, check the addresses"
                            + " that they advertise",
                    name,
                    String.join(" and ", peers),
                    vtep);
        }
    }
}
