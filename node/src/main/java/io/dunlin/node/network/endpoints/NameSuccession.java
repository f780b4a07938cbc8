package io.dunlin.node.network.endpoints;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.SuccessionRecord;
import io.dunlin.node.state.services.NameHolders;
import io.dunlin.node.state.services.NameHolders.Contest;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.node.state.services.Seniority;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Chooses the {@linkplain EndpointRecord#since ages} of one network's local endpoints, by which all nodes decide
 * {@linkplain NameHolders who has a name} (docs/adr/0140). Guarded by the node's lock.
 *
 * <ol>
 *   <li>A new endpoint follows all known endpoints of its name, whatever the clocks say.
 *   <li>The successor of a failed holder moves ahead of it, and so keeps the name if that one returns. Its own node may be the
 *       one that is cut off, so it needs a witness: a third node that has seen the same. A new endpoint needs none if its node
 *       reaches at least half of the nodes.
 *   <li>An endpoint that has waited for a name moves behind the holder again if the holder's node restarts.
 * </ol>
 */
public final class NameSuccession {
    /** How long a restarting node may take to attach the holder of a name again. */
    private static final Duration RESTART_TIME = Duration.ofMinutes(1);

    /** The number of nodes that report a succession. They are the longest-running, which are the likeliest to have seen it. */
    private static final int WITNESSES = 3;

    private final NodeEnvironment env;
    private final NodeMembership membership;
    private final NetworkState network;
    private final NameHolders names;
    private final Consumer<Attachment> announcer;

    /** The holders behind which local endpoints wait, or have waited until recently. */
    private final Map<Wait, Predecessor> predecessors = new HashMap<>();

    /** This node's reports as a witness, by row key. */
    private Map<String, SuccessionRecord> reports = Map.of();

    private record Wait(Attachment endpoint, String node) {}

    /**
     * The holder of a name on another node.
     *
     * @param goneAtNanos when that node ceased to announce it, or empty while it does
     */
    private record Predecessor(Claim claim, OptionalLong goneAtNanos) {}

    /**
     * Creates the instance of a network without endpoints.
     *
     * @param announcer announces an endpoint whose age has changed
     */
    public NameSuccession(
            NodeEnvironment env,
            NodeMembership membership,
            NetworkState network,
            NameHolders names,
            Consumer<Attachment> announcer) {
        this.env = env;
        this.membership = membership;
        this.network = network;
        this.names = names;
        this.announcer = announcer;
    }

    /** Gives a new endpoint its age. Call this when it has its services, and before it is announced. */
    public void date(Attachment endpoint) {
        endpoint.setRecord(endpoint.record().withSince(firstAgeOf(endpoint)));
    }

    private long firstAgeOf(Attachment endpoint) {
        long now = env.wallClock().getAsLong();
        List<Claim> known = claimsOf(endpoint);
        if (known.isEmpty()) {
            return now;
        }
        Claim first = known.getFirst();
        if (first.isRetained() && reachesHalfOfTheNodes()) {
            return first.since() - 1;
        }
        // A replica takes the age of the others, so that replacing them one by one does not pass the name on.
        if (!first.isRetained() && NameHolders.mayShare(first.endpoint(), endpoint.record())) {
            return first.since();
        }
        return known.stream().mapToLong(each -> each.since() + 1).reduce(now, Math::max);
    }

    /** A failed node counts only if it has endpoints in this network. */
    private boolean reachesHalfOfTheNodes() {
        ClusterMember member = membership.member().orElseThrow();
        int reached = member.livePeers().size() + 1;
        long failed = network.retainedEndpoints().stream()
                .map(Claim::owner)
                .distinct()
                .count();
        return 2L * reached >= member.nodes().size() + failed;
    }

    /** Reacts to the rows of other nodes. Call this within a change. */
    public void review() {
        membership.member().ifPresent(member -> {
            predecessors.entrySet().removeIf(each -> !follow(each));
            for (Row row : RowKey.ofNetwork(member.table(SuccessionRecord.TABLE).rows(), network.vni())) {
                SuccessionRecord.decode(row.value()).ifPresent(report -> succeed(RowKey.name(row.key()), report));
            }
            List<Contest> contests = names.contests(network.vni());
            contests.forEach(this::rememberHolder);
            report(member, successionsIn(contests, member));
        });
    }

    private void rememberHolder(Contest contest) {
        Claim holder = contest.holder();
        if (!isOwn(holder) && !holder.owner().isEmpty()) {
            contest.outranked().stream()
                    .flatMap(each -> endpointOf(each).stream())
                    .forEach(each -> predecessors.put(
                            new Wait(each, holder.owner()), new Predecessor(holder, OptionalLong.empty())));
        }
    }

    /** Returns the name to a predecessor that has restarted. Returns whether one may still do so. */
    private boolean follow(Map.Entry<Wait, Predecessor> entry) {
        Attachment endpoint = entry.getKey().endpoint();
        Claim before = entry.getValue().claim();
        long now = env.nanoClock().getAsLong();
        long goneAt = entry.getValue().goneAtNanos().orElse(now);
        if (!endpoint.equals(network.endpoint(endpoint.name())) || now - goneAt > RESTART_TIME.toNanos()) {
            return false;
        }
        Claim latest = claimsOf(endpoint).stream()
                .filter(each -> each.owner().equals(before.owner()))
                .findFirst()
                .orElse(null);
        if (latest == null) {
            entry.setValue(new Predecessor(before, OptionalLong.of(goneAt)));
            return true;
        }
        if (latest.generation() == before.generation()) {
            return latest.since() <= before.since(); // Otherwise, the same run has attached another endpoint.
        }
        if (latest.since() >= endpoint.record().since()) {
            redate(endpoint, latest.since() + 1);
        }
        return false;
    }

    /** The report may be outdated, so it counts only while this node, too, sees no live endpoint that is older. */
    private void succeed(String name, SuccessionRecord report) {
        List<Claim> claims = names.claimsOf(NameInNetwork.of(network.vni(), name));
        if (claims.isEmpty() || claims.getFirst().since() != report.successor()) {
            return;
        }
        claims.stream()
                .filter(each -> each.since() == report.successor())
                .flatMap(each -> endpointOf(each).stream())
                .forEach(endpoint -> {
                    predecessors.keySet().removeIf(each -> each.endpoint().equals(endpoint));
                    redate(endpoint, report.failed() - 1);
                });
    }

    private void redate(Attachment endpoint, long since) {
        EndpointRecord after = endpoint.record().withSince(since);
        if (!after.equals(endpoint.record())) {
            endpoint.setRecord(after);
            if (!endpoint.isCutOff()) {
                announcer.accept(endpoint);
            }
        }
    }

    /** Returns the names that a failed endpoint would regain from another node's, if this node is among their witnesses. */
    private Map<String, SuccessionRecord> successionsIn(List<Contest> contests, ClusterMember member) {
        var found = new HashMap<String, SuccessionRecord>();
        for (Contest contest : contests) {
            Claim holder = contest.holder();
            if (!holder.isRetained() && !isOwn(holder) && holder.endpoint().since() != 0) {
                contest.outranked().stream()
                        .filter(each -> each.isRetained() && each.since() <= holder.since())
                        .findFirst()
                        .ifPresent(failed -> found.put(
                                RowKey.of(network.vni(), contest.name().lowerCase()),
                                new SuccessionRecord(holder.since(), failed.since())));
            }
        }
        return found.isEmpty() || isWitness(member) ? found : Map.of();
    }

    /** Other nodes count only if they have endpoints here, which proves that they are attached to the network. */
    private boolean isWitness(ClusterMember member) {
        Set<String> attached = network.peerEndpoints(_ -> true).stream()
                .map(PeerEndpoint::node)
                .collect(Collectors.toSet());
        List<Row> rows = member.nodes().stream()
                .filter(row -> attached.contains(row.owner()))
                .toList();
        return new Seniority(env.name(), member.generation(), rows, member::isAlive).rank(WITNESSES) < WITNESSES;
    }

    private void report(ClusterMember member, Map<String, SuccessionRecord> latest) {
        if (!latest.equals(reports)) {
            Table table = member.table(SuccessionRecord.TABLE);
            reports.keySet().stream().filter(key -> !latest.containsKey(key)).forEach(key -> member.remove(table, key));
            latest.forEach((key, report) -> member.put(table, key, report.encode()));
            reports = latest;
        }
    }

    /** Withdraws this node's reports, because it is leaving the network. */
    public void close() {
        membership.member().ifPresent(member -> report(member, Map.of()));
    }

    private List<Claim> claimsOf(Attachment endpoint) {
        return names.claimsOf(NameInNetwork.of(network.vni(), endpoint.name()));
    }

    private boolean isOwn(Claim claim) {
        return claim.owner().equals(env.name());
    }

    private Optional<Attachment> endpointOf(Claim claim) {
        return Optional.ofNullable(isOwn(claim) ? network.endpoint(RowKey.name(claim.key())) : null);
    }
}
