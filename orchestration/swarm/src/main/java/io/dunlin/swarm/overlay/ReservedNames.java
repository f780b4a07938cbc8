package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.NetworkAllocations.TaskService;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names in one network that belong to the swarm's tasks. All are in lower case.
 *
 * @param services the services that only tasks may back, unless a scoped token names them
 * @param global those of them whose tasks have no slot
 */
record ReservedNames(boolean isAttachable, Set<String> services, Set<String> global) {
    /** The form of a task's name: service, slot unless the service is global, and short ID. */
    private static final Pattern SLOTTED = Pattern.compile("(.+)\\.[0-9]+\\.[0-9a-z]{6}");

    private static final Pattern UNSLOTTED = Pattern.compile("(.+)\\.[0-9a-z]{6}");

    /** The length at which a task's name has only the beginning of its service's name. */
    private static final int MAX_NAME_LENGTH = 63;

    static ReservedNames ofAttachable(Collection<TaskService> services) {
        return new ReservedNames(
                true,
                services.stream().map(each -> lowerCase(each.name())).collect(Collectors.toUnmodifiableSet()),
                services.stream()
                        .filter(TaskService::isGlobal)
                        .map(each -> lowerCase(each.name()))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    boolean isReserved(String service) {
        return services.contains(lowerCase(service));
    }

    /**
     * Returns whether a task could have the name. Testing the form covers the tasks that this node has not heard of yet,
     * and does not depend on the tasks of other nodes.
     */
    boolean isTaskName(String name) {
        return matches(SLOTTED, name, services) || matches(UNSLOTTED, name, global);
    }

    private static boolean matches(Pattern form, String name, Set<String> candidates) {
        if (candidates.isEmpty()) {
            return false;
        }
        Matcher matcher = form.matcher(lowerCase(name));
        return matcher.matches()
                && (name.length() < MAX_NAME_LENGTH
                        ? candidates.contains(matcher.group(1))
                        : candidates.stream().anyMatch(service -> service.startsWith(matcher.group(1))));
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
