package io.dunlin.cluster.state;

import io.dunlin.common.text.Excerpt;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the definitions of a service, and stores the previous one for a rollback. The definition is what users have
 * set, as opposed to the scheduler's progress and the addresses that the managers allocate.
 *
 * <p>The previous definition is stored among the service's settings, as its differences from the current one. Each
 * value is an equals sign and the old text, or empty if the setting did not exist. The old task specification is not
 * repeated, because {@link ServiceKeys#PREVIOUS_RUN} holds it.
 */
public final class ServiceVersions {
    private static final String PREFIX = "before.definition.";

    /** Marks a previous definition that an automatic rollback restores as a whole. */
    private static final String IS_AUTOMATIC = "before.isAutomatic";

    /** The annotation in which the Engine API counts updates that change nothing, only to advance the revision. */
    private static final String UNCHANGED_UPDATES = ServiceKeys.EXTENDED_PREFIX + "annotation.docker.unchanged-updates";

    // These keys stand for the parts of a definition that are not settings.
    private static final String PORTS = "entry.ports";
    private static final String HAS_VIP = "entry.hasVip";

    /** What the scheduler restores if an update fails and its policy asks for a rollback. */
    public enum Rollback {
        /** Only the task specification. */
        TASKS,
        /** The whole definition, as Docker does. */
        DEFINITION
    }

    private ServiceVersions() {}

    static SortedMap<String, String> definition(ServiceEntry service) {
        var definition = new TreeMap<>(service.settings());
        definition.keySet().removeIf(ServiceKeys.Trait.BOOKKEEPING::appliesTo);
        definition.put(
                PORTS, service.ports().stream().map(ServiceVersions::text).collect(Collectors.joining(" ")));
        definition.put(HAS_VIP, Boolean.toString(service.hasVip()));
        return definition;
    }

    static boolean haveSameDefinition(ServiceEntry one, ServiceEntry other) {
        return definition(one).equals(definition(other));
    }

    /** Returns whether the definitions differ in anything that a user has set. */
    public static boolean differ(ServiceEntry one, ServiceEntry other) {
        Map<String, String> first = definition(one);
        Map<String, String> second = definition(other);
        first.remove(UNCHANGED_UPDATES);
        second.remove(UNCHANGED_UPDATES);
        return !first.equals(second);
    }

    /**
     * Returns an updated service that remembers its definition before the update. An update that changes nothing keeps
     * the earlier record.
     */
    public static ServiceEntry remember(ServiceEntry before, ServiceEntry after, Rollback rollback) {
        if (!differ(before, after)) {
            return after;
        }
        Map<String, String> old = definition(before);
        Map<String, String> current = definition(after);
        var settings = new TreeMap<>(after.settings());
        forget(settings);
        var keys = new TreeSet<>(old.keySet());
        keys.addAll(current.keySet());
        for (String key : keys) {
            String value = old.get(key);
            if (!Objects.equals(value, current.get(key))) {
                settings.put(PREFIX + key, value == null || key.equals(ServiceKeys.RUN) ? "" : "=" + value);
            }
        }
        if (rollback == Rollback.DEFINITION) {
            settings.put(IS_AUTOMATIC, "");
        }
        return after.settings(settings);
    }

    /** Returns whether a settings key belongs to the record of the previous definition. */
    static boolean isPrevious(String key) {
        return key.startsWith(PREFIX) || key.equals(IS_AUTOMATIC);
    }

    /** Removes the previous definition from settings, but not the previous task specification. */
    public static void forget(Map<String, String> settings) {
        settings.keySet().removeIf(ServiceVersions::isPrevious);
    }

    /** Returns the kind of rollback that the latest update asked for, if it changed the task specification. */
    public static Rollback automaticRollback(ServiceEntry service) {
        boolean isWhole = service.settings().containsKey(IS_AUTOMATIC) && hasChangedRun(service.settings());
        return isWhole ? Rollback.DEFINITION : Rollback.TASKS;
    }

    /** Returns a copy whose automatic rollback restores only the task specification. */
    static ServiceEntry withTaskRollback(ServiceEntry service) {
        var settings = new TreeMap<>(service.settings());
        settings.remove(IS_AUTOMATIC);
        return service.settings(settings);
    }

    static boolean hasChangedRun(Map<String, String> settings) {
        return settings.containsKey(PREFIX + ServiceKeys.RUN);
    }

    /**
     * Returns the service with its previous definition and its current bookkeeping, or empty if there is no previous
     * definition. If none was recorded because the swarm was at a lower level, only the task specification differs.
     *
     * @throws IllegalArgumentException if the record is unreadable
     */
    public static Optional<ServiceEntry> previous(ServiceEntry service) {
        SortedMap<String, String> changes = service.settings().subMap(PREFIX, PREFIX + Character.MAX_VALUE);
        var settings = new TreeMap<>(service.settings());
        changes.forEach((key, value) -> settings.compute(
                key.substring(PREFIX.length()), (_, _) -> value.isEmpty() ? null : value.substring(1)));
        if (changes.isEmpty() || hasChangedRun(service.settings())) {
            if (service.previousRun().isEmpty()) {
                return Optional.empty();
            }
            settings.put(ServiceKeys.RUN, service.previousRun());
        }
        String ports = settings.remove(PORTS);
        String hasVip = settings.remove(HAS_VIP);
        return Optional.of(service.settings(settings)
                .publish(ports == null ? service.ports() : ports(ports))
                .hasVip(hasVip == null ? service.hasVip() : Boolean.parseBoolean(hasVip)));
    }

    private static String text(PublishedPort port) {
        return port.protocol().name() + ":" + port.published() + ":" + port.target() + ":" + port.isHostMode();
    }

    private static List<PublishedPort> ports(String text) {
        return Arrays.stream(text.split(" "))
                .filter(word -> !word.isEmpty())
                .map(ServiceVersions::port)
                .toList();
    }

    private static PublishedPort port(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 4) {
            throw new IllegalArgumentException(
                    "invalid previous port \"" + Excerpt.of(text) + "\": expected four fields");
        }
        return new PublishedPort(
                PublishedPort.Protocol.valueOf(parts[0]),
                Integer.parseInt(parts[1]),
                Integer.parseInt(parts[2]),
                Boolean.parseBoolean(parts[3]));
    }
}
