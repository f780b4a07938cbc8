package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Definition;
import io.dunlin.node.state.addresses.AddressMessage.Names;
import io.dunlin.node.state.addresses.AddressMessage.Position;
import io.dunlin.node.state.addresses.AddressMessage.Status;
import io.dunlin.node.state.addresses.Roster.Peer;
import io.dunlin.node.state.records.EgressNotice;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definitions of networks that a node knows: its own, those in other nodes' rows, those that hosts have lately shown in
 * a message, and those whose last node has vanished. Not thread-safe.
 */
final class KnownNetworks {
    private static final int MAX_ABSENT = 16_384;

    private final Context context;
    private final Map<String, Definition> own = new TreeMap<>();
    private final Map<String, Map<NetworkRecord, Set<String>>> rows = new TreeMap<>();
    private final Occupancy occupancy = new Occupancy();
    private final Map<String, Map<String, Report>> reports = new TreeMap<>();
    private final SequencedMap<String, Absent> absent = new LinkedHashMap<>();

    /** What a node's latest message has said about a name. */
    private record Report(Position position, long at, List<Definition> definitions) {}

    private record Absent(NetworkRecord record, String node, long since) {}

    KnownNetworks(Context context) {
        this.context = context;
    }

    /** Sets this node's open, stored or proposed definition, or removes it. */
    void setOwn(String name, @Nullable NetworkRecord record, Status status) {
        own.compute(name, (_, _) -> record == null ? null : new Definition(name, record, status));
        index(name);
    }

    @Nullable
    Definition own(String name) {
        return own.get(name);
    }

    /** Returns the definitions that other live nodes announce, each with those nodes. */
    Map<NetworkRecord, Set<String>> rows(String name) {
        return rows.getOrDefault(name, Map.of());
    }

    /** Returns the names that other nodes announce with a VNI. */
    List<String> namesWith(Vni vni) {
        return occupancy.namesWith(vni).stream().filter(rows::containsKey).toList();
    }

    Optional<NetworkRecord> oldestRow(String name) {
        return rows(name).keySet().stream().min(NetworkRecord.OLDEST_FIRST).map(row -> row.with(EgressNotice.NONE));
    }

    /** Reads a name's rows again. */
    void refresh(String name) {
        Map<NetworkRecord, Set<String>> current = context.cluster().definitions(name);
        Map<NetworkRecord, Set<String>> before = rows(name);
        if (!current.isEmpty()) {
            absent.remove(name);
            rows.put(name, current);
            index(name);
            return;
        }
        before.forEach((record, nodes) -> nodes.stream()
                .filter(node ->
                        !context.cluster().isAlive(node) && !context.roster().hasRetired(node))
                .findFirst()
                .ifPresent(node -> absent.put(name, new Absent(record, node, context.now()))));
        if (absent.size() > MAX_ABSENT) {
            index(absent.pollFirstEntry().getKey());
        }
        rows.remove(name);
        index(name);
    }

    /** Forgets what a node has said about a name, because its row says more. */
    void forgetReport(String name, String node) {
        Optional.ofNullable(reports.get(name)).ifPresent(byNode -> byNode.remove(node));
    }

    void onMessage(AddressMessage message, Names body) {
        var byName = new HashMap<>(body.definitions().stream().collect(Collectors.groupingBy(Definition::name)));
        byName.putIfAbsent(body.network(), List.of());
        byName.forEach((name, definitions) -> reports.computeIfAbsent(name, _ -> new TreeMap<>())
                .merge(
                        message.from(),
                        new Report(message.position(), context.now(), definitions),
                        (before, report) -> before.position().isAfter(report.position()) ? before : report));
        byName.keySet().forEach(this::index);
    }

