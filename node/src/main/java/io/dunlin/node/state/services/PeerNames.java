package io.dunlin.node.state.services;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps peers from replacing external names. A name that {@linkplain LegalName#mayBeExternal may be external} resolves
 * only as {@code NAME.NETWORK}, unless this node has an endpoint, a static remote or a service of that name, or the name
 * is that of a task of such a service. The services of a swarm count, because each node defines them as the managers
 * tell it to. Guarded by the node's lock.
 */
final class PeerNames {
    private static final PrintableLog LOG = PrintableLog.of(PeerNames.class);

    /** The name of a swarm task: its service, its slot unless the service is global, and the start of its ID. */
    private static final Pattern TASK = Pattern.compile("(.+?)(?:\\.\\d+)?\\.[0-9a-z]{6}");

    /** The maximum length of a name. In a task's name of this length, the service's name may have been shortened. */
    private static final int MAX_LENGTH = 63;

    /** The number of characters of a service's key that the keys of its tasks always start with. */
    private static final int SHARED_PREFIX = 40;

    private final String self;
    private final LogOnce warned = new LogOnce();

    // These collections are indexed by the row key in lower case.
    private final NavigableMap<String, Entry> candidates = new TreeMap<>();
    private NavigableSet<String> localServices = new TreeSet<>();
    private Map<String, Set<String>> localEndpoints = new HashMap<>();
    private final Set<String> stale = new HashSet<>();

    /** A name that is in use and may be external. */
    private static final class Entry {
        private final NameInNetwork name;
        private boolean isService;
        private boolean isEndpoint;

        /** The status that has last been reported, or null if none has. */
        private @Nullable Boolean isQualifiedOnly;

        Entry(NameInNetwork name) {
            this.name = name;
        }
    }

    PeerNames(String self) {
        this.self = self;
    }

    /** Takes over the local names of a copy, and forgets the others, which the caller must set again. */
    void adopt(PeerNames copy) {
        localServices = copy.localServices;
        localEndpoints = copy.localEndpoints;
        candidates.clear();
    }

    /** Records whether this node defines the service with the given row key. */
    void setLocalService(String rowKey, boolean isDefined) {
        String key = rowKey.toLowerCase(Locale.ROOT);
        if (isDefined ? localServices.add(key) : localServices.remove(key)) {
            String prefix = key.substring(0, Math.min(key.length(), SHARED_PREFIX));
            stale.addAll(candidates.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
        }
    }

    /** Records whether this node has an endpoint or a static remote with exactly this name. */
    void setLocalEndpoint(Vni vni, String name, boolean exists) {
        localEndpoints.compute(key(vni, name), (_, known) -> {
            Set<String> spellings = known == null ? new HashSet<>() : known;
            var _ = exists ? spellings.add(name) : spellings.remove(name);
            return spellings.isEmpty() ? null : spellings;
        });
    }

    /** Records whether any node has a service with this name. */
    void setService(NameInNetwork name, boolean exists) {
        if (LegalName.mayBeExternal(name.lowerCase())) {
            touch(name).isService = exists;
        }
    }

    /** Records whether any node has an endpoint with this name. */
    void setEndpoint(NameInNetwork name, boolean exists) {
        if (LegalName.mayBeExternal(name.lowerCase())) {
            touch(name).isEndpoint = exists;
        }
    }

    private Entry touch(NameInNetwork name) {
        String key = key(name.vni(), name.lowerCase());
        stale.add(key);
        return candidates.computeIfAbsent(key, _ -> new Entry(name));
    }

    /** Returns the names whose status has changed since the last call, each with whether it now needs the network's name. */
    Map<NameInNetwork, Boolean> takeChanges() {
        var changes = new HashMap<NameInNetwork, Boolean>();
        for (String key : stale) {
            candidates.computeIfPresent(key, (_, entry) -> {
                boolean exists = entry.isService || entry.isEndpoint;
                boolean isQualifiedOnly = exists && !isLocal(key) && !isTaskOfLocalService(entry.name);
                if (!Objects.equals(isQualifiedOnly, entry.isQualifiedOnly)) {
                    changes.put(entry.name, isQualifiedOnly);
                    entry.isQualifiedOnly = isQualifiedOnly;
                    if (isQualifiedOnly) {
                        warn(entry);
                    }
                }
                return exists ? entry : null;
            });
        }
        stale.clear();
        return changes;
    }

    private boolean isLocal(String key) {
        return localServices.contains(key) || localEndpoints.containsKey(key);
    }

    private boolean isTaskOfLocalService(NameInNetwork name) {
        Matcher task = TASK.matcher(name.lowerCase());
        if (!task.matches()) {
            return false;
        }
        String service = key(name.vni(), task.group(1));
        if (name.lowerCase().length() == MAX_LENGTH) {
            String longer = localServices.ceiling(service);
            return longer != null && longer.startsWith(service);
        }
        // A global service may itself be called "web.1".
        String global = name.lowerCase().substring(0, name.lowerCase().lastIndexOf('.'));
        return localServices.contains(service) || localServices.contains(key(name.vni(), global));
    }

    /** A task is not reported, because it can be announced before the managers have sent its service. */
    private void warn(Entry entry) {
        String name = entry.name.lowerCase();
        if (!TASK.matcher(name).matches() && warned.isNew(name)) {
            LOG.warn(
                    "node {}: a peer in VNI {} uses the name {}, which could be an external name: it resolves only with the network's name appended",
                    self,
                    entry.name.vni(),
                    name);
        }
    }

    private static String key(Vni vni, String name) {
        return RowKey.of(vni, name).toLowerCase(Locale.ROOT);
    }
}
