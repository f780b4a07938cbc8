package io.dunlin.node.state.addresses;

import io.dunlin.node.state.records.EgressNotice;
import io.dunlin.node.state.records.NetworkRecord;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks the <em>holders</em> of each network: the other nodes that have egress rules for it (docs/adr/0138). While a network has
 * a holder, a node without rules of its own gives it no gateway.
 *
 * <ol>
 *   <li>A holder sets a flag in its row of the network, and in its proposals and answers.
 *   <li>Every node remembers the holders, also in its state file, and names some in its own row and answers. A node therefore
 *       learns of a holder that is down.
 *   <li>Only the holder itself ends that memory, by running without the rules ({@link Evidence}). Its silence proves nothing.
 * </ol>
 *
 * <p>Not thread-safe, except where noted.
 */
final class EgressHolders {
    /** The most holders that a notice names. One is enough to close the gateway, and the next follows if it ends. */
    private static final int MAX_NAMED = 2;

    private static final int MAX_NETWORKS = 65_536;

    /** How many gossip convergence times a removal must last, because the rows of a node do not arrive together. */
    private static final int REMOVAL_PERIODS = 3;

    /** What gossip shows of a holder. */
    private enum Evidence {
        /** Its row has the flag. */
        HAS_RULES,
        /** It is not a live member. */
        SILENT,
        /** It has restarted, and has not opened the network yet. It counts as long as it keeps its stored networks. */
        RESTARTED,
        /** It has opened the network without rules, or has closed it. */
        REMOVED,
        /** It no longer counts. It stays listed while other rows name it, so that they do not bring it back. */
        ENDED
    }

    private static final class Holder {
        long generation;
        Evidence evidence = Evidence.SILENT;
        long since;

        Holder(long generation, long now) {
            this.generation = generation;
            this.since = now;
        }
    }

    private static final class Entry {
        final SortedMap<String, Holder> holders = new TreeMap<>();
        Map<String, Long> announced = Map.of();
        boolean isStored;
    }

    private final Context context;
    private final KnownNetworks known;
    private final Predicate<String> isOpen;
    private final Consumer<String> onRowChange;
    private final RunningClock.Alarm alarm;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Map<String, String> firstHolders = new ConcurrentHashMap<>();

    /** The networks for which this node has rules. */
    private final Set<String> own = new HashSet<>();

    /** The networks with a removal that has yet to take effect. */
    private final Set<String> removals = new TreeSet<>();

    private volatile Consumer<String> listener = _ -> {};

    /**
     * Creates an instance with the holders from the state file.
     *
     * @param isOpen tests whether this node has a network open
     * @param onRowChange receives each network whose {@link #forRow} has changed
     */
    EgressHolders(
            Context context,
            KnownNetworks known,
            Map<String, Map<String, Long>> stored,
            Predicate<String> isOpen,
            Consumer<String> onRowChange) {
        this.context = context;
        this.known = known;
        this.isOpen = isOpen;
        this.onRowChange = onRowChange;
        this.alarm = context.clock().new Alarm(() -> List.copyOf(removals).forEach(this::review));
        stored.forEach((network, holders) -> {
            holders.forEach((node, generation) -> hear(network, node, generation));
            entry(network).isStored = true;
        });
    }

    /** Returns another node that has rules for a network which this one has open. Thread-safe. */
    Optional<String> firstHolder(String network) {
        return Optional.ofNullable(firstHolders.get(network));
    }

    /** Sets the listener for each open network that gets its first holder, or loses its last. Thread-safe. */
    void watch(Consumer<String> watcher) {
        listener = watcher;
    }

    /** Records whether this node has rules for a network, and returns whether that is a change. */
    boolean setOwn(String network, boolean hasRules) {
        return hasRules ? own.add(network) : own.remove(network);
    }

    /** Returns a definition as this node's row shows it. */
    NetworkRecord forRow(String network, NetworkRecord record) {
        Entry entry = entries.get(network);
        return withNotice(network, record, entry == null ? Map.of() : entry.announced);
    }

    /** Returns a definition as a message shows it. It also names a holder whose row has not arrived yet. */
    NetworkRecord forMessage(String network, NetworkRecord record) {
        Entry entry = entries.get(network);
        return withNotice(network, record, entry == null ? Map.of() : select(entry, Evidence.REMOVED, MAX_NAMED));
    }

    private NetworkRecord withNotice(String network, NetworkRecord record, Map<String, Long> holders) {
        return record.with(own.contains(network) ? EgressNotice.OWN_RULES : new EgressNotice(false, holders));
    }

    /** Returns the generations of the first holders whose evidence is at least as strong as {@code weakest}. */
    private static SortedMap<String, Long> select(Entry entry, Evidence weakest, int limit) {
        var selected = new TreeMap<String, Long>();
        entry.holders.entrySet().stream()
                .filter(each -> each.getValue().evidence.compareTo(weakest) <= 0)
                .limit(limit)
                .forEach(each -> selected.put(each.getKey(), each.getValue().generation));
        return selected;
    }

    /** Notes what a message says, which can be ahead of its sender's row. */
    void onMessage(String from, String network, EgressNotice notice) {
        if (notice.hasOwnRules()) {
            put(network, from, context.cluster().generation(from));
        }
        notice.holders().forEach((node, generation) -> hear(network, node, generation));
        review(network);
    }