    /** Returns the definitions for an answer: this node's own of the name, and those that clash with the proposal. */
    List<Definition> answerTo(Names question) {
        var answer = new ArrayList<Definition>();
        Absent vanished = absent.get(question.network());
        if (own.containsKey(question.network())) {
            answer.add(own.get(question.network()));
        } else if (vanished != null) {
            answer.add(new Definition(question.network(), vanished.record(), Status.ABSENT));
        }
        for (Definition proposal : question.definitions().stream().limit(1).toList()) {
            occupancy.namesNear(proposal.record()).stream()
                    .filter(other -> !other.equals(question.network()))
                    .flatMap(other -> Stream.ofNullable(own.get(other)))
                    .filter(each -> each.record().vni().equals(proposal.record().vni())
                            || each.record().overlaps(proposal.record()))
                    .limit(8)
                    .forEach(answer::add);
        }
        return answer;
    }

    /** Returns other nodes' definitions of a name, beginning with the one to join. */
    List<Definition> ofOthers(String name) {
        var found = new ArrayList<Definition>();
        collect(name, rows(name), found::add);
        collect(reports.getOrDefault(name, Map.of()), found::add);
        Optional.ofNullable(absent.get(name))
                .ifPresent(each -> found.add(new Definition(name, each.record(), Status.ABSENT)));
        found.sort(
                Comparator.comparing(Definition::status).thenComparing(Definition::record, NetworkRecord.OLDEST_FIRST));
        return found;
    }

    private List<Definition> of(String name) {
        List<Definition> found = ofOthers(name);
        found.addAll(Stream.ofNullable(own.get(name)).toList());
        return found;
    }

    private void index(String name) {
        occupancy.set(name, of(name).stream().map(Definition::record).collect(Collectors.toSet()));
    }

    Occupancy occupancy() {
        return occupancy;
    }

    /** Returns the definitions of other names that may have a definition's VNI, or overlap its subnets. */
    List<Definition> near(String name, NetworkRecord record) {
        return ofAllBut(name, occupancy.namesNear(record));
    }

    /** Returns all definitions of the other names. */
    List<Definition> except(String name) {
        return ofAllBut(name, occupancy.names());
    }

    private List<Definition> ofAllBut(String name, Set<String> names) {
        return names.stream()
                .filter(each -> !each.equals(name))
                .flatMap(each -> of(each).stream())
                .toList();
    }

    private static void collect(String name, Map<NetworkRecord, Set<String>> definitions, Consumer<Definition> out) {
        definitions.keySet().forEach(record -> out.accept(new Definition(name, record, Status.OPEN)));
    }

    /** What a host has shown before it went missing counts as absent. Its proposal may have succeeded. */
    private void collect(Map<String, Report> byNode, Consumer<Definition> out) {
        byNode.forEach((node, report) -> {
            Peer peer = context.roster().peer(node);
            boolean isGone = peer != null && !peer.isLive();
            report.definitions()
                    .forEach(each ->
                            out.accept(isGone ? new Definition(each.name(), each.record(), Status.ABSENT) : each));
        });
    }

    /** Returns the networks that this node has or that a live node announces, by name. */
    SortedMap<String, NetworkRecord> existing() {
        var existing = new TreeMap<String, NetworkRecord>();
        rows.keySet().forEach(name -> existing.put(name, oldestRow(name).orElseThrow()));
        own.forEach((name, each) -> {
            if (each.status() == Status.OPEN || (each.status() == Status.STORED && !existing.containsKey(name))) {
                existing.put(name, each.record());
            }
        });
        return existing;
    }

    /** Forgets old reports, and the networks of nodes that are back or are not expected back. */
    void expire() {
        long now = context.now();
        var changed = new ArrayList<>(absent.keySet());
        reports.forEach((name, byNode) -> {
            if (byNode.values().removeIf(report -> now - report.at() >= AddressTimes.PROPOSAL_RETENTION)) {
                changed.add(name);
            }
        });
        reports.values().removeIf(Map::isEmpty);
        absent.values().removeIf(each -> {
            Peer peer = context.roster().peer(each.node());
            return peer == null ? now - each.since() >= context.times().staleAfter() : !peer.isMissing();
        });
        changed.stream().filter(name -> !absent.containsKey(name)).forEach(this::index);
    }
}