    /** Notes a holder that another node or the state file names. */
    private void hear(String network, String node, long generation) {
        Holder holder = entry(network).holders.get(node);
        if (!node.equals(context.self()) && (holder == null || holder.generation < generation)) {
            put(network, node, generation);
        }
    }

    private void put(String network, String node, long generation) {
        Map<String, Holder> holders = entry(network).holders;
        if (holders.size() < EgressNotice.MAX_HOLDERS || holders.containsKey(node)) {
            holders.put(node, new Holder(generation, context.now()));
        }
    }

    private Entry entry(String network) {
        return entries.computeIfAbsent(network, _ -> new Entry());
    }

    /** Brings a network's holders up to date with its rows and with the time. */
    void review(String network) {
        Map<NetworkRecord, Set<String>> rows = known.rows(network);
        if (!entries.containsKey(network)
                && rows.keySet().stream().allMatch(row -> row.egress().equals(EgressNotice.NONE))) {
            return;
        }
        Map<String, Long> shown = context.cluster().egressHolders(network);
        shown.forEach((node, generation) -> put(network, node, generation));
        var named = new HashSet<String>();
        var withoutRules = new HashSet<String>();
        rows.forEach((row, nodes) -> {
            row.egress().holders().forEach((node, generation) -> hear(network, node, generation));
            named.addAll(row.egress().holders().keySet());
            withoutRules.addAll(row.egress().hasOwnRules() ? Set.of() : nodes);
        });
        Entry entry = entry(network);
        removals.remove(network);
        entry.holders.forEach((node, holder) -> update(
                network,
                holder,
                shown.containsKey(node) ? Evidence.HAS_RULES : evidence(node, holder, withoutRules.contains(node))));
        entry.holders
                .entrySet()
                .removeIf(each -> each.getValue().evidence == Evidence.ENDED && !named.contains(each.getKey()));
        publish(network, entry);
    }

    /** Judges a holder whose row does not have the flag. */
    private Evidence evidence(String node, Holder holder, boolean hasRow) {
        long generation = context.cluster().generation(node);
        if (holder.evidence == Evidence.ENDED) {
            return Evidence.ENDED;
        }
        if (generation == 0) {
            return Evidence.SILENT;
        }
        return hasRow || generation == holder.generation ? Evidence.REMOVED : Evidence.RESTARTED;
    }

    private void update(String network, Holder holder, Evidence evidence) {
        long now = context.now();
        if (holder.evidence != evidence) {
            holder.evidence = evidence;
            holder.since = now;
        }
        long lifetime = switch (evidence) {
            case HAS_RULES, ENDED -> AddressTimes.NEVER;
            case SILENT ->
                isOpen.test(network) ? AddressTimes.NEVER : context.times().reclaimAfter();
            case RESTARTED -> AddressTimes.LEFTOVER_RETENTION;
            case REMOVED -> REMOVAL_PERIODS * context.times().gossipDelay();
        };
        if (now - holder.since >= lifetime) {
            holder.evidence = Evidence.ENDED;
        } else if (evidence == Evidence.REMOVED) {
            removals.add(network);
            alarm.setFor(holder.since + lifetime);
        }
    }

    private void publish(String network, Entry entry) {
        SortedMap<String, Long> counting = select(entry, Evidence.REMOVED, EgressNotice.MAX_HOLDERS);
        boolean isUsed = isOpen.test(network);
        // The holders of other networks are stored only once one is missing, because each change would be a write.
        entry.isStored |= isUsed || entry.holders.values().stream().anyMatch(each -> each.evidence == Evidence.SILENT);
        if (entry.isStored) {
            context.store().putEgressHolders(network, counting);
        }
        if (entry.holders.isEmpty()) {
            entries.remove(network);
        }
        String first = isUsed && !counting.isEmpty() ? counting.firstKey() : null;
        String before = first == null ? firstHolders.remove(network) : firstHolders.put(network, first);
        if (before == null && first != null) {
            context.store().trySync(); // After a crash, the holder may be down.
        }
        Map<String, Long> announced = select(entry, Evidence.RESTARTED, MAX_NAMED);
        if (!announced.equals(entry.announced)) {
            entry.announced = announced;
            onRowChange.accept(network);
        }
        if (isUsed && (before == null) != (first == null)) {
            listener.accept(network);
        }
    }

    boolean remembers(String node) {
        return entries.values().stream().anyMatch(entry -> entry.holders.containsKey(node));
    }

    /** Stops counting a node that is gone for good. */
    void reclaim(String node) {
        for (String network : List.copyOf(entries.keySet())) {
            Holder holder = entry(network).holders.get(node);
            if (holder != null) {
                holder.evidence = Evidence.ENDED;
                review(network);
            }
        }
    }

    /** Reviews the holders that show no rules, and forgets the oldest unused networks if there are too many. */
    void expire() {
        for (String network : List.copyOf(entries.keySet())) {
            Map<String, Holder> holders = entry(network).holders;
            if (entries.size() > MAX_NETWORKS && !isOpen.test(network)) {
                holders.clear();
            }
            if (holders.isEmpty() || holders.values().stream().anyMatch(each -> each.evidence != Evidence.HAS_RULES)) {
                review(network);
            }
        }
    }
}
